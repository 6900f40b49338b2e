/** The operations with which scenarios and the verifier use the data of each workload. */
import { OPERATION_LIMITS } from "../../topologies/operations/operation-fields.ts";
import { definitionOfOperation, type OperationName } from "./operation-table.ts";
import type { PlannedOperation, WorkloadKind } from "./plan.ts";

/** The key that only the verifier's probes change. */
export const PROBE_KEY = "~probe";

export interface WorkloadEntry {
  /** A change and the read that shows it. Without them it cannot be judged, and the verifier could not end a run. */
  readonly needs: readonly OperationName[];
  /** Its simplest change. */
  readonly change: OperationName;
  /** Plans the reads that show all changes of some keys: one for each, or one for all where the workload allows it. */
  reads(keys: readonly string[]): PlannedOperation[];
  /**
   * Returns a change that disturbs no checker.
   *
   * @param number tells the probes apart
   * @param used returns the keys that clients use
   */
  probe(number: number, used: () => Iterable<string>): PlannedOperation;
}

export const WORKLOADS: Readonly<Record<WorkloadKind, WorkloadEntry>> = {
  register: {
    needs: ["read", "write"],
    change: "write",
    reads: (keys) => keys.map((key) => ({ op: "read", key })),
    probe: (number) => ({ op: "write", key: PROBE_KEY, value: `probe-${number}`, bytes: 0 }),
  },
  counter: {
    needs: ["increment", "read-counter"],
    change: "increment",
    reads: (keys) => keys.map((key) => ({ op: "read-counter", key })),
    probe: () => ({ op: "increment", key: PROBE_KEY, delta: 1 }),
  },
  set: {
    needs: ["add", "read-set"],
    change: "add",
    reads: (keys) => keys.map((key) => ({ op: "read-set", key })),
    probe: (number) => ({ op: "add", key: PROBE_KEY, element: number }),
  },
  bank: {
    needs: ["deposit", "read-accounts"],
    change: "deposit",
    reads: (keys) => (keys.length === 0 ? [] : [{ op: "read-accounts", keys }]),
    probe(_number, used) {
      // Use a client's account. No read would include a new account, so the total could no longer be checked.
      const [account = PROBE_KEY] = used();
      return { op: "deposit", keys: [account], amount: 1 };
    },
  },
  "list-append": {
    needs: ["txn"],
    change: "txn",
    reads(keys) {
      // Nodes are right to refuse a transaction with more steps.
      const { keys: max } = OPERATION_LIMITS;
      return Array.from({ length: Math.ceil(keys.length / max) }, (_, part) => ({
        op: "txn",
        steps: keys.slice(part * max, (part + 1) * max).map((key) => ["r", key] as const),
      }));
    },
    probe: (number) => ({ op: "txn", steps: [["append", PROBE_KEY, number]] }),
  },
};

export type KeyedOperations = Readonly<Record<"change" | "read", (key: string) => PlannedOperation>>;

/** Returns the simplest change and read of a workload. No two changes store the same value or element. */
export function keyedOperations(workload: WorkloadKind, bytes = 12, firstSerial = 1): KeyedOperations {
  const definition = WORKLOADS[workload];
  let serial = firstSerial - 1;
  return {
    change: (key) => definitionOfOperation(definition.change).example(key, ++serial, bytes),
    read: (key) => definition.reads([key])[0] as PlannedOperation,
  };
}
