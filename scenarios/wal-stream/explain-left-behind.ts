import { describeValue } from "../../checkers/describe-value.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { epochOf, placeOf } from "../../topologies/position.ts";
import { traceOfClient } from "../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import type { Telling } from "../../runs/scenario.ts";

/** Events between one primary and the next: what failed, and what people and nodes did about it. */
const STORY: ReadonlySet<string> = new Set([
  "fault-began",
  "fault-ended",
  "host-killed",
  "host-lost-power",
  "operator-step",
  "supervisor-step",
  "operator-done",
  "epoch-promised",
  "epoch-began",
  "stepped-down",
  "became-leader",
]);

/** How long before the lost change its story may begin, in nanoseconds. */
const BEFORE = 100_000_000;

/** A change, or a read of it, that a later primary or leader did not have when it began. */
interface LeftBehind {
  readonly operation: RecordedOperation;
  readonly epoch: number;
  readonly lsn: number;
  readonly began: TraceRecord;
  /** The epoch or term that it began, and the last entry that it had. */
  readonly next: number;
  readonly after: number;
}

/**
 * Explains which primary began without a change that an earlier one had shown or acknowledged, and what happened in
 * between.
 *
 * @param concerned the operations that a finding rests on
 * @param records a full trace
 * @param until the time at which the finding showed: what began later cannot have caused it
 */
export function explainLeftBehind(
  concerned: readonly RecordedOperation[],
  records: readonly TraceRecord[],
  until = Infinity,
): Telling | undefined {
  const past = records.filter(({ time }) => time <= until);
  const found = concerned.flatMap((operation) => leftBehind(operation, past) ?? [])[0];
  if (found === undefined) return undefined;
  const { operation, epoch, lsn, began, next, after } = found;
  const { f, key = "", node: host = "", value, completed, invoked } = operation;
  const params = {
    f,
    key,
    host,
    value: describeValue(value ?? null),
    lsn,
    epoch,
    leader: began.host,
    next,
    after,
    // The next primary may have begun before the client learned the outcome.
    wait: Math.max(0, began.time - completed),
  };
  const applied = new Map<string, TraceRecord>();
  for (const record of records) {
    const { kind } = record.data;
    const had = kind === "applied" && record.data["epoch"] === epoch && Number(record.data["lsn"]) >= lsn;
    if (had && !applied.has(record.host)) applied.set(record.host, record);
  }
  const story = records.filter(
    ({ time, data }) => STORY.has(data.kind) && time >= invoked - BEFORE && time <= began.time,
  );
  const undone = records.find(
    ({ host: at, time, data }) =>
      at === host && time > began.time && (data.kind === "rewound" || data.kind === "full-sync-installed"),
  );
  return {
    message: {
      id: `explain-${f === "read" ? "read" : "write"}-${began.data.kind === "became-leader" ? "not-agreed" : "left-behind"}`,
      params,
    },
    context: [
      ...traceOfClient(operation, records),
      ...applied.values(),
      ...story,
      ...(undone === undefined ? [] : [undone]),
    ],
    alone: true,
  };
}

/** Finds the first primary or leader of a later epoch or term whose log ended before the operation's entry. */
function leftBehind(operation: RecordedOperation, records: readonly TraceRecord[]): LeftBehind | undefined {
  const foundNothing = operation.f === "read" && (operation.value ?? null) === null;
  if (operation.position === undefined || foundNothing) return undefined;
  const [epoch, lsn] = [epochOf(operation.position), placeOf(operation.position)];
  return epoch === 0
    ? notAgreed(operation, lsn, records)
    : successor({ operation, epoch, lsn }, records, "epoch-began", (data) => [
        Number(data["epoch"]),
        Number(data["after"]),
      ]);
}

/** Raft's positions do not contain the term: it is the one in which the answering node led. */
function notAgreed(operation: RecordedOperation, lsn: number, records: readonly TraceRecord[]): LeftBehind | undefined {
  const led = records.findLast(
    ({ host, time, data }) => host === operation.node && time <= operation.completed && data.kind === "became-leader",
  );
  // In a cluster with several groups, a position is not a place in a group's log.
  if (led === undefined || led.data["group"] !== undefined) return undefined;
  const epoch = Number(led.data["term"]);
  // A leader begins with an entry of its own, which `last` includes.
  return successor({ operation, epoch, lsn }, records, "became-leader", (data) => [
    Number(data["term"]),
    Number(data["last"]) - 1,
  ]);
}

/** @param read gives the epoch or term that a record announces, and the last entry from earlier ones */
function successor(
  lost: Pick<LeftBehind, "operation" | "epoch" | "lsn">,
  records: readonly TraceRecord[],
  kind: string,
  read: (data: TraceRecord["data"]) => readonly [next: number, after: number],
): LeftBehind | undefined {
  for (const began of records) {
    if (began.data.kind !== kind) continue;
    const [next, after] = read(began.data);
    if (next > lost.epoch && after < lost.lsn) return { ...lost, began, next, after };
  }
  return undefined;
}
