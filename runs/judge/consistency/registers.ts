import { describeValue } from "../../../checkers/support/describe-value.ts";
import type { HistoryValue, Operation } from "../../../checkers/history.ts";
import { isAnswer, isChange, leftBy } from "../../../checkers/registers.ts";
import { scansAsReads } from "../../../checkers/linearizability/scans.ts";
import { classifySnapshots, type ClassifiedRead } from "../../../checkers/snapshot-reads.ts";
import { compareKeys } from "../../../topologies/operations/key-order.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";

/**
 * Returns the operations on registers, for checkers of single registers. Replaces each scan by reads with the scan's
 * index: one for each register that the scan found, or passed without finding a value. Leaves out scans without an
 * answer.
 */
export function registerHistory(operations: readonly RecordedOperation[]): readonly Operation[] {
  const isOwn = ({ workload }: RecordedOperation): boolean => workload === "register";
  const own = operations.every(isOwn) ? operations : operations.filter(isOwn);
  return scansAsReads(own, compareKeys);
}

/**
 * Returns the history if a checker must examine it, and otherwise an empty list. No checker is needed if each read
 * returned the value of the change that was invoked last before it, because the order of invocation is then a valid
 * linearization. This is quick to find out, and true of most runs.
 * @param registers a {@link registerHistory}
 */
export function doubtful(registers: readonly Operation[]): readonly Operation[] {
  const newest = new Map<string | undefined, HistoryValue>();
  const isSettled = registers.every((operation) => {
    if (isAnswer(operation)) return (operation.value ?? null) === (newest.get(operation.key) ?? null);
    if (isChange(operation)) newest.set(operation.key, leftBy(operation));
    // Whether a compare-and-set could succeed is for the checker to say.
    return operation.f !== "cas";
  });
  return isSettled ? [] : registers;
}

/**
 * Compares each scan with the order of writes that the system reported.
 *
 * @param registers the whole {@link registerHistory}
 * @param operations all operations of the run
 */
export function classifyScans(
  registers: readonly Operation[],
  operations: readonly RecordedOperation[],
): ClassifiedRead[] {
  if (!operations.some(({ op }) => op === "scan")) return [];
  const scans = new Map<number, Map<string, HistoryValue>>();
  for (const { index, key = "", value = null } of registers) {
    if (operations[index]?.op !== "scan") continue;
    const found = scans.get(index);
    if (found === undefined) scans.set(index, new Map([[key, value]]));
    else found.set(key, value);
  }
  const reads = [...scans].map(([index, found]) => ({
    read: operations[index] as RecordedOperation,
    found,
  }));
  return classifySnapshots(registers, reads);
}

/** Names a change of a register in a finding. */
export function describeChange(change: Operation): string {
  return change.f === "delete" ? "a deletion" : describeValue(leftBy(change));
}
