/** Draws the operations of scenario `competing-operations` from all that a design declares for a workload. */

import { keyedOperations } from "../../runs/plans/workload-table.ts";
import type { ProfiledDesign } from "../profile/design-profile.ts";
import type { PlannedOperation, RandomStream, WorkloadKind } from "../kit.ts";

/** Only a read of all accounts has a total to compare, so all contests share these. */
const ACCOUNTS = ["a0", "a1", "a2"];

type DrawOperation = (key: string) => PlannedOperation;

/** Call its functions in the order of the contests, because a compare-and-set expects a value of an earlier change. */
export type OperationSource = Readonly<Record<"change" | "read", DrawOperation>>;

/** The ways to change and to read a key besides the simplest, by the operation that a design must declare for them. */
type Variants = Partial<Record<keyof OperationSource, readonly (readonly [PlannedOperation["op"], DrawOperation])[]>>;

export function createOperationSource(
  random: RandomStream,
  { operations }: ProfiledDesign,
  workload: WorkloadKind,
): OperationSource {
  const { simplest, variants } = listOperations(random, workload);
  const mix = (purpose: keyof OperationSource): DrawOperation => {
    const declared = (variants[purpose] ?? []).filter(([op]) => operations?.some((each) => each === op) ?? true);
    // Each run has other weights, because one kind of operation can hide the flaws of another.
    const weighted = declared.flatMap(([, draw]) => Array.from({ length: random.pick([0, 2, 6]) }, () => draw));
    const all = [simplest[purpose], simplest[purpose], ...weighted];
    return (key) => random.pick(all)(key);
  };
  return { change: mix("change"), read: mix("read") };
}

interface WorkloadOperations {
  readonly simplest: OperationSource;
  readonly variants: Variants;
}

function listOperations(random: RandomStream, workload: WorkloadKind): WorkloadOperations {
  switch (workload) {
    case "register":
      return listRegisterOperations(random);
    case "bank":
      return listBankOperations(random);
    case "list-append":
      return listTransactions();
    case "counter":
    case "set":
      return { simplest: keyedOperations(workload), variants: {} };
  }
}

function listRegisterOperations(random: RandomStream): WorkloadOperations {
  const planned = new Map<string, (string | null)[]>();
  const valuesOf = (key: string): (string | null)[] => planned.get(key) ?? [null];
  let serial = 0;
  const planValue = (key: string): string => {
    const value = `v${++serial}`;
    planned.set(key, [...valuesOf(key), value]);
    return value;
  };
  const write: DrawOperation = (key) => ({ op: "write", key, value: planValue(key), bytes: 0 });
  const compareAndSet: DrawOperation = (key) => {
    // Rivals often expect the same value, so that only one of them may succeed.
    const from = random.pick(valuesOf(key).slice(-3));
    return { op: "cas", key, from, to: planValue(key), expectsKnown: random.chance(1, 2) };
  };
  return {
    simplest: {
      change: write,
      read: (key) => ({ op: "read", key }),
    },
    variants: {
      change: [
        ["cas", compareAndSet],
        // Deletions cannot be told apart, so they never make up most changes.
        ["delete", (key) => (random.chance(1, 2) ? { op: "delete", key } : write(key))],
      ],
      read: [["scan", (key) => ({ op: "scan", from: key, limit: 2 })]],
    },
  };
}

function listBankOperations(random: RandomStream): WorkloadOperations {
  const transfer: DrawOperation = () => {
    const [from, to] = random.shuffle(ACCOUNTS) as [string, string];
    return { op: "transfer", from, to, amount: random.between(1, 3) };
  };
  return {
    simplest: {
      change: () => ({ op: "deposit", keys: ACCOUNTS, amount: 1 }),
      read: () => ({ op: "read-accounts", keys: ACCOUNTS }),
    },
    variants: { change: [["transfer", transfer]] },
  };
}

/** Each contest has a second list, so that transactions can conflict on one list and overlap on another. */
function listTransactions(): WorkloadOperations {
  let serial = 0;
  const append = (key: string) => ["append", key, ++serial] as const;
  const read = (key: string) => ["r", key] as const;
  const otherOf = (key: string): string => `${key}-other`;
  return {
    simplest: {
      change: (key) => ({ op: "txn", steps: [append(key)] }),
      read: (key) => ({ op: "txn", steps: [read(key), read(otherOf(key))] }),
    },
    variants: {
      change: [
        ["txn", (key) => ({ op: "txn", steps: [append(key), append(otherOf(key))] })],
        ["txn", (key) => ({ op: "txn", steps: [read(key), append(otherOf(key))] })],
        ["txn", (key) => ({ op: "txn", steps: [read(otherOf(key)), append(key)] })],
      ],
    },
  };
}
