/** The chart of throughput by the number of machines. */

import { machinesOf } from "../../evaluation/deployment.ts";
import { FACTOR_THAT_MATTERS } from "../../evaluation/figures/figures.ts";
import { growthOf, type GrowthPoint } from "../../evaluation/figures/growth.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { designRows, figureIn } from "../designs/design-rows.ts";
import { selectRows } from "./charted-designs.ts";

const SHARDED = "sharded:read-index";
const RAFT = "raft:read-index";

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

/** Says above which load sharding is worth its work; undefined unless it carries more than any one group. */
export function growthAdvice(lines: readonly GrowthLine[], language: Language): string | undefined {
  const sharded = peakOf(lines, SHARDED)?.figure.value;
  const group = peakOf(lines, RAFT)?.figure.value;
  if (sharded === undefined || group === undefined || sharded < FACTOR_THAT_MATTERS * group) return undefined;
  return say(language, "chart-growth-advice", { rate: roundValue(group, "per-second") });
}

function pointsOf(lines: readonly GrowthLine[], design: string): readonly GrowthPoint[] {
  return lines.find((line) => line.design === design)?.points ?? [];
}

function peakOf(lines: readonly GrowthLine[], design: string): GrowthPoint | undefined {
  return [...pointsOf(lines, design)].sort((a, b) => b.figure.value - a.figure.value)[0];
}
