import { eventField, isEvent, type TraceKind } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { ContentIndex } from "../contents/content-index.ts";
import { isControlPacket } from "./transmissions.ts";

/** Events whose result has an event of its own. */
const IMPLIED: ReadonlySet<string> = new Set<TraceKind>([
  "connection-closed",
  "connection-opened",
  "database-closed",
  "disk-crashed",
  "disk-wiped",
  "file-delete-started",
  "flush-started",
  "get-began",
  "manifest-created",
  "mark-reached",
  "message-held",
  "node-ready",
  "recovery-finished",
  "recovery-log-replayed",
  "recovery-started",
  "table-missing",
  "table-opened",
  "wal-created",
]);

/** The calls with which a database or a log maintains its files. */
const FILE_CALLS = /^(file-(created|linked|renamed|unlinked|truncated|synced)|directory-\w+|lock-(taken|released))$/;

/** The faults whose beginning and end the machine traces too. */
const OUTAGES: ReadonlySet<unknown> = new Set(["kill", "power-loss", "pause"]);

/**
 * Returns a test for the events that only say again, on a lower level, what other events say: the packets of a
 * handshake, or the file calls of the engine. The file calls of a program that manages its own files are not among them.
 */
export function bookkeepingOf(
  records: readonly TraceRecord[],
  contents: ContentIndex,
): (record: TraceRecord) => boolean {
  const managed = new Set<string>();
  for (const { host, data } of records) if (/^(database|log|values)-opened$/.test(data.kind)) managed.add(host);
  return ({ index, host, data }) => {
    if (IMPLIED.has(data.kind) || isControlPacket(data)) return true;
    if (isEvent(data, "fault-began", "fault-ended")) return OUTAGES.has(data.fault);
    if (isEvent(data, "host-started")) return eventField(data, "incarnation") === 1;
    if (isEvent(data, "decided")) return data.decision === "file" && data.outcome === "obsolete";
    const isProbe =
      eventField(data, "injected") === false && /^(ENOENT|EEXIST)$/.test(String(eventField(data, "code")));
    if (!managed.has(host) || !(isProbe || FILE_CALLS.test(data.kind))) return false;
    const content = contents.of(index);
    return content?.body === undefined && content?.writes === undefined;
  };
}
