import { MICROSECOND } from "../../host/time.ts";
import { render, type Language } from "../../messages/render.ts";
import { isEvent, type TraceKind } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { labelFault } from "../describe-fault.ts";
import type { Lifetime } from "../facts/lifetimes.ts";
import { isCrash } from "../facts/outages.ts";
import { routineDecisionsOf } from "../facts/routine-decisions.ts";
import { isHandshake } from "../facts/traffic.ts";
import { messageName, withoutAbout } from "../wording/message-name.ts";
import { messageOf } from "../wording/record-message.ts";
import type { SequenceSource } from "./sequence.ts";
import { findSpans, isOfDatabase, type Span } from "./spans.ts";

/** An event in the trace event format, which Perfetto and chrome://tracing open. Times are in microseconds. */
type PerfettoEvent =
  | { readonly ph: "M"; readonly name: string; readonly pid: number; readonly args: { readonly name: string } }
  | {
      /** "X" lasts from `ts` for `dur`; "I" is a moment, which Chrome's DevTools do not know as "i". */
      readonly ph: "X" | "I";
      readonly name: string;
      readonly cat: string;
      readonly pid: number;
      readonly tid: number;
      readonly ts: number;
      readonly dur?: number;
      readonly s?: "t";
      readonly args: Readonly<Record<string, unknown>>;
    };

/** A bar, or a single event, which begins and ends with the same record. */
interface Mark extends Omit<Span, "kind"> {
  readonly kind: Span["kind"] | Lifetime["kind"] | "message" | "network" | "file" | "event";
}

/** The events in which a database speaks of its files. Those of a disk are known by their path. */
const OF_FILES: ReadonlySet<string> = new Set<TraceKind>([
  "wal-created",
  "manifest-created",
  "manifest-read",
  "checkpoint-created",
  "file-deleted",
  "file-delete-started",
  "version-installed",
  "table-opened",
  "table-missing",
]);

/**
 * Converts a run for Perfetto. Its processes are the faults, the clients, each node and its LSM tree, the separate disks,
 * and the network. Each kind of mark has threads of its own.
 *
 * @param lifetimes the outages, pauses and primaries
 */
export function perfettoTrace(
  { records, machines: { clients, nodes, disks } }: Pick<SequenceSource, "records" | "machines">,
  lifetimes: readonly Lifetime[],
  language: Language,
): { readonly traceEvents: readonly PerfettoEvent[] } {
  const lanes = ["faults", ...clients, ...nodes.flatMap((node) => [node, `${node} lsm`]), ...disks, "network"];
  const laneOf = ({ kind, begin: { host } }: Mark): number => {
    if (kind === "fault") return 0;
    if (kind === "network") return lanes.length - 1;
    const isOfTree = (kind === "file" || isOfDatabase(kind)) && nodes.includes(host);
    return lanes.indexOf(isOfTree ? `${host} lsm` : host, 1);
  };
  const traceEvents = lanes.map((name, lane): PerfettoEvent => ({
    ph: "M",
    name: "process_name",
    pid: lane + 1,
    args: { name },
  }));
  const threadsByLane = lanes.map((): { readonly kind: Mark["kind"]; busyUntil: number }[] => []);
  for (const mark of listMarks(records, lifetimes)) {
    const { kind, begin, end } = mark;
    const lane = laneOf(mark);
    const threads = threadsByLane[lane];
    if (threads === undefined) continue;
    const lasts = (end ?? records.at(-1) ?? begin).time - begin.time;
    // A viewer drops a bar that overlaps another of its thread, so such a bar gets a further thread.
    let thread = threads.find((each) => each.kind === kind && each.busyUntil < begin.time);
    if (thread === undefined) threads.push((thread = { kind, busyUntil: -1 }));
    if (lasts > 0) thread.busyUntil = begin.time + lasts;
    traceEvents.push({
      name: labelOf(mark, language),
      cat: begin.data.kind,
      pid: lane + 1,
      tid: threads.indexOf(thread) + 1,
      ts: begin.time / MICROSECOND,
      ...(lasts > 0 ? { ph: "X", dur: lasts / MICROSECOND } : { ph: "I", s: "t" }),
      args: withoutAbout({ ...begin.data, ...end?.data }),
    });
  }
  return { traceEvents };
}

/** Returns the bars, and the events that no bar shows, in the order of their beginnings. */
function listMarks(records: readonly TraceRecord[], lifetimes: readonly Lifetime[]): Mark[] {
  const spans = findSpans(records);
  const states = lifetimes.flatMap(({ kind, first, last = -1 }): Mark[] =>
    kind === "cut" ? [] : [{ kind, begin: records[first] as TraceRecord, end: records[last] }],
  );
  const inSpans = new Set(spans.flatMap(({ begin, end }) => [begin, end]));
  const isRoutineDecision = routineDecisionsOf(records);
  const events = records
    .filter((record) => !inSpans.has(record) && !isCrash(record) && !isRoutineDecision(record))
    .filter(({ data }) => !isEvent(data, "message-delivered", "host-paused", "host-resumed"))
    .filter(({ data }) => data.kind !== "message-sent" || !isHandshake(data))
    .map((record): Mark => ({ kind: kindOfEvent(record), begin: record, end: record }));
  return [...states, ...spans, ...events].sort((one, other) => one.begin.index - other.begin.index);
}

function kindOfEvent({ incarnation, data }: TraceRecord): Mark["kind"] {
  if (data.kind === "message-sent") return "message";
  if (/^(message|frame|connection)-/.test(data.kind)) return "network";
  return OF_FILES.has(data.kind) || (incarnation === 0 && "path" in data) ? "file" : "event";
}

function labelOf({ begin: { host, data }, end }: Mark, language: Language): string {
  if (isEvent(data, "fault-began")) return `${labelFault(data.fault, data.program, language)} · ${host}`;
  if (data.kind.startsWith("message-") && "packet" in data) return messageName(data, language);
  // The end of an operation has the value that its client was told.
  return render(messageOf(end?.data.kind === "client-answered" ? end.data : data), language);
}
