import { checkLinearizable } from "../../../checkers/linearizability/check-linearizable.ts";
import { checkListAppend } from "../../../checkers/transactions/list-append.ts";
import type { CheckResult, Violation } from "../../../checkers/verdict.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { WorkloadKind } from "../../plans/plan.ts";
import type { FindingKind } from "../../scenario.ts";
import { checkAccounts } from "../../../checkers/workloads/accounts.ts";
import { doubtful, registerHistory } from "./registers.ts";

/** The limits of a search. */
export interface CheckBudget {
  /** The number of configurations that the search may examine. */
  readonly steps: number;
  readonly bytes: number;
}

/** Enough for a few seconds of search. */
export const DEFAULT_BUDGET: CheckBudget = { steps: 5_000_000, bytes: 256 * 2 ** 20 };

/** The kind of finding for operations of a workload that fit no order. */
export function disorderKind(workload: WorkloadKind, { kind }: Violation): FindingKind {
  return kind === "nonlinearizable" ? kind : DISORDER[workload];
}

const DISORDER: Readonly<Record<WorkloadKind, FindingKind>> = {
  register: "nonlinearizable",
  counter: "nonlinearizable",
  set: "nonlinearizable",
  bank: "wrong-total",
  "list-append": "transaction-anomaly",
};

/**
 * Checks that the operations of one workload took effect in some order. Of accounts only each balance and their total
 * are checked, and of transactions over lists strict serializability: searching through the orders would take too long.
 */
export function orderOf(
  workload: WorkloadKind,
  operations: readonly RecordedOperation[],
  budget: CheckBudget = DEFAULT_BUDGET,
): CheckResult {
  switch (workload) {
    case "register":
      // Turn each deletion into a write of null, which is the form that the checker's explanations understand.
      return checkLinearizable(
        doubtful(registerHistory(operations)).map((operation) =>
          operation.f === "delete" ? { ...operation, f: "write", input: null, value: null } : operation,
        ),
        "cas-register",
        budget,
      );
    case "counter":
    case "set":
      return checkLinearizable(operations, workload, budget);
    case "bank":
      return checkAccounts(operations);
    case "list-append":
      return checkListAppend(operations, { model: "strict-serializable" });
  }
}
