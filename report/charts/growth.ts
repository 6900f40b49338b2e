/** The chart of throughput by the number of machines. */

import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { judgementOf } from "../../evaluation/choice/judgements.ts";
import { withLoad } from "../../evaluation/choice/other-load.ts";
import { isSharded, machinesOf } from "../../evaluation/deployment.ts";
import { growthOf, type GrowthPoint } from "../../evaluation/figures/growth.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { MINUTES_A_YEAR } from "../../evaluation/system.ts";
import { say, type Language } from "../../messages/render.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { withNeeds } from "../choice/picks.ts";
import { designRows, figureIn } from "../designs/design-rows.ts";
import { selectRows } from "./charted-designs.ts";

const SHARDED = "sharded:read-index";
const RAFT = "raft:read-index";

/** Loads are shown with two digits, so a smaller step would change nothing. */
const LOAD_STEP = 1.005;

export interface GrowthLine {
  readonly design: string;
  /** The fewest machines first. */
  readonly points: readonly GrowthPoint[];
}

/** @param measurements those in three zones. A user's design sets its own number of machines, so it gets one point. */
export function growthLines(measurements: Measurements): GrowthLine[] {
  return selectRows(designRows(measurements, ["highest-rate"]), [SHARDED, RAFT]).flatMap((row): GrowthLine | [] => {
    const { design, topology } = row;
    const figure = figureIn(row, "highest-rate");
    if (topology === undefined || figure === undefined) return [];
    if (!isOwnDesign(design)) return { design, points: growthOf(topology) };
    return { design, points: [{ machines: machinesOf(topology, measurements.system), figure, measurements }] };
  });
}

/** Compares the largest sharded cluster with the best single group, because nobody would run a larger and slower one. */
export function growthTitle(lines: readonly GrowthLine[], language: Language): string {
  const sharded = pointsOf(lines, SHARDED).at(-1);
  const group = peakOf(lines, RAFT);
  if (sharded === undefined || group === undefined) return say(language, "chart-growth-plain");
  return say(language, "chart-growth-gain", {
    machines: sharded.machines,
    factor: (sharded.figure.value / group.figure.value).toFixed(1),
    members: group.machines,
  });
}

/**
 * Returns the load from which the advice chooses shards, or undefined if it never does, or does at the system's own
 * load. It raises the load beyond what the chosen design can take, until that design has shards.
 */
export function findShardingLoad(measurements: Measurements): number | undefined {
  // As in the form of needs, the default limit on the downtime of a year rules nothing out.
  const usual = withNeeds(measurements, { minutesAYear: MINUTES_A_YEAR });
  let { rate } = usual.system.load;
  let designs = MAIN_DESIGNS;
  for (;;) {
    const { fitting } = chooseDesign(designs, withLoad(usual, { ...usual.system.load, rate }));
    const [chosen] = fitting;
    const throughput = chosen && judgementOf(chosen, "rate");
    if (chosen === undefined || throughput === undefined) return undefined;
    if (isSharded(chosen.topology)) return rate > usual.system.load.rate ? rate : undefined;
    rate = Math.floor(rate * Math.max(1, throughput.figure.value / throughput.limit) * LOAD_STEP) + 1;
    designs = fitting.map(({ topology }) => topology);
  }
}

function pointsOf(lines: readonly GrowthLine[], design: string): readonly GrowthPoint[] {
  return lines.find((line) => line.design === design)?.points ?? [];
}

function peakOf(lines: readonly GrowthLine[], design: string): GrowthPoint | undefined {
  return [...pointsOf(lines, design)].sort((a, b) => b.figure.value - a.figure.value)[0];
}
