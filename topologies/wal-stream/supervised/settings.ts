import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { ModeSettings } from "../../raft/group/settings.ts";
import { duration } from "../../definition/declare.ts";
import { resolveSettings, type SettingValues } from "../../definition/settings.ts";
import type { ClusterConfig } from "../../definition/topology.ts";

/** These are Patroni's `ttl`, `loop_wait` and `retry_timeout`, with its defaults. */
export const SUPERVISOR_SETTINGS = {
  leaseTerm: duration(30 * SECOND, "how long the primary may be silent before another node takes over", {
    min: 20 * MILLISECOND,
    above: { setting: "leaseInterval" },
    level: "operator",
  }),
  leaseInterval: duration(10 * SECOND, "the time between two renewals of the lease", {
    min: 10 * MILLISECOND,
    level: "operator",
  }),
  leasePatience: duration(10 * SECOND, "how long a node tries to reach the lease store", {
    follows: "leaseTerm",
    level: "operator",
  }),
};

export type SupervisorSettings = Readonly<SettingValues<typeof SUPERVISOR_SETTINGS>>;

/** @throws SettingError */
export function supervisorSettingsOf(config: ClusterConfig): SupervisorSettings {
  return resolveSettings(config, SUPERVISOR_SETTINGS);
}

/**
 * How many ticks of the lease store should fit into the time that a primary may serve without a renewal. That is enough
 * for the store to elect a leader after two or three split votes.
 */
const TICKS_PER_LEASE = 50;
/** With shorter ticks, an election would be given up before the votes of another region arrive. */
const SHORTEST_TICK = 20 * MILLISECOND;

/**
 * Returns the settings of the Raft group that stores the lease: etcd's defaults for heartbeats and elections. The group
 * holds a single small value, so it can use longer ticks than a group for data, and then costs almost nothing. A short
 * lease gets shorter ticks. Otherwise a single split vote would make a healthy primary step down.
 */
export function storeModeOf({ leaseTerm, leaseInterval }: SupervisorSettings): ModeSettings {
  const fitting = Math.floor((leaseTerm - leaseInterval) / TICKS_PER_LEASE);
  const tick = Math.min(100 * MILLISECOND, Math.max(SHORTEST_TICK, fitting));
  return { reads: "read-index", tick, electionTicks: 10, heartbeatTicks: 1 };
}
