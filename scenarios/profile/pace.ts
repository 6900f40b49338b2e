/** Derives the times that scenarios allow a design from those that its profile has measured. */

import { MILLISECOND, type Duration } from "../kit.ts";
import type { StorageProfile } from "../storage-faults/profile.ts";

const SHORTEST_TAKEOVER: Duration = 300 * MILLISECOND;
const MIN_MOMENT: Duration = 30 * MILLISECOND;
const MIN_TIMEOUT: Duration = 50 * MILLISECOND;

/** Returns the time that scenarios allow for a failover of the design. */
export function paceOfFailover({ takeover = 0 }: { readonly takeover: Duration | undefined }): Duration {
  return Math.max(takeover, SHORTEST_TAKEOVER);
}

/** Returns a time that is short against a failover, but long enough for a few operations or a restart. */
export function measureMoment({ writeTime, downtime }: StorageProfile): Duration {
  return Math.max(MIN_MOMENT, 8 * writeTime, downtime);
}

/**
 * Returns the time between two changes, the time until the nodes serve again after a crash, and how long clients wait.
 *
 * @param failover 0 if no node takes over from another
 */
export function paceOfWrites(
  { writeTime, restartTime }: StorageProfile,
  failover: Duration,
): Readonly<Record<"period" | "outage" | "patience", Duration>> {
  const period = Math.max(MILLISECOND, 3 * writeTime);
  // The crash of one node may cost a cluster more time than the crash of all, because the others must notice it first.
  const outage = Math.max(restartTime, failover);
  return { period, outage, patience: Math.max(MIN_TIMEOUT, 5 * period, Math.floor(outage / 4)) };
}
