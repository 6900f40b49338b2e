/** Decides whether runs without harm have met the hazard of their column, and whether the design served meanwhile. */

import type { MetricSummary } from "../runs/metrics/metrics-tally.ts";
import type { Hazard } from "../scenarios/hazards/all.ts";
import type { HazardEntry } from "./hazard-table.ts";

/** The metrics on which a cell depends. */
export const CELL_METRICS: ReadonlySet<string> = new Set([
  "machines",
  "reading-nodes",
  "files-replaced",
  "primary-losses",
  "failovers-missed",
]);

/** What a cell needs of a metric, and what the recorded runs keep of it. */
export type CellMetric = Pick<MetricSummary, "name" | "p50" | "shown">;

/** What a cell says in place of its tick. */
type Shortfall = "no-replica" | "no-reads" | "offline" | "untested";

/**
 * Returns undefined if the evidence is complete. A metric that was not recorded proves nothing either way.
 *
 * @param isSafe false if the runs had stale reads, which only a replica can have answered
 */
export function findShortfall(entry: HazardEntry, hazard: Hazard, isSafe: boolean): Shortfall | undefined {
  const metric = (name: string): CellMetric | undefined => entry.metrics?.find((each) => each.name === name);
  if (hazard.reads === "primary") return isSafe ? findShortfallOfLoss(entry, metric) : undefined;
  // A tick would make a single node look better than the designs whose replicas lag.
  if (metric("machines")?.p50 === 1) return "no-replica";
  // A single run may have two answering nodes only because the primary has changed.
  if (isSafe && (metric("reading-nodes")?.p50 ?? Infinity) < 2) return "no-reads";
  return hazard.fileChange !== undefined && metric("files-replaced")?.shown === 0 ? "untested" : undefined;
}

function findShortfallOfLoss(
  { counts, lastWrites }: HazardEntry,
  metric: (name: string) => CellMetric | undefined,
): Shortfall | undefined {
  // Only runs whose last fault hit record their last writes. Without them, every fault must have hit.
  const wasInjected = lastWrites !== undefined || counts.faults?.every(({ planned, fired }) => fired === planned);
  if (wasInjected !== true || (metric("primary-losses")?.shown ?? counts.seeds) < counts.seeds) return "untested";
  return lastWrites?.resumed === "no" || (metric("failovers-missed")?.shown ?? 0) > 0 ? "offline" : undefined;
}
