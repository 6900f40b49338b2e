/** Keeps the rows of a server that is reached through an adapter short. */
import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { IndexedRun } from "./indexed-run.ts";

const ADAPTER_CHECK_EVENTS =
  /^(message-|connection-|server-|client-note$|program-(erred|reported-error)$|file-(written|synced)$)/;
const HTTP_VERSION = /^HTTP\/1\.[01] | HTTP\/1\.[01]$/;
/** The headers that libraries add by themselves. Any other may carry a server's data, such as a term. */
const ROUTINE_HEADER =
  /^(host|date|connection|user-agent|accept-encoding|content-(length|type)|x-content-type-options):/i;
const END_OF_HEAD = "\r\n\r\n";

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

/** Returns what an HTTP message says beyond its name and the routine headers. Any other text is returned as it is. */
export function shortenHttp(text: string, name: unknown): string {
  const end = text.indexOf(END_OF_HEAD);
  const [start = "", ...headers] = text.slice(0, end).split("\r\n");
  if (end < 0 || !HTTP_VERSION.test(start)) return text;
  const head = headers.filter((header) => !ROUTINE_HEADER.test(header));
  if (start.replace(HTTP_VERSION, "") !== name) head.unshift(start);
  return [head.join("\r\n"), text.slice(end + END_OF_HEAD.length)].filter((part) => part !== "").join(END_OF_HEAD);
}
