/** Calculates the latency of a design for the clients at each site. */

import type { Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { storageOf } from "../../deployment.ts";
import { linkOf } from "../../hardware.ts";
import { estimateSites, type Arrangement, type SiteLatency } from "../../sites/formula.ts";
import { leaderSitesOf, sitesOf } from "../../sites/sites.ts";
import type { Latency, System } from "../../system.ts";
import type { Reader } from "../guarantees.ts";
import { arrangementOf, spreadsLeaders } from "./arrangement.ts";

export interface ClientLatency {
  readonly site: string;
  /** Its share of the clients. */
  readonly share: number;
  readonly write: Latency;
  readonly read: Latency;
}

/** Returns the latencies at the sites that have clients. */
export function estimateLatencies(topology: Topology, system: System, reader: Reader): ClientLatency[] {
  const ofFirst = estimateWithLeader(topology, system, reader);
  if (!spreadsLeaders(topology, system)) return ofFirst;
  // The clients stay where they are, and each of them uses shards whose leaders are at every site.
  const sites = sitesOf(system);
  const all = leaderSitesOf(system).flatMap((site) =>
    estimateWithLeader(topology, { ...system, sites, leader: [site] }, reader),
  );
  return ofFirst.map(({ site, share }) => {
    const ofSite = all.filter((each) => each.site === site);
    const mixed = (operation: "write" | "read"): Latency => {
      const medians = ofSite.map((each) => each[operation].p50).sort((a, b) => a - b);
      return { ...slowestOf(ofSite, operation), p50: medians[Math.floor(medians.length / 2)] ?? 0 };
    };
    return { site, share, write: mixed("write"), read: mixed("read") };
  });
}

function estimateWithLeader(topology: Topology, system: System, reader: Reader): ClientLatency[] {
  const { disk, sync } = storageOf(topology, system);
  const arrangement = arrangementOf(topology, system, reader);
  const [{ load }, { reads }] = [system, arrangement];
  const estimateWith = (reads: Arrangement["reads"]): readonly SiteLatency[] =>
    estimateSites({ ...system, disk }, { ...arrangement, reads }).service?.sites ?? [];
  const [atLeader, answered] = [estimateWith("leader"), estimateWith(reads)];
  const slowFetch = load.cached < 0.5 ? disk.read.p99 - disk.read.p50 : load.cached < 0.99 ? disk.read.p99 : 0;
  return atLeader.flatMap(({ site, share, write, read: plain }, at) => {
    const read = answered[at]?.read ?? plain;
    // At worst, a read waits for the whole round of heartbeats that is on its way, and then for its own.
    const slowRead = reads === "majority" ? Math.max(read, 2 * write - plain) : read;
    const latency = {
      write: { p50: write, p99: write + sync.p99 - sync.p50 + delayOf(write) },
      read: { p50: read, p99: slowRead + slowFetch + delayOf(read) },
    };
    return share === 0 ? [] : [{ site, share, ...latency }];
  });
}

/** Returns by how much the network delays one of a hundred exchanges of this length. */
function delayOf(roundTrip: Duration): Duration {
  const { jitter = 0, spike = 0 } = linkOf(roundTrip);
  return 4 * jitter + spike;
}

/** Returns the latency at the slowest site. */
export function slowestOf(clients: readonly ClientLatency[], operation: "write" | "read"): Latency {
  const max = (quantile: keyof Latency): Duration => Math.max(...clients.map((each) => each[operation][quantile]));
  return { p50: max("p50"), p99: max("p99") };
}
