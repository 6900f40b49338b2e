import { foreignValues } from "../../checkers/values.ts";
import { CONFLICT_CODES } from "../../topologies/operations/conflict.ts";
import { doubtful } from "../judge/consistency/registers.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { MetricGroup } from "./metric.ts";

/** Counts how operations ended, and silently wrong answers: one value for each run. */
export const answers: MetricGroup = {
  metrics: [
    { name: "reads", unit: "count", better: undefined },
    { name: "reads-ok", unit: "count", better: "higher" },
    { name: "reads-answered", unit: "count", better: "higher" },
    { name: "reads-unanswered", unit: "count", better: "lower" },
    { name: "reads-failed", unit: "count", better: "lower" },
    { name: "reads-unknown", unit: "count", better: "lower" },
    { name: "writes", unit: "count", better: undefined },
    { name: "writes-ok", unit: "count", better: "higher" },
    // Includes those declined because of what is stored, such as a compare-and-set that found another value.
    { name: "writes-answered", unit: "count", better: "higher" },
    { name: "writes-unanswered", unit: "count", better: "lower" },
    { name: "writes-failed", unit: "count", better: "lower" },
    { name: "writes-unknown", unit: "count", better: "lower" },
    // Acknowledged by the node that acknowledged most.
    { name: "busiest-node-writes", unit: "count", better: undefined },
    { name: "operations-ok", unit: "count", better: "higher" },
    // One metric for each error code that clients received.
    { name: "reads-refused/", unit: "count", better: "lower" },
    { name: "writes-refused/", unit: "count", better: "lower" },
    // Reads of a value that nobody wrote, or whose write had failed: wrong under any promise.
    { name: "wrong-reads", unit: "count", better: "lower" },
    // From the first call to the last answer: of all operations, of reads, and of all others.
    { name: "busy-time", unit: "ns", better: undefined },
    { name: "read-time", unit: "ns", better: undefined },
    { name: "write-time", unit: "ns", better: undefined },
  ],
  measure({ operations, registers }, add) {
    const ends = {
      read: { ok: 0, declined: 0, fail: 0, info: 0 },
      write: { ok: 0, declined: 0, fail: 0, info: 0 },
    };
    const codes = new Map<string, number>();
    const written = new Map<string | undefined, number>();
    const times = { all: nothing(), read: nothing(), write: nothing() };
    for (const operation of operations) {
      const { outcome, error, invoked, completed } = operation;
      const what = operation.readOnly ? "read" : "write";
      ends[what][outcome === "fail" && isAnswered(operation) ? "declined" : outcome]++;
      if (what === "write" && outcome === "ok") written.set(operation.node, (written.get(operation.node) ?? 0) + 1);
      for (const time of [times.all, times[what]]) {
        time.first = Math.min(time.first, invoked);
        time.last = Math.max(time.last, completed === Infinity ? invoked : completed);
      }
      if (error === undefined) continue;
      const name = `${what}s-refused/${error}`;
      codes.set(name, (codes.get(name) ?? 0) + 1);
    }
    for (const what of ["read", "write"] as const) {
      const { ok, declined, fail, info } = ends[what];
      add(`${what}s`, ok + declined + fail + info);
      add(`${what}s-ok`, ok);
      add(`${what}s-answered`, ok + declined);
      add(`${what}s-unanswered`, fail + info);
      add(`${what}s-failed`, fail);
      add(`${what}s-unknown`, info);
    }
    add("busiest-node-writes", Math.max(0, ...written.values()));
    add("operations-ok", ends.read.ok + ends.write.ok);
    for (const [name, count] of codes) add(name, count);
    add("wrong-reads", new Set(foreignValues(doubtful(registers)).map(({ read }) => read.index)).size);
    add("busy-time", lengthOf(times.all));
    add("read-time", lengthOf(times.read));
    add("write-time", lengthOf(times.write));
  },
};

/** Codes of answers that decline an operation because of what is stored, or is being stored. */
const DECLINES: ReadonlySet<string> = new Set([...CONFLICT_CODES, "mismatch", "overdrawn", "out-of-range"]);

/** Whether a working store answered the operation: it was done, or declined because of what is stored. */
export function isAnswered({ outcome, error }: RecordedOperation): boolean {
  return outcome === "ok" || (outcome === "fail" && error !== undefined && DECLINES.has(error));
}

/** From the first call to the last answer. */
interface Time {
  first: number;
  last: number;
}

function nothing(): Time {
  return { first: Infinity, last: 0 };
}

function lengthOf({ first, last }: Time): number {
  return Math.max(0, last - Math.min(first, last));
}
