import type { Topology } from "../../topologies/definition/topology.ts";
import type { Figure } from "../figures/figures.ts";
import { robustnessOf, SCATTER } from "../figures/robustness.ts";
import type { Measurements } from "../saved/measurements.ts";
import type { LimitJudgement, Need } from "./judgements.ts";

/** A design must be able to carry this many times the load, which is an average. */
export const HEADROOM = 1.5;

/** A design, with the measurements by whose system it is judged. */
export interface JudgedDesign {
  readonly topology: Topology;
  readonly measurements: Measurements;
  /** The needs that the user left to their defaults. */
  readonly unstated: readonly Need[];
}

/** Compares a figure with a limit. */
export function judgeLimit(
  { topology, measurements, unstated }: JudgedDesign,
  need: LimitJudgement["need"],
  figure: Figure,
  limit: number,
): LimitJudgement {
  if (figure.source === "formula")
    return { need, is: judgeEstimate(figure, limit, unstated.includes(need)), figure, limit, proven: false };
  const robustness = robustnessOf(figure, limit, topology, measurements);
  const side = robustness.side === "within" ? "met" : "missed";
  if (unstated.includes(need)) return { need, is: side, figure, limit, proven: false };
  // Lower costs excuse no miss. Otherwise a design that was rejected would return once the others are rejected too.
  const isOpen = robustness.dependsOn === "seeds" || (robustness.dependsOn === "costs" && side === "met");
  return { need, is: isOpen ? "unsure" : side, figure, limit, robustness, proven: false };
}

/** An estimate that is only just within a stated limit leaves a doubt. A throughput may be off by a factor of two. */
function judgeEstimate({ value, better }: Figure, limit: number, isDefault: boolean): LimitJudgement["is"] {
  const [margin, error] = better === "lower" ? [limit / value, SCATTER] : [value / limit, 2];
  if (margin < 1) return "missed";
  return margin < error && !isDefault ? "unsure" : "met";
}
