import { MICROSECOND } from "../../host/time.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Lane } from "./lanes.ts";
import { isHandshake } from "../facts/traffic.ts";
import { withoutAbout } from "../wording/message-name.ts";

/** The thread id for the messages that a machine sends. The rows of the machine's lane use ids from 1. */
const MESSAGES = 0;

/** An event in the trace event format, which Perfetto and chrome://tracing open. Times are in microseconds. */
export type PerfettoEvent =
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

/**
 * Converts the timeline of a run for Perfetto. Each lane becomes a process, and each of its rows a thread.
 *
 * @param label describes a bar by the records that begin and end it
 */
export function perfettoTrace(
  records: readonly TraceRecord[],
  lanes: readonly Lane[],
  label: (begin: TraceRecord, end: TraceRecord) => string,
): { readonly traceEvents: readonly PerfettoEvent[] } {
  const traceEvents: PerfettoEvent[] = [];
  for (const [place, { kind, host, marks }] of lanes.entries()) {
    const pid = place + 1;
    const name = host === "" || kind === "node" || kind === "client" ? host || kind : `${host} ${kind}`;
    traceEvents.push({ ph: "M", name: "process_name", pid, args: { name } });
    const rows = [...new Set(marks.map(({ row }) => row))].sort((one, other) => one - other);
    const threads = rows.map((row) => ({ row, busyUntil: -1 }));
    for (const { begin, end, row } of marks) {
      const lasts = end.time - begin.time;
      // A viewer drops a bar that overlaps another of its thread, so such a bar gets a further thread.
      const free = threads.find((each) => each.row === row && (lasts === 0 || each.busyUntil < begin.time));
      const thread = free ?? { row, busyUntil: -1 };
      if (free === undefined) threads.push(thread);
      if (lasts > 0) thread.busyUntil = end.time;
      traceEvents.push({
        name: label(begin, end),
        cat: begin.data.kind,
        pid,
        tid: threads.indexOf(thread) + 1,
        ts: begin.time / MICROSECOND,
        ...(lasts > 0 ? { ph: "X", dur: lasts / MICROSECOND } : { ph: "I", s: "t" }),
        args: { ...begin.data, ...end.data },
      });
    }
  }
  for (const record of records) {
    const { host, time, data } = record;
    if (data.kind !== "message-sent" || isHandshake(data)) continue;
    // The first lane of a machine is its main one.
    const pid = lanes.findIndex((lane) => lane.host === host) + 1;
    const event = { name: label(record, record), cat: data.kind, pid, tid: MESSAGES, ts: time / MICROSECOND };
    if (pid > 0) traceEvents.push({ ...event, ph: "I", s: "t", args: withoutAbout(data) });
  }
  return { traceEvents };
}
