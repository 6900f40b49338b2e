import { withUnreadableAsMissing } from "../judge/harms.ts";
import {
  findDirtyReads,
  findLostElements,
  findLostWrites,
  hasUnprovenLoss,
} from "../judge/durability/healed-cluster.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { MetricGroup } from "./metric.ts";

/**
 * Counts what was acknowledged and is missing at the end of runs with a healing: the recovery point objective, in
 * writes.
 */
export const durability: MetricGroup = {
  metrics: [
    // A replaced write counts if its replacement is lost too. Only registers and sets are counted.
    { name: "lost-writes", unit: "count", better: "lower" },
    // The time between the acknowledgements of the oldest and the newest lost write: of runs that lost any.
    { name: "lost-span", unit: "ns", better: "lower" },
    // How long before the first fault the oldest lost write was acknowledged: of runs that lost any.
    { name: "lost-time", unit: "ns", better: "lower" },
    // Lost values that the database held before the run: if there are any, a whole copy of the data is gone.
    { name: "lost-old-values", unit: "count", better: "lower" },
    // Lost changes of registers by the acknowledgement that they asked for: of runs that lost any.
    { name: "lost-writes/", unit: "count", better: "lower" },
    // Reads of a value that was not acknowledged yet, and is missing at the end.
    { name: "dirty-reads", unit: "count", better: "lower" },
  ],
  measure({ all: recorded, injections: [injection], healedAt, hasReadRemains, load }, add) {
    if (healedAt === undefined) return;
    // The figures of a load report a database that cannot be read as an outcome of its own, so they need no count.
    const all = load === undefined ? withUnreadableAsMissing(recorded, hasReadRemains) : recorded;
    // If the final reads have failed or prove nothing, a comparison must not count that as "nothing was lost".
    const isFinalRead = ({ by, readOnly, outcome }: RecordedOperation): boolean =>
      by === "verifier" && readOnly && outcome === "ok";
    if (!all.some(isFinalRead) || hasUnprovenLoss(all, healedAt)) return;
    const lost = findLostWrites(all, healedAt);
    add("lost-writes", lost.length + findLostElements(all).length);
    // Use `reduce`, because a load may lose more writes than `Math.min(...)` accepts as arguments.
    const oldest = lost.reduce((min, { completed }) => Math.min(min, completed), Infinity);
    const newest = lost.reduce((max, { completed }) => Math.max(max, completed), -Infinity);
    if (lost.length > 0) add("lost-span", newest - oldest);
    if (injection !== undefined && lost.length > 0) add("lost-time", Math.max(0, injection.from - oldest));
    const old = lost.filter(({ index }) => all[index]?.by === "preparation").length;
    if (old > 0) add("lost-old-values", old);
    const levels = new Map<string, number>();
    for (const { index } of lost) {
      const level = all[index]?.sync;
      if (level !== undefined) levels.set(level, (levels.get(level) ?? 0) + 1);
    }
    for (const [level, count] of levels) add(`lost-writes/${level}`, count);
    add("dirty-reads", findDirtyReads(all, healedAt).length);
  },
};
