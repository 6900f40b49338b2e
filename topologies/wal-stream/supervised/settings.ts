import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { ModeSettings } from "../../raft/group/settings.ts";
import { resolveSettings } from "../../definition/settings.ts";
import type { ClusterConfig } from "../../definition/topology.ts";

/** The default settings, in nanoseconds. They are Patroni's `ttl`, `loop_wait` and `retry_timeout`. */
const DEFAULTS = {
  /** How long the lease remains valid without a renewal. */
  leaseTerm: 30 * SECOND,
  /** The time between two renewals of the lease. */
  leaseInterval: 10 * SECOND,
  /** How long a node tries to reach the lease store. */
  leasePatience: 10 * SECOND,
};

export type SupervisorSettings = Readonly<typeof DEFAULTS>;

/** @throws SettingError */
export function supervisorSettingsOf(config: ClusterConfig): SupervisorSettings {
  return resolveSettings(config, DEFAULTS);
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
