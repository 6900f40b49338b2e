import { describeValue } from "../../../checkers/support/describe-value.ts";
import type { HistoryValue, Operation } from "../../../checkers/history.ts";
import type { Violation } from "../../../checkers/verdict.ts";

/**
 * These functions compare the final reads of one workload with the acknowledged changes. Changes of unknown outcome may
 * have happened or not. Reads that began before the last acknowledged change had ended are not final.
 */

/** The lowest and highest final value that each counter or account may have. */
class Ranges {
  private readonly ranges = new Map<string, { min: number; max: number }>();

  add(name: string, amount: number, isCertain: boolean): void {
    const range = this.ranges.get(name) ?? { min: 0, max: 0 };
    this.ranges.set(name, range);
    if (isCertain || amount < 0) range.min += amount;
    if (isCertain || amount > 0) range.max += amount;
  }

  of(name: string): { readonly min: number; readonly max: number } {
    return this.ranges.get(name) ?? { min: 0, max: 0 };
  }
}

const isRead = ({ f }: Operation): boolean => f === "read";

/** Finds counters with a value that the acknowledged increments do not allow. */
export function lostIncrements(operations: readonly Operation[]): Violation[] {
  const ranges = new Ranges();
  for (const change of operations) {
    const { key = "", input, outcome } = change;
    if (!isRead(change) && outcome !== "fail") ranges.add(key, input as number, outcome === "ok");
  }
  return finalReads(operations, isRead).flatMap(({ index, key = "", value }): Violation[] => {
    const { min, max } = ranges.of(key);
    const found = value as number;
    if (found >= min && found <= max) return [];
    const params = { key, value: found, least: min, most: max };
    return [{ kind: "lost-write", operations: [index], message: { id: "finding-lost-increment", params } }];
  });
}

/**
 * Finds accounts with a balance that the acknowledged changes do not allow. A transfer that is lost as a whole does not
 * change the total, so it shows only in its two accounts.
 */
export function lostTransfers(operations: readonly Operation[]): Violation[] {
  const ranges = new Ranges();
  for (const change of operations) {
    if (isRead(change) || change.outcome === "fail") continue;
    const { keys, from, to, amount } = change.input as Readonly<Record<string, HistoryValue>>;
    const isCertain = change.outcome === "ok";
    if (change.f === "deposit") {
      for (const account of new Set(keys as readonly string[])) ranges.add(account, amount as number, isCertain);
    } else {
      ranges.add(from as string, -(amount as number), isCertain);
      ranges.add(to as string, amount as number, isCertain);
    }
  }
  return finalReads(operations, isRead).flatMap(({ index, process, value }) =>
    Object.entries(value as Readonly<Record<string, number>>).flatMap(([account, balance]): Violation[] => {
      const { min, max } = ranges.of(account);
      if (balance >= min && balance <= max) return [];
      const params = { process, account, balance, least: min, most: max };
      return [{ kind: "lost-transfer", operations: [index], message: { id: "finding-lost-transfer", params } }];
    }),
  );
}

type Step = readonly [f: "r" | "append", key: string, value: HistoryValue];

/** Finds lists that lack an element whose transaction was acknowledged. */
export function lostAppends(operations: readonly Operation[]): Violation[] {
  const stepsOf = ({ value }: Operation): readonly Step[] => value as readonly Step[];
  const reads = finalReads(operations, (operation) => stepsOf(operation).every(([f]) => f === "r"));
  const found = new Map(
    reads.flatMap((read) =>
      stepsOf(read).map(([, key, value]) => [key, { read, elements: value as readonly HistoryValue[] | null }]),
    ),
  );
  return operations.flatMap((change) => {
    if (change.outcome !== "ok") return [];
    return stepsOf(change).flatMap(([f, key, element]): Violation[] => {
      const last = found.get(key);
      if (f === "r" || last === undefined || last.elements?.includes(element) === true) return [];
      const message = { id: "finding-lost-append", params: { key, value: describeValue(element) } };
      return [{ kind: "lost-element", operations: [last.read.index, change.index], message }];
    });
  });
}

function finalReads(operations: readonly Operation[], isRead: (operation: Operation) => boolean): Operation[] {
  const ended = operations.reduce(
    (latest, operation) =>
      operation.outcome === "ok" && !isRead(operation) ? Math.max(latest, operation.end) : latest,
    -1,
  );
  return operations.filter((each) => each.outcome === "ok" && isRead(each) && each.start > ended);
}
