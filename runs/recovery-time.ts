/** How long a design may take to recover after the healing. */
import { SECOND, type Duration } from "../host/time.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { Plan } from "./plans/plan.ts";

/** How long the verifier tries to make a change when the mode promises no bound. */
export const DEFAULT_PROGRESS: Duration = 30 * SECOND;
/** How often the end of a run may wait for that time: for a change, for the nodes, and for the final reads of some keys. */
const WAITS = 10;

/** Returns the time within which changes must succeed again after the healing. */
export function progressBound({ promises = [] }: Partial<Pick<Topology, "promises">>): Duration {
  const bounds = promises.flatMap((promise) => (promise.property === "progress" ? [promise.within] : []));
  return bounds.length === 0 ? DEFAULT_PROGRESS : Math.min(...bounds);
}

/** Returns the time within which a mode promises that its nodes hold the same data; undefined if it promises none. */
export function convergenceBound({ promises }: Topology): Duration | undefined {
  return promises.find((promise) => promise.property === "converges")?.within;
}

/**
 * Returns the time at which a run is aborted. Scenarios fit every design, so their limits allow for the default time of
 * recovery. A design that states a longer one would never get a verdict within those.
 */
export function limitOf(topology: Topology, { limit, healing }: Plan): Duration {
  // A limit that does not allow for the healing is meant to cut the run short.
  if (healing === undefined || limit <= healing.after) return limit;
  const stated = Math.max(progressBound(topology), convergenceBound(topology) ?? 0);
  return limit + WAITS * Math.max(0, stated - DEFAULT_PROGRESS);
}
