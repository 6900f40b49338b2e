/** Controls that take the changes out of a history. A read that has seen one of them is then wrong. */
import { byKey, plainOperation, type HistoryValue, type Operation } from "../history.ts";
import { logOperations } from "../kafka/kafka-history.ts";
import { isNews } from "../results/telling-results.ts";
import { identityOf, isList, type Identity } from "../support/identity.ts";
import { microOperationsOf, type MicroOperation } from "../transactions/micro-operation.ts";
import { withChanges, withOutcome, type Control } from "./control.ts";

/** No change has taken effect, but every answer stays. */
export const LOST_WRITES: Control = {
  name: "lost-writes",
  tamper: (operations, observes) =>
    operations.map((operation) => {
      const { f, outcome } = operation;
      if (outcome === "fail" || !changes(operation, observes)) return operation;
      if (outcome === "ok" && f === "txn") return withoutWrites(operation);
      if (outcome === "info" || f !== "cas" || !isList(operation.value)) return withOutcome(operation, "fail");
      // A compare-and-set has also read the value that it expected.
      return { ...plainOperation(operation), f: "read", input: null, value: operation.value[0], result: undefined };
    }),
};

function changes(operation: Operation, observes: (operation: Operation) => boolean): boolean {
  if (operation.f !== "txn") return operation.f === "cas" || !observes(operation);
  return microOperationsOf(operation, operation.valueWithoutReads).some(({ f }) => f !== "read");
}

/** Returns what a transaction has read of the writes of others. */
function withoutWrites(transaction: Operation): Operation {
  const own = new Map<Identity, MicroOperation[]>();
  const reads: HistoryValue[] = [];
  for (const step of microOperationsOf(transaction)) {
    const { f, key, value } = step;
    const writes = own.get(identityOf(key)) ?? [];
    if (f !== "read") own.set(identityOf(key), [...writes, step]);
    else if (writes.length === 0) reads.push(["r", key, value]);
    else if (writes[0]?.f === "append" && isList(value)) reads.push(["r", key, value.slice(0, -writes.length)]);
  }
  return { ...plainOperation(transaction), value: reads };
}

/** The same if changes do the reading: only those are lost whose results say nothing. */
export const LOST_BEFORE_RESULTS: Control = {
  name: "lost-writes",
  tamper: (operations, observes) => LOST_WRITES.tamper(operations, (one) => observes(one) || isNews(one)),
};

/** The same if a history only reads what was written before it began: the reads find nothing. */
export const LOST_INITIAL_VALUE: Control = {
  name: "lost-writes",
  tamper(operations, observes) {
    if (operations.some((operation) => changes(operation, observes))) return operations;
    return withChanges(operations, new Map(operations.map((read) => [read, { value: null }])));
  },
};

/** The same for a log. One transaction that has polled a message keeps its sends, so that a poll is left. */
export const LOST_MESSAGES: Control = {
  name: "lost-writes",
  tamper(operations) {
    const all = logOperations(operations);
    const kept = all.findLast(({ polled }) => polled.length > 0);
    const senders = new Set(all.flatMap((one) => (one !== kept && one.sent.length > 0 ? one.operation : [])));
    return operations.map((operation) =>
      operation.outcome === "ok" && senders.has(operation) ? withOutcome(operation, "fail") : operation,
    );
  },
};

/**
 * A read that follows an acknowledged write returns its value, although the write was refused. This control is for a
 * model under which the other clients may miss a write for ever.
 */
export const ABORTED_READ: Control = {
  name: "aborted-read",
  tamper(operations) {
    const changes = new Map<Operation, Partial<Operation>>();
    for (const same of byKey(operations).values()) {
      const write = same.find(({ f, outcome }) => f === "write" && outcome === "ok");
      const read = same.findLast(({ f, outcome }) => f === "read" && outcome === "ok");
      if (write === undefined || read === undefined || read.start < write.end) continue;
      changes.set(write, { outcome: "fail" }).set(read, { value: write.value });
    }
    return withChanges(operations, changes);
  },
};
