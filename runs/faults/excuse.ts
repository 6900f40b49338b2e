import type { FaultReport } from "./fault-report.ts";
import { definitionOf } from "./fault-table.ts";

/**
 * What faults beyond a mode's fault model excuse.
 *
 * - `progress`: nodes may stop, refuse or be late, but must lose nothing and give no wrong answer.
 * - `harm`: also lost writes and wrong answers, apart from values that nobody wrote.
 */
export type Excuse = "nothing" | "progress" | "harm";

/** Whether a fault went beyond the fault model, and a node could not have protected the data by stopping. */
export function excusesHarm({ beyond, planned: { fault } }: FaultReport): boolean {
  return beyond && definitionOf(fault.kind).isCleanFailure?.(fault) !== true;
}

export function excuseOf(faults: readonly FaultReport[]): Excuse {
  if (faults.some(excusesHarm)) return "harm";
  return faults.some(({ beyond }) => beyond) ? "progress" : "nothing";
}
