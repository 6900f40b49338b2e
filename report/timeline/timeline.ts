import type { Duration } from "../../host/time.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Message } from "../../checkers/message.ts";
import { isMessageId } from "../messages/english.ts";
import { paramsOf } from "./record-message.ts";

/** A line of a timeline: one event on one machine. */
export interface TimelineRow {
  readonly time: Duration;
  readonly host: string;
  readonly message: Message;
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
  /** The maximum number of rows. The last ones are kept. */
  readonly limit?: number;
}

export interface Timeline {
  readonly rows: readonly TimelineRow[];
  /** The number of earlier rows that the limit removed. */
  readonly omitted: number;
}

/** Events that are too minor for a line of their own. */
const NEVER_SHOWN: ReadonlySet<string> = new Set(["flush-started", "node-ready", "database-closed", "table-missing"]);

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

/** Messages that are merged into one line when they follow each other on a machine, and the field that lists their files. */
const GATHERED: ReadonlyMap<string, string> = new Map([
  ["event-file-deleted", "file"],
  ["event-file-created", "path"],
  ["event-file-unlinked", "path"],
]);

/** Converts a trace to readable lines. Events without a message in the catalogue are left out. */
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
    if (DISKS_OWN.has(record.data.kind) && !disks.has(record.host)) continue;
    const certain = shown || context.has(record);
    if (!certain && within !== undefined && !belongs(record, within, violation, began)) continue;
    const message = describe(record);
    if (message === undefined) continue;
    const label = labels?.get(record);
    const row: TimelineRow = {
      time: record.time,
      host: record.host,
      message,
      violation: shown && options.harmless !== true,
      ...(label === undefined ? {} : { label }),
    };
    const last = rows.at(-1);
    const gathered = last === undefined ? undefined : gather(last, row);
    if (gathered === undefined) rows.push(row);
    else rows[rows.length - 1] = gathered;
    if (shown && options.pastViolation !== true) break;
  }
  const kept = rows.slice(Math.max(0, rows.length - limit));
  return { rows: kept, omitted: rows.length - kept.length };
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

/** Converts a trace event to a message. Returns undefined if the event has none, or is too minor to show. */
function describe({ data }: TraceRecord): Message | undefined {
  const id = `event-${data.kind}`;
  if (NEVER_SHOWN.has(data.kind) || !isMessageId(id)) return undefined;
  return { id, params: paramsOf(data) };
}

function gather(last: TimelineRow, next: TimelineRow): TimelineRow | undefined {
  const field = GATHERED.get(next.message.id);
  if (field === undefined || last.host !== next.host || last.message.id !== next.message.id) return undefined;
  if (last.violation || next.violation || last.label !== undefined || next.label !== undefined) return undefined;
  const list = `${last.message.params[field] ?? ""}, ${next.message.params[field] ?? ""}`;
  return { ...last, message: { id: last.message.id, params: { ...last.message.params, [field]: list } } };
}
