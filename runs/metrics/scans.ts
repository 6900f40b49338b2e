import { classifyScans } from "../judge/consistency/registers.ts";
import type { MetricGroup } from "./metric.ts";

/** Compares answered scans with the order of writes: one value for each run. */
export const scans: MetricGroup = {
  metrics: [
    { name: "scans", unit: "count", better: undefined },
    // Consistent, but of a past state: a write acknowledged before is missing, and so is all that followed it.
    { name: "stale-scans", unit: "count", better: "lower" },
    // Partial: some registers are missing that every matching state has. Mixed: put together from several states.
    { name: "partial-scans", unit: "count", better: "lower" },
    { name: "mixed-scans", unit: "count", better: "lower" },
  ],
  measure({ registers, all }, add) {
    const classified = classifyScans(registers, all);
    if (classified.length === 0) return;
    const count = (kind: (typeof classified)[number]["kind"]): number =>
      classified.filter((each) => each.kind === kind).length;
    add("scans", classified.length);
    add("stale-scans", count("stale-prefix"));
    add("partial-scans", count("partial"));
    add("mixed-scans", count("mixed"));
  },
};
