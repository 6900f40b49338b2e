/**
 * Ties an application's transaction to the operation for which it ran. The trace links no request to the statements that
 * it causes, but each element is appended to its list only once, and operations seldom have the same keys at one time.
 */
import { describeValue } from "../../../checkers/support/describe-value.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { listSteps } from "../../../runs/judge/naming/dependencies.ts";
import { keysOf } from "../on-the-way/operations.ts";
import { hasWritten, isWrite, mentions, spanOf, type Statement, type Transaction } from "./transaction.ts";

/**
 * Returns the only transaction that has all steps of a `txn`, unless it has those of another operation too.
 *
 * @param sent the transactions that nodes have sent to a database
 */
export function matchTransaction(
  operation: RecordedOperation,
  operations: readonly RecordedOperation[],
  sent: readonly Transaction[],
): Transaction | undefined {
  const all = operations.filter(({ op }) => op === "txn");
  if (!all.includes(operation)) return undefined;
  const keys = [...new Set(all.flatMap(keysOf).map((key) => describeValue(key)))];
  const fits = (transaction: Transaction, each: RecordedOperation): boolean =>
    isWithin(transaction, each) && hasSteps(transaction, each, keys);
  // An application may repeat a transaction that the database has aborted.
  const hasOutcome = (transaction: Transaction): boolean =>
    operation.outcome !== "ok" || operation.readOnly || hasWritten(transaction);
  const [match, rival] = sent.filter((each) => fits(each, operation) && hasOutcome(each));
  if (match === undefined || rival !== undefined) return undefined;
  return all.some((other) => other !== operation && fits(match, other)) ? undefined : { ...match, operation };
}

/** An operation whose outcome is unknown never completes, because the application may still work on it. */
function isWithin(transaction: Transaction, { invoked, completed }: RecordedOperation): boolean {
  const last = transaction.statements.at(-1) as Statement;
  return spanOf(transaction)[0].time >= invoked && last.start.time <= completed;
}

/** Whether a transaction uses exactly the operation's keys, changes exactly those of its appends, and has their elements. */
function hasSteps({ statements }: Transaction, operation: RecordedOperation, keys: readonly string[]): boolean {
  const steps = listSteps(operation).map(({ f, key, value }) => ({
    f,
    key: describeValue(key),
    value: describeValue(value),
  }));
  const appends = steps.filter(({ f }) => f === "append");
  const writes = statements.filter(isWrite);
  const hasKeysOf = (some: readonly Statement[], wanted: typeof steps): boolean =>
    keys.every((key) => some.some(({ text }) => mentions(text, key)) === wanted.some((step) => step.key === key));
  return (
    appends.every(({ key, value }) => writes.some(({ text }) => mentions(text, key) && mentions(text, value))) &&
    hasKeysOf(statements, steps) &&
    hasKeysOf(writes, appends)
  );
}
