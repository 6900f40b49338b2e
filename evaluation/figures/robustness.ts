/**
 * A figure decides only if it stays on the same side of its limit with other seeds, and with each default cost halved
 * and doubled.
 */

import type { Topology } from "../../topologies/definition/topology.ts";
import { BOUNDS, hasDefaultCost, parseVariation, SINGLE_VARIATIONS, type Variation } from "../costs.ts";
import { SPEED_EXPERIMENTS } from "../experiments.ts";
import { seedsOf, type Measurements, type Series } from "../saved/measurements.ts";
import { DEFINITIONS, type Definition } from "./definitions.ts";
import { figureOf, type Figure } from "./figures.ts";

/** Throughput and latency of a single run can differ from the mean of many by about this factor. */
export const SCATTER = 1.1;

/** Where a figure stands relative to a limit. */
export interface Robustness {
  /** Where its value is with the system's own costs. */
  readonly side: "within" | "beyond";
  /**
   * - `nothing`: the figure is robust.
   * - `seeds`: its interval, or the range of its seeds, contains the limit. For the speed of a single run, that is
   *   the range of {@link SCATTER}.
   * - `costs`: it changes sides with `variation`.
   * - `untested`: the runs that would tell are missing.
   */
  readonly dependsOn: "nothing" | "seeds" | "costs" | "untested";
  /** The variation that crosses the limit. It varies all constants if the runs with single constants are missing. */
  readonly variation?: Variation;
  /** The figure with that variation, estimated for all seeds from those that ran with it. */
  readonly varied?: Figure;
  /**
   * The runs that are still needed to decide robustness, or to find the responsible constant. The caller measures them
   * and asks again until the list is empty.
   */
  readonly missing: readonly Series[];
}

/** Judges a figure of a design against a limit. It asks for as few further runs as possible. */
export function robustnessOf(
  figure: Figure,
  limit: number,
  topology: Topology,
  measurements: Measurements,
): Robustness {
  const isWithin = (value: number): boolean => (figure.better === "lower" ? value <= limit : value >= limit);
  const side = isWithin(figure.value) ? "within" : "beyond";
  const crosses = (value: number): boolean => isWithin(value) !== isWithin(figure.value);
  const robust: Robustness = { side, dependsOn: "nothing", missing: [] };
  const ends = endsOf(figure);
  if (ends.some(crosses)) return { ...robust, dependsOn: "seeds" };

  const { from }: Definition = DEFINITIONS[figure.id];
  const [experiment] = from(topology, measurements).filter((each) => SPEED_EXPERIMENTS.includes(each));
  if (experiment === undefined || figure.unit === "money" || limit === Infinity) return robust;
  if (figure.seeds.length === 1 && [figure.value / SCATTER, figure.value * SCATTER].some(crosses))
    return { ...robust, dependsOn: "seeds" };
  // Only higher costs can make a design miss a limit, and only lower ones let it meet one.
  const factor = side === "within" ? 2 : 0.5;
  const towardsLimit = (variation: Variation): boolean =>
    parseVariation(variation).factor === factor &&
    hasDefaultCost(measurements.system, parseVariation(variation).constant);
  // Doubling or halving the CPU costs changes throughput by a factor of at most 2, so a larger margin needs no runs.
  const isRate = figure.unit === "per-second";
  if (isRate && !ends.some((end) => crosses(end / factor))) return robust;

  const tried = (variations: readonly Variation[]): Robustness => {
    const results = variations.filter(towardsLimit).map((variation) => ({
      series: { design: topology.id, experiment, variation },
      varied: adjusted(figureOf(figure.id, topology, measurements, variation), figure),
    }));
    const missing = results.map(({ series }) => series).filter((series) => seedsOf(measurements, series).length === 0);
    const found = results.find(({ varied }) => varied !== undefined && crosses(varied.value));
    if (found?.varied !== undefined) {
      return { ...robust, dependsOn: "costs", variation: found.series.variation, varied: found.varied };
    }
    return results.every(({ varied }) => varied !== undefined) ? robust : { side, dependsOn: "untested", missing };
  };
  const single = tried(SINGLE_VARIATIONS);
  if (single.dependsOn !== "untested" || !hasDefaultCost(measurements.system, "all")) return single;
  const bound = tried(BOUNDS);
  return bound.dependsOn === "costs" ? { ...bound, missing: single.missing } : bound;
}

/**
 * Estimates a figure under varied costs for all seeds. The few seeds that ran with those costs may be untypical, for
 * example in the placement of shard leaders. So they supply only the factor by which the usual figure is scaled.
 */
function adjusted(varied: Figure | undefined, usual: Figure): Figure | undefined {
  if (varied === undefined) return undefined;
  const same = usual.seeds.filter(({ seed }) => varied.seeds.some((each) => each.seed === seed));
  const mean = same.reduce((sum, { value }) => sum + value, 0) / same.length;
  return mean > 0 ? { ...varied, value: (varied.value * usual.value) / mean, interval: undefined } : varied;
}

/**
 * Without an interval, the range of the seeds stands in for one. A loss, and an outage until a repair, count with their
 * worst run.
 */
function endsOf({ value, interval, seeds, runs, assumes }: Figure): number[] {
  if (runs !== undefined || assumes === "repair") return [value];
  return interval === undefined ? seeds.map((seed) => seed.value) : [interval.low, interval.high];
}
