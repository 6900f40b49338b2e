import type { Duration } from "../../host/time.ts";
import { isDecision, type TraceEvent } from "../../host/trace.ts";
import { isEvent, type TraceKind } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Message } from "../../host/text/message.ts";
import type { Story } from "../story/story.ts";
import { folded } from "./fold.ts";
import { isHandshake } from "./message-name.ts";
import { AS_TRACED, messageOf } from "./record-message.ts";
import { routineDecisionsOf } from "./routine-decisions.ts";

/** A line of a timeline: one event on one machine. */
export interface TimelineRow {
  readonly time: Duration;
  readonly host: string;
  readonly message: Message;
  /** What was traced. A row without it is never folded into another. */
  readonly event?: TraceEvent;
  /** Whether other rows imply this row. An implied row is part of the data, but is not printed. */
  readonly implied?: boolean;
  /** Whether this line shows the violation. */
  readonly violation: boolean;
}

export interface TimelineOptions {
  /** The machines to show, in order of their lanes. */
  readonly hosts: readonly string[];
  /** Show only records of these kernel events, such as the causal past of a violation. */
  readonly within?: ReadonlySet<number>;
  /** Those of the hosts that are disks. */
  readonly disks?: readonly string[];
  /** The story of the run, whose finding is marked. */
  readonly story?: Pick<Story, "steps"> | undefined;
  /** Whether to keep routine decisions too. */
  readonly all?: boolean;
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
const IMPLIED: ReadonlySet<string> = new Set<TraceKind>([
  "connection-closed",
  "connection-opened",
  "database-closed",
  "directory-created",
  "directory-synced",
  "file-delete-started",
  "flush-started",
  "key-replayed",
  "lock-released",
  "node-ready",
  "table-missing",
]);

/** Disk events that repeat what the node itself reports. Show them only in the lane of a separate disk. */
const DISKS_OWN: ReadonlySet<string> = new Set<TraceKind>(["file-created", "file-unlinked", "file-renamed"]);

/** Events that are too frequent or redundant to show, because they would hide the events that lead up to a moment. */
const ROUTINE: ReadonlySet<string> = new Set([
  "get-began",
  "get-served",
  "stale-attributes",
  "stale-lookup",
  "stale-read",
  "table-opened",
  "file-synced",
  "transfer-short",
  "open-failed",
]);

/** Converts a trace to readable lines: one for each event, or with `within`, for each that helps to explain. */
export function timeline(records: readonly TraceRecord[], options: TimelineOptions): Timeline {
  const { within, story, from = 0, to = Infinity, limit = Infinity } = options;
  const steps = new Map(story?.steps.map((step) => [step.record, step]));
  const hosts = new Set(options.hosts);
  const disks = new Set(options.disks);
  const isRoutineDecision = routineDecisionsOf(records);
  const rows: TimelineRow[] = [];
  for (const record of records) {
    if (!hosts.has(record.host) || record.time < from || record.time > to) continue;
    if (within !== undefined && (!within.has(record.event) || ROUTINE.has(record.data.kind))) continue;
    const isTold = isDecision(record.data) && steps.has(record.index);
    if (options.all !== true && isRoutineDecision(record) && !isTold) continue;
    const { wrong = false } = steps.get(record.index) ?? {};
    const message = messageOf(record.data);
    const implied = !wrong && isImplied(record, hosts, disks);
    if (within !== undefined && !isTold && (implied || isMinor(record, message))) continue;
    rows.push({
      time: record.time,
      host: record.host,
      message,
      event: record.data,
      ...(implied ? { implied } : {}),
      violation: wrong,
    });
  }
  const lines = limit === Infinity ? rows : folded(rows);
  const kept = lines.slice(Math.max(0, lines.length - limit));
  return { rows: kept, omitted: lines.length - kept.length };
}

function isImplied({ host, data }: TraceRecord, hosts: ReadonlySet<string>, disks: ReadonlySet<string>): boolean {
  if (DISKS_OWN.has(data.kind)) return !disks.has(host);
  if (isEvent(data, "message-delivered") && hosts.has(data.from)) return true;
  return IMPLIED.has(data.kind) || (isHandshake(data) && !isEvent(data, "message-dropped"));
}

/**
 * Returns whether an event is too minor for an explanation, which is the case if its message id begins with "trace-".
 * An event without a template is minor only if the simulator traced it (incarnation 0), so the events of a user's
 * design are kept.
 */
function isMinor({ incarnation }: TraceRecord, { id }: Message): boolean {
  return id === AS_TRACED ? incarnation === 0 : !id.startsWith("event-");
}
