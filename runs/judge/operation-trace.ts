import type { HistoryValue } from "../../checkers/history.ts";
import { partitionPoint } from "../../host/partition-point.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isEvent } from "../events.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";

/** Finds the trace records of an operation: those of its client, and those of the node that answered. */

/**
 * Returns the keys of an operation as nodes trace them: one key, several keys in one text, or the first key of a scan.
 */
export function tracedKeys({ op, key, input }: RecordedOperation): string {
  if (key !== undefined) return key;
  if (op === "scan") return (input as { readonly from: string }).from;
  if (op !== "txn") return "";
  const keys = (input as readonly (readonly HistoryValue[])[]).map(([, each]) => each as string);
  return [...new Set(keys)].sort().join(" ");
}

/**
 * Finds the record in which the answering node reported a read: either its failure, or the state that it was served
 * from. If the node answered several reads of the same key at that time, this is the last one that ended within the
 * read.
 *
 * @param among restricts the search to records of these kernel events
 */
export function traceOfRead<Traced extends TraceRecord>(
  read: RecordedOperation,
  records: readonly Traced[],
  among?: ReadonlySet<number>,
): Traced | undefined {
  const keys = tracedKeys(read);
  const kind = read.outcome === "fail" ? "get-failed" : "get-served";
  for (let at = countUntil(records, read.completed) - 1; at >= 0; at--) {
    const record = records[at] as Traced;
    const { host, time, event, data } = record;
    if (time < read.invoked) return undefined;
    if (!isEvent(data, kind) || host !== read.node || data.key !== keys) continue;
    if (among === undefined || among.has(event)) return record;
  }
  return undefined;
}

/** Counts the records up to a time by bisection: they are in order of time, and there are many for each operation. */
export function countUntil(records: readonly TraceRecord[], time: number): number {
  return partitionPoint(records, (record) => record.time <= time);
}

/** Finds the record in which the client asked for an operation. */
export function traceOfCall<Traced extends TraceRecord>(
  { invoked, process }: RecordedOperation,
  records: readonly Traced[],
): Traced | undefined {
  return records.find(
    ({ time, data }) => time === invoked && isEvent(data, "client-invoked") && data.process === process,
  );
}

/** Finds the record in which the client learned the outcome; undefined when it never did. */
export function traceOfAnswer<Traced extends TraceRecord>(
  { completed, process }: RecordedOperation,
  records: readonly Traced[],
): Traced | undefined {
  return records.find(
    ({ time, data }) =>
      time === completed && isEvent(data, "client-answered", "client-refused") && data.process === process,
  );
}

/** Finds the records that the client wrote about an operation: its call and its answer. */
export function traceOfClient(operation: RecordedOperation, records: readonly TraceRecord[]): TraceRecord[] {
  return [traceOfCall(operation, records), traceOfAnswer(operation, records)].flatMap((record) => record ?? []);
}
