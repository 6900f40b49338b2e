import { eventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";

/** An operation on a key, as its client saw it. */
export interface KeyOperation {
  readonly called: TraceRecord;
  readonly ended: TraceRecord;
}

/**
 * Returns the last `max` operations on the key of the record `at`, in order of completion and ending with the operation
 * that `at` belongs to. Returns an empty list if the record is not about a single key.
 */
export function keyHistory(records: readonly TraceRecord[], at: TraceRecord, max: number): KeyOperation[] {
  const key = eventField(at.data, "key");
  if (typeof key !== "string" || key === "" || key.includes(" ")) return [];
  const open = new Map<unknown, TraceRecord>();
  const found: KeyOperation[] = [];
  for (const record of records) {
    const { kind, process } = record.data;
    if (eventField(record.data, "key") !== key) continue;
    if (kind === "client-invoked") open.set(process, record);
    if (kind !== "client-answered" && kind !== "client-refused") continue;
    const called = open.get(process);
    open.delete(process);
    if (called === undefined) continue;
    found.push({ called, ended: record });
    // If `at` is a node's record, the client's answer comes later. Stop only once that answer is included.
    if (record.index >= at.index && called.index <= at.index) break;
  }
  return found.slice(-max);
}
