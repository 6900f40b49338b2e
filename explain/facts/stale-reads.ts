/** Which reads of a run returned an old value, and how old it was. */

import type { Duration } from "../../host/time.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import { readFlaws } from "../../runs/judge/consistency/read-flaws.ts";
import { registerHistory } from "../../runs/judge/consistency/registers.ts";
import type { RunReport } from "../../runs/run.ts";

export interface StaleRead {
  /** The index of the operation. */
  readonly read: number;
  /** How long the change that it missed had been known when the read began. Zero if the history does not say. */
  readonly age: Duration;
}

/** Returns all stale reads, the oldest value first. A run's report has only one of them, as the evidence of its harm. */
export function listStaleReads(operations: readonly RecordedOperation[]): StaleRead[] {
  return readFlaws(operations, registerHistory(operations))
    .filter(({ kind }) => kind === "stale")
    .map(({ read, missed }) => ({ read: read.index, age: read.invoked - (missed?.by.completed ?? read.invoked) }))
    .sort((a, b) => b.age - a.age);
}

/** Returns the stale reads that a fault may have caused, because they ended after the first fault had begun. */
export function listStaleAfterFaults({ operations, faults }: Pick<RunReport, "operations" | "faults">): StaleRead[] {
  const first = Math.min(...faults.map(({ injection }) => injection?.from ?? Infinity));
  return listStaleReads(operations).filter(({ read }) => (operations[read]?.completed ?? 0) >= first);
}
