/** Controls that change the answers of a history, for models that promise something else than to keep writes. */
import { balancesOf } from "../bank.ts";
import { byKey, COUNTING, type HistoryValue, type Operation } from "../history.ts";
import { stepsOf } from "../long-fork.ts";
import { identityOf, type Identity } from "../support/identity.ts";
import { microOperationsOf } from "../transactions/micro-operation.ts";
import { sequenceOf } from "../visibility.ts";
import { withChanges, type Control, type ControlName } from "./control.ts";

type Change = readonly [Operation, Partial<Operation>];

/** Returns a control that changes the operations of each key. */
function controlOf(name: ControlName, change: (same: readonly Operation[]) => readonly Change[]): Control {
  return { name, tamper: (all) => withChanges(all, new Map([...byKey(all).values()].flatMap(change))) };
}

function succeeded(operations: readonly Operation[], name: string): Operation[] {
  return operations.filter(({ f, outcome }) => f === name && outcome === "ok");
}

/** The first and the last change have each other's result. This is for a counter whose changes return its value. */
export const SWAPPED_RESULTS = controlOf("swapped-results", (same) =>
  [...new Set(same.map(({ f }) => f))].flatMap((f): Change[] => {
    const answerOf = ({ result, value }: Operation): Partial<Operation> =>
      COUNTING.has(f) ? { result, value } : { result };
    const answered = succeeded(same, f).filter(({ result }) => COUNTING.has(f) || result !== undefined);
    const [first, last] = [answered[0], answered.at(-1)];
    if (first === undefined || last === undefined || first === last) return [];
    return [
      [first, answerOf(last)],
      [last, answerOf(first)],
    ];
  }),
);

/** No release has taken effect, and each acquire that was refused has got the lock. */
export const TWO_HOLDERS = controlOf("two-holders", (same) =>
  same.flatMap((operation): Change[] => {
    const { f, outcome } = operation;
    if (f === "release") return outcome === "ok" ? [[operation, { outcome: "fail" }]] : [];
    return outcome === "fail" ? [[operation, { outcome: "ok" }]] : [];
  }),
);

/** The last read finds money that a transfer has paid in, but not yet taken out. */
export const HALF_TRANSFER = controlOf("half-transfer", (same) => {
  const [transfer] = succeeded(same, "transfer");
  const read = succeeded(same, "read").at(-1);
  if (transfer === undefined || read === undefined || read.end < transfer.start) return [];
  const balances = balancesOf(read.value ?? null, read.end);
  return [[read, { value: balances.map(([account, balance], at) => [account, (balance ?? 0) + (at === 0 ? 1 : 0)]) }]];
});

/**
 * Overlapping transactions read each other's writes. This is for histories that are only about isolation, such as one
 * of write skew. As soon as a read follows an acknowledged write of its key, a history has to show that writes are kept.
 */
export const CIRCULAR_READS = controlOf("circular-reads", (same) => {
  const done = succeeded(same, "txn").map((operation) => ({ operation, steps: microOperationsOf(operation) }));
  const writes = new Map<Identity, { readonly by: Operation; readonly value: HistoryValue }[]>();
  for (const { operation: by, steps } of done) {
    for (const { f, key, value } of steps) {
      const earlier = writes.get(identityOf(key)) ?? [];
      // The first two writers are enough to find one that is not the reader.
      if (f === "read" || earlier.length === 2) continue;
      writes.set(identityOf(key), [...earlier, { by, value: f === "append" ? [value] : value }]);
    }
  }
  const changes: Change[] = [];
  for (const { operation, steps } of done) {
    const forged: HistoryValue[] = [];
    for (const [at, { f, key, value }] of steps.entries()) {
      const others = f === "read" ? writes.get(identityOf(key))?.filter(({ by }) => by !== operation) : undefined;
      if (others?.some(({ by }) => by.end < operation.start) === true) return [];
      const isFirst = steps.findIndex((step) => identityOf(step.key) === identityOf(key)) === at;
      const other = isFirst ? others?.find(({ by }) => by.start < operation.end) : undefined;
      forged.push([f, key, other?.value ?? value]);
    }
    changes.push([operation, { value: forged }]);
  }
  return changes;
});

/** The second id repeats the first. */
export const DUPLICATE_ID: Control = {
  name: "duplicate-id",
  tamper(operations) {
    const [first, second] = succeeded(operations, "generate");
    return second === undefined ? operations : withChanges(operations, new Map([[second, { value: first?.value }]]));
  },
};

/** Each read that has found a key finds the newest one, and none of those before it. */
export const MISSING_PREDECESSOR = controlOf("missing-predecessor", (same) =>
  succeeded(same, "read").map((read) => {
    const results = sequenceOf(read);
    const found = results.find((result) => result !== null) ?? null;
    return [read, { value: [null, results.map((_, at) => (at === 0 ? found : null))] }];
  }),
);

/** Two reads of the same two keys each find only one of them written. */
export const LONG_FORK: Control = {
  name: "long-fork",
  tamper(operations, observes) {
    const reads = operations.filter((operation) => operation.outcome === "ok" && observes(operation));
    const found = new Map<Identity, HistoryValue>();
    for (const { key, value } of reads.flatMap(stepsOf)) if (value !== null) found.set(identityOf(key), value);
    const finding = (read: Operation, only: Identity): Change => {
      const valueOf = (key: Identity): HistoryValue => (key === only ? (found.get(key) ?? null) : null);
      return [read, { value: stepsOf(read).map(({ key }) => ["r", key, valueOf(identityOf(key))]) }];
    };
    const readers = new Map<Identity, Operation>();
    for (const read of reads) {
      const keys = stepsOf(read).map(({ key }) => identityOf(key));
      const [one, other] = keys.filter((key) => found.has(key)).sort((a, b) => (String(a) < String(b) ? -1 : 1));
      if (one === undefined || other === undefined) continue;
      const earlier = readers.get(identityOf([one, other]));
      if (earlier !== undefined) return withChanges(operations, new Map([finding(earlier, one), finding(read, other)]));
      readers.set(identityOf([one, other]), read);
    }
    return operations;
  },
};
