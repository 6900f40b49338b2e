import { MINUTE, type Duration } from "../../host/time.ts";
import { duration, internal } from "./declare.ts";
import { resolveSettings } from "./settings.ts";
import type { ClusterConfig } from "./topology.ts";

/** The settings of the code that the built-in designs share. */
export const CLUSTER_SETTINGS = {
  // The default is 0, because the fixed timeouts suffice up to about 75 ms.
  roundTrip: duration(0, "the longest round trip between two machines; fixed timeouts grow with it", {
    min: 0,
    max: MINUTE,
  }),
  /** Whether a node keeps a hash of its data for the checks. Measurements save that work. */
  digest: internal(true),
};

/**
 * Returns a timeout that is long enough for the cluster's network.
 *
 * @param roundTrips how many round trips must fit into the timeout
 * @throws SettingError
 */
export function timeoutFor(config: ClusterConfig, usual: Duration, roundTrips: number): Duration {
  return Math.max(usual, roundTrips * resolveSettings(config, CLUSTER_SETTINGS).roundTrip);
}
