import { refuseAbove } from "../support/bound.ts";
import { describeValue } from "../support/describe-value.ts";
import { explainHuge } from "../support/huge-integers.ts";
import { byKey, entryOfValue, HistoryError, type Operation } from "../history.ts";
import { msg } from "../../host/text/translatable.ts";
import { ViolationLog, type CountedResult } from "../support/violation-log.ts";

/** A range of integers, including both ends. */
type Range = readonly [min: number, max: number];

/** Each add with an unknown outcome may double the possible sums. */
const MAX_RANGES = 1_000_000;

/**
 * Checks Maelstrom's workloads `g-counter` and `pn-counter`. Reads may be stale, so only those marked as final are
 * judged: each must return the sum of all acknowledged adds and any of those with an unknown outcome.
 *
 * Kind of violation: "wrong-final-count". The verdict is "unknown" if a counter has no final read.
 *
 * @throws HistoryError if a value is no whole number, or an add to a counter that only grows is negative
 * @throws BoundError if there are too many possible sums
 */
export function checkEventualCounter(operations: readonly Operation[], { grows }: { grows: boolean }): CountedResult {
  const log = new ViolationLog();
  let unread = false;
  for (const same of byKey(operations).values()) {
    const adds = same.filter(({ f, outcome }) => f === "add" && outcome !== "fail");
    const negative = grows ? adds.find((add) => numberIn(add) < 0) : undefined;
    if (negative !== undefined) {
      throw new HistoryError(negative.start, msg`a g-counter only grows: use --model pn-counter for negative adds`);
    }
    const reads = same.filter(({ f, outcome, final }) => f === "read" && outcome === "ok" && final === true);
    unread ||= reads.length === 0;
    const sum = adds.reduce((total, add) => total + (add.outcome === "ok" ? numberIn(add) : 0), 0);
    const open = adds.filter(({ outcome }) => outcome === "info").map(numberIn);
    // Small amounts first, since their sums soon merge into one range.
    const possible = open.sort((a, b) => Math.abs(a) - Math.abs(b)).reduce(withOptional, [[sum, sum]]);
    for (const read of reads) {
      const found = numberIn(read);
      if (possible.some(([min, max]) => found >= min && found <= max)) continue;
      const params = { process: read.process, time: read.invoked, found, sum, open: open.length };
      const id = open.length === 0 ? "anomaly-wrong-final-count" : "anomaly-wrong-final-count-open";
      log.add("wrong-final-count", () => ({ operations: [read.index], message: { id, params } }));
    }
  }
  return log.result(unread ? { id: "unknown-no-final-read", params: {} } : undefined);
}

function numberIn(operation: Operation): number {
  const { f, value } = operation;
  if (typeof value === "number" && Number.isSafeInteger(value)) return value;
  const reason = explainHuge(value) ?? msg`${f} needs a whole number, but has ${describeValue(value)}`;
  throw new HistoryError(entryOfValue(operation), reason);
}

/** Returns the sums with and without one more amount, as sorted ranges that do not touch. */
function withOptional(sums: readonly Range[], amount: number): readonly Range[] {
  const all = [...sums, ...sums.map(([min, max]): Range => [min + amount, max + amount])].sort(([a], [b]) => a - b);
  const merged: [min: number, max: number][] = [];
  for (const [min, max] of all) {
    const last = merged.at(-1);
    if (last !== undefined && min <= last[1] + 1) last[1] = Math.max(last[1], max);
    else merged.push([min, max]);
  }
  refuseAbove("possible sums", merged.length, MAX_RANGES);
  return merged;
}
