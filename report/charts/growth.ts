/** The chart of throughput by the number of machines. */

import { machinesOf } from "../../evaluation/deployment.ts";
import { FACTOR_THAT_MATTERS } from "../../evaluation/figures/figures.ts";
import { growthOf, type GrowthPoint } from "../../evaluation/figures/growth.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { isOwnDesign } from "../../topologies/family.ts";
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

export function growthTitle(lines: readonly GrowthLine[], language: Language): string {
  const sharded = measureGrowth(lines, SHARDED);
  const raft = measureGrowth(lines, RAFT);
  if (sharded === undefined || raft === undefined) return say(language, "chart-growth-plain");
  const { from, to } = sharded;
  const params = { from, to, sharded: sharded.factor.toFixed(1), raft: raft.factor.toFixed(1) };
  return say(language, "chart-growth-both", params);
}

/** Says above which load sharding is worth its work; undefined unless it carries more than any one group. */
export function growthAdvice(lines: readonly GrowthLine[], language: Language): string | undefined {
  const sharded = measureGrowth(lines, SHARDED);
  const raft = measureGrowth(lines, RAFT);
  if (sharded === undefined || raft === undefined || sharded.peak < FACTOR_THAT_MATTERS * raft.peak) return undefined;
  return say(language, "chart-growth-advice", { rate: roundValue(raft.peak, "per-second") });
}

function measureGrowth(
  lines: readonly GrowthLine[],
  design: string,
): { from: number; to: number; factor: number; peak: number } | undefined {
  const points = lines.find((line) => line.design === design)?.points ?? [];
  const [first] = points;
  const last = points.at(-1);
  if (first === undefined || last === undefined || first === last) return undefined;
  const peak = Math.max(...points.map(({ figure }) => figure.value));
  return {
    from: first.machines,
    to: last.machines,
    factor: last.figure.value / first.figure.value,
    peak,
  };
}
