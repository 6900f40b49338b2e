import type { TraceValue } from "../../host/trace.ts";
import type { SequenceSource } from "./sequence.ts";
import { isControlPacket } from "./transmissions.ts";

/** The fields of a node's reported state that one step changed. */
export interface StateReport {
  readonly time: number;
  readonly fields: Readonly<Record<string, NonNullable<TraceValue> | null>>;
}

/**
 * Returns the changes of the state that a user's nodes report, by the node's last record before the change. Built-in
 * designs have none here, because they trace an event for each change that matters.
 */
export function findStateReports({
  records,
  states = [],
  hasUnrelatedLogs,
}: SequenceSource): Map<number, StateReport[]> {
  const reports = new Map<number, StateReport[]>();
  if (hasUnrelatedLogs !== true) return reports;
  const known = new Map<string, Readonly<Record<string, TraceValue>>>();
  const lastRecords = new Map<string, number>();
  let next = 0;
  for (const change of states) {
    const { host, rank, state } = change;
    for (const record of records.slice(next, rank + 1)) {
      const isOfNetwork =
        isControlPacket(record.data) || /^(connection-|message-held|message-dropped)/.test(record.data.kind);
      if (!isOfNetwork) lastRecords.set(record.host, record.index);
    }
    next = rank + 1;
    const before = known.get(host) ?? {};
    const now: typeof before = state?.ready === true ? { role: state.role, ...state.fields } : { ...state?.fields };
    known.set(host, now);
    const changed = Object.keys(now).filter((name) => !Object.is(now[name], before[name]));
    const record = lastRecords.get(host);
    if (changed.length === 0 || record === undefined) continue;
    const fields = Object.fromEntries(changed.map((name) => [name, now[name] ?? null]));
    const time = (change as { time?: number }).time ?? records[rank]?.time ?? 0;
    if (!reports.has(record)) reports.set(record, []);
    reports.get(record)?.push({ time, fields });
  }
  return reports;
}
