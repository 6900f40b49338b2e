import { partitionPoint } from "../host/partition-point.ts";
import type { Operation } from "./history.ts";
import { isAnswer, isChange, lastCompletions, readsNewest, registersOf, seenOf } from "./registers.ts";

/** A read that returned a value although a newer one had been acknowledged before the read began. */
export interface StaleRead {
  readonly read: Operation;
  /** The first acknowledged change that had replaced the value. */
  readonly overwrittenBy: Operation;
  /** The time from that acknowledgement to the start of the read, in nanoseconds. */
  readonly age: number;
  /** The number of acknowledged changes that certainly replaced the value before the read began; at least 1. */
  readonly versions: number;
}

/**
 * Finds reads that returned a value more than `bound` nanoseconds after it was replaced; a bound of 0 finds every stale
 * read. Each value may be written to its key only once. Concurrent operations may be ordered either way, so every read
 * found is certainly stale. Writes to one key that did not overlap are ordered by time. Operations other than those on
 * registers are ignored.
 *
 * The time is O(n log n).
 */
export function staleReads(operations: readonly Operation[], bound: number): StaleRead[] {
  const found: StaleRead[] = [];
  for (const same of registersOf(operations).values()) {
    if (readsNewest(same)) continue;
    const changes = same.filter(isChange);
    const lastOrigin = lastCompletions(changes);
    const acknowledged = new Acknowledged(changes.filter((change) => change.outcome === "ok"));
    const stale: Omit<StaleRead, "versions">[] = [];
    for (const read of same) {
      if (!isAnswer(read)) continue;
      // A value without a known write is either the initial value, or wrong data, which foreignValues() reports.
      const overwrittenBy = acknowledged.firstAfter(lastOrigin.get(seenOf(read)) ?? -Infinity);
      if (overwrittenBy === undefined || overwrittenBy.completed + bound >= read.invoked) continue;
      stale.push({ read, overwrittenBy, age: read.invoked - overwrittenBy.completed });
    }
    const versions = acknowledged.countBetween(
      stale.map(({ read }) => ({ after: lastOrigin.get(seenOf(read)) ?? -Infinity, before: read.invoked })),
    );
    stale.forEach((one, at) => found.push({ ...one, versions: versions[at] ?? 1 }));
  }
  return found.sort((a, b) => a.read.index - b.read.index);
}

/** The acknowledged changes of one register, indexed by time. */
class Acknowledged {
  /** Sorted by invocation. */
  private readonly changes: readonly Operation[];
  /** For each index: the change that completed first among this one and those invoked later. */
  private readonly earliest: readonly Operation[];

  constructor(changes: readonly Operation[]) {
    this.changes = [...changes].sort((a, b) => a.invoked - b.invoked || a.index - b.index);
    const earliest: Operation[] = [...this.changes];
    for (let at = earliest.length - 2; at >= 0; at--) {
      const [here, next] = [earliest[at] as Operation, earliest[at + 1] as Operation];
      if (next.completed < here.completed || (next.completed === here.completed && next.index < here.index)) {
        earliest[at] = next;
      }
    }
    this.earliest = earliest;
  }

  /** Returns the change that completed first among those invoked after a time. */
  firstAfter(time: number): Operation | undefined {
    return this.earliest[this.countUpTo(time)];
  }

  /** Counts, for each span, the changes invoked after its start and completed before its end. */
  countBetween(spans: readonly { readonly after: number; readonly before: number }[]): number[] {
    const { length } = this.changes;
    // A Fenwick tree over the order of invocation, filled in order of completion, counts the changes from an index on.
    const tree = new Int32Array(length + 1);
    const completions = this.changes
      .map(({ completed }, place) => ({ completed, place }))
      .sort((a, b) => a.completed - b.completed);
    const byEnd = spans.map((_, at) => at).sort((a, b) => (spans[a]?.before ?? 0) - (spans[b]?.before ?? 0));
    const counts = spans.map(() => 0);
    let filled = 0;
    for (const at of byEnd) {
      const { after, before } = spans[at] as { after: number; before: number };
      for (; filled < length && (completions[filled]?.completed ?? Infinity) < before; filled++) {
        for (let i = (completions[filled]?.place ?? 0) + 1; i <= length; i += i & -i) tree[i] = (tree[i] ?? 0) + 1;
      }
      let count = filled;
      for (let i = this.countUpTo(after); i > 0; i -= i & -i) count -= tree[i] ?? 0;
      counts[at] = count;
    }
    return counts;
  }

  /** Counts the changes invoked at or before a time. */
  private countUpTo(time: number): number {
    return partitionPoint(this.changes, ({ invoked }) => invoked <= time);
  }
}
