import { Tally, type Counts } from "../runs/results/tally.ts";
import type { SuiteReportEntry } from "./suite-report.ts";

/** Adds up the runs of several entries. */
export function sumCounts(entries: readonly Pick<SuiteReportEntry, "topology" | "counts">[]): Counts {
  const tally = new Tally();
  for (const entry of entries) tally.merge(entry.counts);
  const { counts } = tally;
  if (counts.tested === undefined || new Set(entries.map(({ topology }) => topology)).size === 1) return counts;
  // Only some designs record where they wrote, so that says nothing about the others.
  const { writtenAt: _, ...tested } = counts.tested;
  return { ...counts, tested };
}
