/** Estimates how throughput changes with the share of reads, from runs with several shares. */

import { seedsOf, type Factor, type Measurements } from "../saved/measurements.ts";
import { BY_SHARE_OF_READS, MORE_COPIES } from "../saved/shipped.ts";
import { MAIN_DESIGNS, STANDARD_SYSTEMS } from "../standard-systems.ts";
import { isMeasuredAlike } from "../system.ts";
import { around, type RateExperiment } from "./load-ratios.ts";

/** The time that one operation of a saturated cluster takes with a share of reads. */
interface Point {
  readonly reads: number;
  readonly time: number;
}

/** Returns the factor by which the measured throughput of a design changes with another share of reads. */
export function estimateRateFactor(
  design: string,
  experiment: RateExperiment,
  measurements: Measurements,
  [measured, asked]: readonly [measured: number, asked: number],
): Factor {
  if (asked === measured) return { value: 1, low: 1, high: 1 };
  const { system } = measurements;
  // Each further copy makes writes more costly and lets replicas answer more reads, so each number has its own runs.
  const ofCopies = MORE_COPIES.includes(measurements)
    ? MORE_COPIES.filter((each) => each.system.machines.copies === system.machines.copies)
    : [];
  const factorOf = (id: string, runs = BY_SHARE_OF_READS): number[] => {
    const points = pointsOf(id, experiment, runs);
    return points.length === 0 ? [] : [timeAt(points, measured) / timeAt(points, asked)];
  };
  const [withSameCopies] = factorOf(design, ofCopies);
  if (withSameCopies !== undefined) return around(withSameCopies);
  const [own] = factorOf(design);
  const isStandard = Object.values(STANDARD_SYSTEMS).some((standard) => isMeasuredAlike(standard, system));
  if (own !== undefined && isStandard) return around(own);
  // A user's design or hardware may have any bottleneck that a built-in design has.
  const value = own ?? 1;
  const all = [value, ...MAIN_DESIGNS.flatMap(({ id }) => factorOf(id))];
  return { value, low: around(Math.min(...all)).low, high: around(Math.max(...all)).high };
}

/** Returns the measured points by ascending share; none unless they include the lowest and the highest share. */
function pointsOf(design: string, experiment: RateExperiment, runs: readonly Measurements[]): Point[] {
  const points = runs.map((measurements): Point | undefined => {
    const { reads } = measurements.system.load;
    // Without reads, it makes no difference who would answer them.
    const seeds = seedsOf(measurements, { design, experiment: reads === 0 ? "rate" : experiment });
    const sum = seeds.reduce((total, { values }) => total + (values["rate"] ?? 0), 0);
    return sum === 0 ? undefined : { reads, time: seeds.length / sum };
  });
  return points[0] === undefined || points.at(-1) === undefined ? [] : points.flatMap((point) => point ?? []);
}

/**
 * Interpolates the time and not the throughput: while the bottleneck stays the same, each operation takes the weighted
 * mean of the times of a read and a write. Beyond the highest measured share, the time of that share applies.
 */
function timeAt(points: readonly Point[], reads: number): number {
  const below = points.findLast((point) => point.reads <= reads) as Point;
  const above = points.find((point) => point.reads > reads);
  if (above === undefined) return below.time;
  return below.time + ((above.time - below.time) * (reads - below.reads)) / (above.reads - below.reads);
}
