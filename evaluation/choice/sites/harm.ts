/** Turns the impact of a loss into an outage and lost writes. */

import { SECOND, type Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { lossBoundOf } from "../../deployment.ts";
import { leaderSitesOf, roundTripBetween, sitesOf } from "../../sites/sites.ts";
import type { System } from "../../system.ts";
import { failoverTimeoutOf } from "../../timeouts.ts";
import type { Impact } from "./losses.ts";

/** Returns how writes come back and when. The repair ends any outage that would last longer. */
export function estimateOutage(
  topology: Topology,
  system: System,
  { recovery, losesLeader }: Impact,
  { failover, repair }: { readonly failover: Duration; readonly repair: Duration },
): Pick<Impact, "recovery"> & { readonly outage: Duration } {
  if (recovery === "unaffected") return { recovery, outage: 0 };
  // A leader that stays only has to notice that its replica is gone.
  const automatic = losesLeader ? failover : timeoutOf(topology, system);
  const outage = recovery === "automatic" ? automatic : system.repair.person;
  return recovery !== "repair" && outage < repair ? { recovery, outage } : { recovery: "repair", outage: repair };
}

export function timeoutOf(topology: Topology, system: System): Duration {
  return failoverTimeoutOf(topology, system)?.value ?? system.timeouts.detection;
}

/** Returns the time span of the writes that are lost; Infinity for all data. */
export function estimateLostTime(topology: Topology, system: System, { loses, remaining }: Impact): Duration {
  if (loses !== "last-writes") return loses === "nothing" ? 0 : Infinity;
  const [leader = ""] = leaderSitesOf(system);
  const copies = remaining.filter(({ role }) => role !== "witness");
  const trip = Math.min(...copies.map(({ site }) => roundTripBetween(sitesOf(system), leader, site)));
  return lossBoundOf(topology) ?? Math.round(system.replication.lag + trip / 2);
}

export function countWritesIn(time: Duration, { load }: System): number {
  return time === Infinity ? time : Math.ceil((time * load.rate * (1 - load.reads)) / SECOND);
}
