/** Translates a design into the terms of the formula, by the protocol that it states. */

import { SECOND, type Duration } from "../../../host/time.ts";
import { memberUseOf } from "../../../topologies/definition/members.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { clusterOf, copiesOf, isSharded, nodesOf, protocolOn, storageOf } from "../../deployment.ts";
import type { Arrangement } from "../../sites/formula.ts";
import type { Member } from "../../sites/sites.ts";
import type { System } from "../../system.ts";
import type { Reader } from "../guarantees.ts";

const READERS = { leader: "leader", lease: "leader", majority: "majority", any: "nearest" } as const;

/** Whether a design needs a full copy of the data on a machine that the system offers only as a witness. */
export function copiesWitnesses(topology: Topology, { sites = [] }: System): boolean {
  return sites.some(({ witnesses }) => witnesses > 0) && memberUseOf(topology).witnesses === "copy";
}

/** Returns how a design uses the machines. Of a sharded cluster, it describes the group of one shard. */
export function arrangementOf(topology: Topology, system: System, reader: Reader = "primary"): Arrangement {
  const [nodes, storage, copies] = [nodesOf(topology, system), storageOf(topology, system), copiesOf(topology, system)];
  const { writeQuorum, reads, replicaReads } = protocolOn(topology, system);
  const isMember = ({ role }: Member, place: number): boolean => place < copies || role === "witness";
  // A replica that must ask the leader saves its clients no time.
  const atReplica = replicaReads === "local" ? "nearest" : "majority";
  return {
    members: storage.keeper === "nodes" ? nodes.filter(isMember) : nodes,
    writeQuorum,
    spansSites: clusterOf(topology, system).settings?.["sites"] !== undefined,
    reads: reader === "replica" ? atReplica : READERS[reads],
    sync: inBatches(storage.sync.p50 + storage.roundTrip, system) + storage.fence,
  };
}

/** Writes are stored in batches, so a write may also wait for the rest of the batch before it: on average, for half. */
function inBatches(time: Duration, { load }: System): Duration {
  const busy = Math.min(1, (load.rate * (1 - load.reads) * time) / SECOND);
  return Math.round(time * (1 + busy / 2));
}

/** Whether the leaders of a sharded cluster are at all sites, because the system prefers none. */
export function spreadsLeaders(topology: Topology, system: System): boolean {
  const { settings = {} } = clusterOf(topology, system);
  return system.sites !== undefined && isSharded(topology) && settings["leaders"] === undefined;
}
