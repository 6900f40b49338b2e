import { describeKey, describeValue } from "./support/describe-value.ts";
import { byKey, HistoryError, plainOperation, type HistoryValue, type Operation } from "./history.ts";
import { identityOf, isList, type Identity } from "./support/identity.ts";
import type { Message } from "../host/text/message.ts";
import { refuseOtherType } from "./support/same-but-for-type.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "./support/violation-log.ts";
import { msg } from "../host/text/translatable.ts";

/** The counts that Jepsen's total-queue reports. */
export interface TotalQueueResult extends CountedResult {
  readonly attempts: number;
  readonly acknowledged: number;
  /** The number of values that came out more often than they were put in, which the check allows. */
  readonly duplicated: number;
  /** The number of values that came out although their enqueue was not acknowledged. */
  readonly recovered: number;
}

/** What happened to one value. */
interface ValueRecord {
  readonly value: HistoryValue;
  attempts: number;
  readonly acknowledged: Operation[];
  failed: Operation | undefined;
  readonly dequeued: Operation[];
}

/**
 * Checks a queue as Jepsen's total-queue does: everything that went in came out. "enqueue" adds a value, "dequeue"
 * returns one, and "drain" returns a list of all that were left. The order is ignored, and a value may come out more
 * than once. The history must end with emptying the queue, or values still in it count as lost.
 *
 * Kinds of violation: "lost-element", and "unexpected-element" for a value that was never put in, or only by enqueues
 * that failed. The verdict is "unknown" if a dequeue or drain without an answer may have taken the missing values.
 *
 * @throws HistoryError if a drain does not return a list, or if a number came out as text
 */
export function checkTotalQueue(operations: readonly Operation[], options: ReportOptions = {}): TotalQueueResult {
  const log = new ViolationLog(options);
  const total = { attempts: 0, acknowledged: 0, duplicated: 0, recovered: 0 };
  let unknown: Message | undefined;
  for (const [key, same] of byKey(operations)) {
    const { records, unanswered } = recordsOf(same);
    const lost: { readonly record: ValueRecord; readonly operation: Operation }[] = [];
    for (const record of records) {
      const { attempts, acknowledged, dequeued } = record;
      total.attempts += attempts;
      total.acknowledged += acknowledged.length;
      total.duplicated += attempts === 0 ? 0 : Math.max(0, dequeued.length - attempts);
      total.recovered += Math.max(0, Math.min(dequeued.length, attempts) - acknowledged.length);
      if (attempts === 0) reportUnexpected(log, key, record);
      for (const operation of acknowledged.slice(dequeued.length)) lost.push({ record, operation });
    }
    if (lost.length > 0 && lost.length <= unanswered) {
      unknown = { id: "unknown-queue-unanswered", params: { lost: lost.length, unanswered } };
      continue;
    }
    for (const { record, operation } of lost) {
      log.add("lost-element", () => ({
        operations: [operation.index],
        message: {
          id: "anomaly-lost-from-queue",
          params: {
            key: describeKey(key),
            value: describeValue(record.value),
            process: operation.process,
            time: operation.completed,
          },
        },
      }));
    }
  }
  return { ...log.result(unknown), ...total };
}

/** @returns what happened to each value, and how many values dequeues without an answer may have taken */
function recordsOf(operations: readonly Operation[]): { records: Iterable<ValueRecord>; unanswered: number } {
  const records = new Map<Identity, ValueRecord>();
  let unanswered = 0;
  const recordOf = (value: HistoryValue): ValueRecord => {
    const identity = identityOf(value);
    let record = records.get(identity);
    if (record === undefined) {
      record = { value, attempts: 0, acknowledged: [], failed: undefined, dequeued: [] };
      records.set(identity, record);
    }
    return record;
  };
  for (const operation of operations) {
    const { f, outcome, value = null } = operation;
    if (f === "enqueue") {
      const record = recordOf(value);
      if (outcome === "fail") record.failed ??= operation;
      else record.attempts++;
      if (outcome === "ok") record.acknowledged.push(operation);
    } else if (outcome === "info") {
      unanswered += f === "drain" ? Infinity : 1;
    } else if (outcome === "ok") {
      for (const item of f === "drain" ? drained(operation) : [value]) {
        // A dequeue of nothing found the queue empty.
        if (item !== null) recordOf(item).dequeued.push(operation);
      }
    }
  }
  const enqueued = { has: (other: Identity) => (records.get(other)?.attempts ?? 0) > 0 };
  for (const [identity, { dequeued }] of records) {
    if (dequeued[0] !== undefined) refuseOtherType(dequeued[0], identity, enqueued);
  }
  return { records: records.values(), unanswered };
}

/**
 * Replaces each drain by dequeues with the drain's index and times: one for each value that it returned, and one that
 * found the queue empty. A drain without an answer may have taken every value that no other operation returned.
 *
 * @param init the values with which the queue began
 */
export function drainsAsDequeues(operations: readonly Operation[], init: HistoryValue = []): readonly Operation[] {
  if (!operations.some(({ f }) => f === "drain")) return operations;
  const countLeft = (key: string | undefined): number => {
    const records = [...recordsOf(operations.filter((other) => other.key === key)).records];
    const left = records.reduce((sum, { attempts, dequeued }) => sum + attempts - dequeued.length, 0);
    return Math.max(0, left + (isList(init) ? init.length : 0));
  };
  return operations.flatMap((operation) => {
    const { f, key, outcome } = operation;
    if (f !== "drain") return [operation];
    if (outcome === "fail") return [];
    const values = outcome === "ok" ? [...drained(operation), null] : Array<null>(countLeft(key)).fill(null);
    return values.map((value) => ({ ...plainOperation(operation), f: "dequeue", value }));
  });
}

function drained({ value = null, end }: Operation): readonly HistoryValue[] {
  if (value === null || isList(value)) return value ?? [];
  throw new HistoryError(end, msg`a drain returned ${JSON.stringify(value)}, which is not a list`);
}

function reportUnexpected(log: ViolationLog, key: string, { value, failed, dequeued }: ValueRecord): void {
  const [first] = dequeued;
  if (first === undefined) return;
  log.add("unexpected-element", () => ({
    operations: failed === undefined ? [first.index] : [first.index, failed.index],
    message: {
      id: failed === undefined ? "anomaly-unexpected-in-queue" : "anomaly-unexpected-in-queue-failed",
      params: {
        key: describeKey(key),
        value: describeValue(value),
        process: first.process,
        time: first.completed,
        ...(failed === undefined ? {} : { adder: failed.process }),
      },
    },
  }));
}
