import type { TraceRecord } from "../../../sim/trace.ts";
import type { Telling } from "../../../runs/scenario.ts";

/**
 * Explains that a replica refused a read because another node had locked the database.
 *
 * @param refused the record in which the replica reported the read
 * @param records a full trace
 */
export function explainLocked(refused: TraceRecord, records: readonly TraceRecord[]): Telling | undefined {
  if (refused.data["code"] !== "DatabaseLockedError") return undefined;
  const taken = records.findLast(({ index, data }) => index < refused.index && data.kind === "lock-taken");
  const began = records.findLast(
    ({ host, index, data }) => index < refused.index && host === refused.host && data.kind === "flock-failed",
  );
  if (taken === undefined) return undefined;
  const params = { host: refused.host, holder: taken.host, held: refused.time - taken.time };
  return {
    claim: "SD-10",
    context: began === undefined ? [taken] : [taken, began],
    message: { id: "explain-locked", params },
  };
}
