import type { Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Message } from "../../checkers/message.ts";
import { folded } from "./fold.ts";
import { isHandshake } from "./message-name.ts";
import { AS_TRACED, messageOf } from "./record-message.ts";

/** A line of a timeline: one event on one machine. */
export interface TimelineRow {
  readonly time: Duration;
  readonly host: string;
  readonly message: Message;
  /** What was traced. A row without it is never folded into another. */
  readonly event?: TraceEvent;
  /** Whether other rows imply this one. Programs get it, but it is not printed. */
  readonly implied?: boolean;
  /** Whether this line shows the violation. */
  readonly violation: boolean;
  /** The name that the document gives to this moment. */
  readonly label?: string;
}

export interface TimelineOptions {
  /** The machines to show, in order of their lanes. */
  readonly hosts: readonly string[];
  /** Show only records of these kernel events, such as the causal past of a violation. */
  readonly within?: ReadonlySet<number>;
  /** Those of the hosts that are disks. */
  readonly disks?: readonly string[];
  /** The record that shows the violation, or any other record to explain. */
  readonly violation?: TraceRecord;
  /** Whether the explained record is not a violation. */
  readonly harmless?: boolean;
  /** Records to show even if they are routine or outside `within`. */
  readonly context?: readonly TraceRecord[];
  /** The names that the document gives to some of the records. */
  readonly labels?: ReadonlyMap<TraceRecord, string>;
  /** Continue after the violation. */
  readonly pastViolation?: boolean;
  readonly from?: Duration;
  readonly to?: Duration;
  /** The maximum number of rows, after similar ones are folded. The last ones are kept. */
  readonly limit?: number;
}

export interface Timeline {
  readonly rows: readonly TimelineRow[];
  /** The number of earlier rows that the limit removed. */
  readonly omitted: number;
}

/** Bookkeeping, and events whose result has an event of its own. */
const IMPLIED: ReadonlySet<string> = new Set([
  "connection-closed",
  "connection-opened",
  "database-closed",
  "directory-created",
  "directory-synced",
  "file-delete-started",
  "flush-started",
  "lock-released",
  "node-ready",
  "table-missing",
]);

/** Disk events that repeat what the node itself reports. Show them only in the lane of a separate disk. */
const DISKS_OWN: ReadonlySet<string> = new Set(["file-created", "file-unlinked", "file-renamed"]);

/** Frequent events. The explanation of a violation shows only those of the failed read, not those of earlier reads. */
const ROUTINE: ReadonlySet<string> = new Set([
  "get-began",
  "get-served",
  "stale-attributes",
  "stale-lookup",
  "stale-read",
  "table-opened",
  "file-synced",
  "transfer-short",
]);

/** Events to leave out before a violation, because the next line says the same more clearly. */
const REPEATED: ReadonlySet<string> = new Set(["open-failed"]);

/** Converts a trace to readable lines: one for each event, or with `within`, for each that helps to explain. */
export function timeline(records: readonly TraceRecord[], options: TimelineOptions): Timeline {
  const { within, violation, labels, from = 0, to = Infinity, limit = Infinity } = options;
  const context = new Set(options.context);
  const hosts = new Set(options.hosts);
  const disks = new Set(options.disks);
  const began = beginningOf(violation, records);
  const rows: TimelineRow[] = [];
  for (const record of records) {
    const shown = record === violation;
    if (!hosts.has(record.host) || record.time < from || record.time > to) continue;
    const certain = shown || context.has(record);
    if (!certain && within !== undefined && !belongs(record, within, violation, began)) continue;
    const message = messageOf(record.data);
    const implied = !shown && isImplied(record, hosts, disks);
    if (within !== undefined && (implied || isMinor(record, message))) continue;
    const label = labels?.get(record);
    rows.push({
      time: record.time,
      host: record.host,
      message,
      event: record.data,
      ...(implied ? { implied } : {}),
      violation: shown && options.harmless !== true,
      ...(label === undefined ? {} : { label }),
    });
    if (shown && options.pastViolation !== true) break;
  }
  const lines = limit === Infinity ? rows : folded(rows);
  const kept = lines.slice(Math.max(0, lines.length - limit));
  return { rows: kept, omitted: lines.length - kept.length };
}

function isImplied({ host, data }: TraceRecord, hosts: ReadonlySet<string>, disks: ReadonlySet<string>): boolean {
  if (DISKS_OWN.has(data.kind)) return !disks.has(host);
  if (data.kind === "message-delivered" && hosts.has(String(data["from"]))) return true;
  return IMPLIED.has(data.kind) || (isHandshake(data) && data.kind !== "message-dropped");
}

/**
 * Returns whether an event is too minor for an explanation, as are those of report/messages/trace.ts. The events of a
 * user's design never are. They have no template, but unlike those of the simulator they belong to an incarnation.
 */
function isMinor({ incarnation }: TraceRecord, { id }: Message): boolean {
  return id === AS_TRACED ? incarnation === 0 : !id.startsWith("event-");
}

/** Returns whether a record helps to explain the violation. @param began when the failed read began */
function belongs(
  record: TraceRecord,
  within: ReadonlySet<number>,
  violation: TraceRecord | undefined,
  began: Duration,
): boolean {
  if (!within.has(record.event) || REPEATED.has(record.data.kind)) return false;
  if (!ROUTINE.has(record.data.kind) || violation === undefined) return true;
  return record.host === violation.host && record.time >= began;
}

/** Returns when the read that shows the violation reached its node. */
function beginningOf(violation: TraceRecord | undefined, records: readonly TraceRecord[]): Duration {
  const began = records.findLast(
    ({ host, time, data }) =>
      data.kind === "get-began" &&
      host === violation?.host &&
      data["key"] === violation.data["key"] &&
      time <= violation.time,
  );
  return began?.time ?? 0;
}
