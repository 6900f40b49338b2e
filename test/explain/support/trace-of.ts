import type { TraceRecord } from "../../../sim/trace.ts";

/** A short form of a trace record: host, kind and fields. */
export type Told = readonly [host: string, kind: string, fields: Readonly<Record<string, string | number | boolean>>];

/** A trace with one record per millisecond, each in a kernel event of its own. */
export function traceOf(events: readonly Told[]): TraceRecord[] {
  return events.map(([host, kind, fields], index) => ({
    index,
    time: index * 1_000_000,
    host,
    incarnation: 1,
    event: index,
    data: { kind, ...fields },
  }));
}
