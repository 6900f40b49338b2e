/** Keeps the rows of a server that is reached through an adapter short. */
import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { IndexedRun } from "./indexed-run.ts";

const ADAPTER_CHECK_EVENTS =
  /^(message-|connection-|server-|client-note$|program-(erred|reported-error)$|file-(written|synced)$)/;

/**
 * Leaves out the messages and file writes before the first operation or fault, most of which are the adapter check.
 * If the records end before that, the start is what their reader wants to see.
 */
export function omitAdapterCheck(run: IndexedRun, records: readonly TraceRecord[]): readonly TraceRecord[] {
  if (!run.hasAdapter) return records;
  const beginning = run.records.findIndex(({ data }) => isEvent(data, "client-invoked", "fault-began"));
  if (records.every(({ index }) => index < beginning)) return records;
  return records.filter(({ index, data }) => index >= beginning || !ADAPTER_CHECK_EVENTS.test(data.kind));
}
