import type { PlannedOperation, WorkloadKind } from "../../runs/plans/plan.ts";

export type KeyedOperations = Readonly<Record<"change" | "read", (key: string) => PlannedOperation>>;

/** Returns the simplest change and read of a workload. No two changes store the same value or element. */
export function keyedOperations(workload: WorkloadKind, bytes = 12): KeyedOperations {
  let serial = 0;
  const all: Record<WorkloadKind, KeyedOperations> = {
    register: {
      change: (key) => ({ op: "write", key, value: `v${++serial}`, bytes }),
      read: (key) => ({ op: "read", key }),
    },
    counter: { change: (key) => ({ op: "increment", key, delta: 1 }), read: (key) => ({ op: "read-counter", key }) },
    set: { change: (key) => ({ op: "add", key, element: ++serial }), read: (key) => ({ op: "read-set", key }) },
    bank: {
      change: (key) => ({ op: "deposit", keys: [key], amount: 1 }),
      read: (key) => ({ op: "read-accounts", keys: [key] }),
    },
    "list-append": {
      change: (key) => ({ op: "txn", steps: [["append", key, ++serial]] }),
      read: (key) => ({ op: "txn", steps: [["r", key]] }),
    },
  };
  return all[workload];
}
