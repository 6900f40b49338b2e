import { BoundError } from "../../../checkers/support/bound.ts";
import { HistoryError } from "../../../checkers/history.ts";
import { ModelError } from "../../../checkers/linearizability/model.ts";
import type { Message } from "../../../host/text/message.ts";
import { checkListAppend } from "../../../checkers/transactions/list-append.ts";
import type { CheckResult, Violation } from "../../../checkers/verdict.ts";
import { wronglyOverdrawn } from "../../../checkers/workloads/impossible-balances.ts";
import { wrongRefusals } from "../../../checkers/workloads/wrong-refusals.ts";
import { compareKeys } from "../../../topologies/operations/key-order.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import { WORKLOAD_KINDS, type WorkloadKind } from "../../plans/plan.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingFrom } from "../findings.ts";
import { isJudgedByLevel, resolveLevel, type IsolationPromise } from "./isolation.ts";
import { disorderKind, orderOf } from "./order.ts";
import { epochsOf, withReads } from "./views.ts";

type Scope = Omit<Extract<ModePromise, { readonly property: "linearizable" }>, "property">;

/** Searches for orders that explain a run. The search over all operations is cached, as promises and harms need it. */
export class OrderSearch {
  private readonly evidence: Evidence;
  private readonly ofAll = new Map<WorkloadKind, CheckResult>();

  constructor(evidence: Evidence) {
    this.evidence = evidence;
  }

  /** Finds the operations in the scope of a promise that no order explains. */
  disorder(scope: Scope, undecided: Message[]): Finding[] {
    const { operations, topology } = this.evidence;
    const ordered = operations.filter((operation) => !isJudgedByLevel(operation, topology));
    return this.disorderAmong(ordered, scope, undecided);
  }

  /** Finds the anomalies of transactions that a level of isolation forbids. */
  findAnomalies(promise: IsolationPromise): Finding[] {
    const { operations } = this.evidence;
    const transactions = operations.filter(({ workload }) => workload === "list-append");
    const { violations } = checkListAppend(selectCovered(transactions, promise), { model: resolveLevel(promise) });
    return violations.map((violation) => findingFrom("transaction-anomaly", violation, operations));
  }

  /**
   * Finds the operations that no order explains, whatever is promised. A history that no checker can read stays
   * undecided.
   */
  disorderOfAll(undecided: Message[]): Finding[] {
    try {
      return this.disorderAmong(this.evidence.operations, {}, undecided);
    } catch (error) {
      if (!(error instanceof HistoryError || error instanceof ModelError || error instanceof BoundError)) throw error;
      undecided.push({ id: "data-is-undecided", params: {} });
      return [];
    }
  }

  private disorderAmong(
    ordered: readonly RecordedOperation[],
    { of, between }: Scope,
    undecided: Message[],
  ): Finding[] {
    const { operations, topology } = this.evidence;
    // The checkers of refusals would take a user's "cas" or "transfer" for the built-in one.
    if (topology.workload !== undefined) return [];
    const covered = selectCovered(ordered, { of });
    const groups = between === "failovers" ? epochsOf(covered) : [covered];
    // Check refusals only if the promise spans failovers, because a refusal has no position that gives its epoch.
    const refused = between === undefined ? [...wrongRefusals(operations), ...wronglyOverdrawn(operations)] : [];
    return [
      ...groups.flatMap((group) => this.search(group, undecided)),
      ...[...refused, ...disorderedScans(covered)].map((violation) =>
        findingFrom("nonlinearizable", violation, operations),
      ),
    ];
  }

  /** Finds operations that no order explains as one object, or transactions that no serial order explains. */
  private search(covered: readonly RecordedOperation[], undecided: Message[]): Finding[] {
    const { operations, budget } = this.evidence;
    const isAll = covered.length === operations.length && covered.every((each, at) => each === operations[at]);
    const results = isAll ? this.ofAll : new Map<WorkloadKind, CheckResult>();
    const workloads = new Set(covered.map(({ workload }) => workload));
    return WORKLOAD_KINDS.flatMap((workload) => {
      if (!workloads.has(workload)) return [];
      const own = workloads.size === 1 ? covered : covered.filter((operation) => operation.workload === workload);
      const result = results.get(workload) ?? orderOf(workload, own, budget);
      results.set(workload, result);
      if (result.unknown !== undefined) undecided.push(result.unknown);
      return result.violations.map((violation) =>
        findingFrom(disorderKind(workload, violation), violation, operations),
      );
    });
  }
}

function selectCovered(
  operations: readonly RecordedOperation[],
  { of }: { readonly of?: Scope["of"] },
): readonly RecordedOperation[] {
  return of === "primary" ? withReads(operations, ({ role }) => role === "primary") : operations;
}

/**
 * Finds scans whose keys are out of order, repeated, before the start or more than the limit. Checkers of registers see
 * a scan as one read for each key, and would miss all of these.
 */
function disorderedScans(operations: readonly RecordedOperation[]): Violation[] {
  return operations.flatMap(({ op, outcome, input, value, index }): Violation[] => {
    if (op !== "scan" || outcome !== "ok") return [];
    const { from, limit } = input as { readonly from: string; readonly limit: number };
    const keys = (value as readonly (readonly [string, string])[]).map(([key]) => key);
    const isOrdered = keys.every((key, at) =>
      at === 0 ? compareKeys(key, from) >= 0 : compareKeys(key, keys[at - 1] as string) > 0,
    );
    if (isOrdered && keys.length <= limit) return [];
    const message = { id: "finding-disordered-scan", params: { from, limit, keys: keys.join(", ") } };
    return [{ kind: "nonlinearizable", operations: [index], message }];
  });
}
