/** Separates what a hazard does to the data from what replicas that lag do to it anyway. */

import { mayHideHarm, type JudgedHarm } from "../runs/judge/data-outcome.ts";
import { propertiesOf } from "../runs/judge/finding-table.ts";
import { total } from "../runs/results/tested.ts";
import type { HazardEntry } from "./hazard-table.ts";

function isStale({ harm }: JudgedHarm): boolean {
  return harm === "stale-reads";
}

/**
 * Returns what happened to the data of an entry, apart from its stale reads. If nothing else happened, the state is
 * "allowed" and there are no harms. No other harm is ever left out, because a user's design may compact its files in
 * the runs of lag too, and the hazard would then seem harmless.
 *
 * @param lag the runs of the same mode in which replicas only lag
 * @returns undefined if the entry has no stale reads, or if lag does not explain them all
 */
export function withoutLag({ data, counts }: HazardEntry, lag: HazardEntry): HazardEntry["data"] {
  const stale = data?.harms.filter(isStale) ?? [];
  const lagging = lag.data?.harms.filter(isStale) ?? [];
  // Stale reads that break a promise are only explained by others that do.
  const isExplained = stale.every(({ allowed }) => lagging.some((other) => allowed || !other.allowed));
  if (data === undefined || stale.length === 0 || !isExplained) return undefined;
  const harms = data.harms.filter((harm) => !isStale(harm));
  if (harms.some(({ allowed }) => !allowed)) return { ...data, harms };
  const otherFinding = counts.findings?.find(({ kind }) => propertiesOf(kind).harms?.includes("stale-reads") !== true);
  if (data.state === "broken" && (otherFinding !== undefined || stale.every(({ allowed }) => allowed))) {
    // Something other than a stale read has broken a promise.
    const { seeds: runs, smallestSeed } = otherFinding ?? { ...data, seeds: data.runs };
    return { state: "broken", runs, smallestSeed, harms };
  }
  if (harms.length > 0) return { ...data, state: "allowed", harms };
  const unknown = data.states?.find(({ reason }) => reason !== undefined && mayHideHarm(reason));
  if (unknown !== undefined || data.state === "untested") return { ...data, ...unknown, harms };
  const untested = data.states?.filter(({ state }) => state === "untested") ?? [];
  return { ...data, state: "allowed", runs: counts.seeds - total(untested, ({ runs }) => runs), harms };
}
