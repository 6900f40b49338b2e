/** When a machine was down. */

import { isEvent, type TraceKind } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { is, recordsIn, type StoryRecord, type StoryTrace } from "./events.ts";

export type Power = "on" | "paused" | "off" | "stopped" | "killed" | "crashed" | "not-started";

const POWER: ReadonlyMap<string, Power> = new Map<TraceKind, Power>([
  ["host-started", "on"],
  ["host-resumed", "on"],
  ["host-paused", "paused"],
  ["host-stopped", "stopped"],
  ["host-killed", "killed"],
  ["host-lost-power", "off"],
  ["host-crashed", "crashed"],
  ["disk-server-crashed", "off"],
  ["disk-server-restarted", "on"],
]);

/** Returns the state of a node or a disk's server after a record; undefined if the record does not change it. */
export function powerAfter({ data }: Pick<TraceRecord, "data">): Power | undefined {
  return POWER.get(data.kind);
}

/** Whether a node's memory is intact. */
export function isRunning(power: Power): boolean {
  return power === "on" || power === "paused";
}

/** Whether a node's process ends, and with it all its open logs and databases. */
export function isCrash({ data }: Pick<TraceRecord, "data">): boolean {
  return isEvent(data, "host-stopped", "host-killed", "host-lost-power", "host-crashed");
}

/** Whether a node loses its memory or its data. */
export function isDown(record: Pick<TraceRecord, "data">): boolean {
  return isCrash(record) || isEvent(record.data, "host-wiped");
}

/** Whether the whole content of a disk is replaced, by nothing or by an earlier state. */
export function replacesDisk({ data }: Pick<TraceRecord, "data">): boolean {
  return isEvent(data, "disk-wiped", "disk-restored");
}

export type CrashKind = "power" | "exit" | "wipe" | "restore";

/** A wipe and a restore begin with a power loss, so all records of that moment decide what has happened to a machine. */
export function classifyCrash(
  run: { readonly trace: StoryTrace },
  { host, time }: Pick<StoryRecord, "host" | "time">,
): CrashKind {
  const own = recordsIn(run, time, time).filter((each) => each.host === host);
  if (own.some((each) => is(each, "host-wiped"))) return "wipe";
  if (own.some((each) => is(each, "disk-restored"))) return "restore";
  return own.some((each) => is(each, "host-lost-power")) ? "power" : "exit";
}

/** Whether a record shows that its machine went down, or that a partition hit it. */
export function isOutage(record: StoryRecord): boolean {
  return isDown(record) || (record.data.kind === "fault-began" && record.data.fault === "partition");
}

/**
 * Maps the first record of each fault to the time at which the fault ended, or to Infinity. Overlapping faults of the
 * same kind on one host are merged, because a reader sees them as one fault.
 */
export function endsOfFaults(records: readonly StoryRecord[]): Map<StoryRecord, number> {
  const ends = new Map<StoryRecord, number>();
  const active = new Map<string, { readonly first: StoryRecord; count: number }>();
  const down = new Map<string, StoryRecord[]>();
  for (const record of records) {
    const { host, time, data } = record;
    if (isDown(record)) {
      ends.set(record, Infinity);
      down.set(host, [...(down.get(host) ?? []), record]);
    } else if (data.kind === "host-started") {
      for (const each of down.get(host) ?? []) ends.set(each, time);
      down.delete(host);
    } else if ((data.kind === "fault-began" || data.kind === "fault-ended") && data.fault !== "operator") {
      const name = `${host} ${data.fault}`;
      const fault = active.get(name) ?? { first: record, count: 0 };
      fault.count += data.kind === "fault-began" ? 1 : -1;
      if (fault.count >= 0) ends.set(fault.first, fault.count === 0 ? time : Infinity);
      if (fault.count > 0) active.set(name, fault);
      else active.delete(name);
    }
  }
  return ends;
}
