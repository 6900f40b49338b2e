/** Says what can have given a counter or a balance a value that its changes do not allow. */
import type { RecordedOperation } from "../../clients/operation-log.ts";
import { accessesOf } from "../../plans/operation-table.ts";

/**
 * A sum does not show which changes it contains. So a cause is named only if no other one fits: a sum that is too high
 * may lack a decrement, have an increment twice, or have one that was refused.
 *
 * @returns "wrong-sum" if several causes fit, or none; undefined if the read returned no sum, or one that is allowed
 */
export function explainSum(
  read: RecordedOperation,
  key: string,
  operations: readonly RecordedOperation[],
): "missing" | "twice" | "refused-but-stored" | "wrong-sum" | undefined {
  if (read.workload !== "counter" && read.workload !== "bank") return undefined;
  const value = accessesOf(read).find((access) => access.does === "reads" && access.key === key)?.value;
  if (typeof value !== "number") return undefined;
  const changes = operations
    .filter(({ start, workload }) => start < read.end && workload === read.workload)
    .flatMap((change) =>
      accessesOf(change)
        .filter((access) => access.does === "adds" && access.key === key)
        .map((access) => ({
          amount: access.value as number,
          isRefused: change.outcome === "fail",
          isCertain: change.outcome === "ok" && change.end < read.start,
        })),
    );
  const possible = changes.filter(({ isRefused }) => !isRefused);
  const least = sum(possible.filter(({ amount, isCertain }) => isCertain || amount < 0));
  const most = sum(possible.filter(({ amount, isCertain }) => isCertain || amount > 0));
  if (value >= least && value <= most) return undefined;
  const sign = value > most ? 1 : -1;
  const [nearest, farthest] = value > most ? [value - most, value - least] : [least - value, most - value];
  /** Whether some of these amounts, added once more, could move an allowed sum to the value. */
  const fits = (amounts: readonly { readonly amount: number }[]): boolean =>
    sign * sum(amounts.filter(({ amount }) => sign * amount > 0 && sign * amount <= farthest)) >= nearest;
  const isMissing = fits(changes.filter(({ isCertain }) => isCertain).map(({ amount }) => ({ amount: -amount })));
  const isRepeated = fits(possible);
  const hasRefused = fits(changes.filter(({ isRefused }) => isRefused));
  if ([isMissing, isRepeated, hasRefused].filter(Boolean).length !== 1) return "wrong-sum";
  return isMissing ? "missing" : isRepeated ? "twice" : "refused-but-stored";
}

function sum(changes: readonly { readonly amount: number }[]): number {
  return changes.reduce((total, { amount }) => total + amount, 0);
}
