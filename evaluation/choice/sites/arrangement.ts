/** Translates a design into the terms of the formula, by its promises and its fault model. */

import { SECOND, type Duration } from "../../../host/time.ts";
import { memberUseOf } from "../../../topologies/member-use.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { usesObjectStore } from "../../../topologies/definition/uses-object-store.ts";
import { clusterOf, copiesOf, isSharded, nodesOf, placementOf, readsAtAnyNode } from "../../deployment.ts";
import type { Arrangement } from "../../sites/formula.ts";
import type { System } from "../../system.ts";
import { durabilityOf, effortStepOf, type Reader } from "../guarantees.ts";

/** Where the data is safe: on the disks of the members, or in one place that all of them use. */
export type Storage = "own-disks" | "shared-disk" | "object-store";

export function storageOf(topology: Topology, system: System): Storage {
  if (usesObjectStore(topology)) return "object-store";
  const isShared = placementOf(topology, system).sharedDisk !== undefined && copiesOf(topology, system) === 1;
  return isShared ? "shared-disk" : "own-disks";
}

/** Whether a design needs a full copy of the data on a machine that the system offers only as a witness. */
export function copiesWitnesses(topology: Topology, { sites = [] }: System): boolean {
  return sites.some(({ witnesses }) => witnesses > 0) && memberUseOf(topology).witnesses === "copy";
}

/** Returns how a design uses the machines. Of a sharded cluster, it describes the group of one shard. */
export function arrangementOf(topology: Topology, system: System, reader: Reader = "primary"): Arrangement {
  const [nodes, storage] = [nodesOf(topology, system), storageOf(topology, system)];
  const reads = reader === "replica" || readsAtAnyNode(topology) ? "nearest" : readsOf(topology, system);
  if (storage !== "own-disks")
    return { members: nodes, waitsFor: "none", reads, sync: sharedSyncOf(topology, system, storage) };
  const copies = copiesOf(topology, system);
  const members = nodes.filter(({ role }, place) => place < copies || role === "witness");
  return { members, waitsFor: waitsForOf(topology, copies), reads, sync: inBatches(system.disk.sync.p50, system) };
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

/** A write that survives the loss of n disks must be on at least n + 1 disks. */
function waitsForOf(topology: Topology, copies: number): Arrangement["waitsFor"] {
  if (durabilityOf(topology, ["disk"]) !== "keeps-writes") return "none";
  const wiped = topology.faultModel.within.get("wipe") ?? 0;
  const isFull = topology.promises.some((each) => each.property === "durable" && each.sync === "full");
  if (wiped === "any" || isFull) return "all";
  // A pair that a person fails over is a primary and its replica, and no group that votes.
  if (copies === 2 && topology.onCall !== undefined) return "one";
  return wiped === "minority" || (wiped > 1 && 2 * (wiped + 1) > copies) ? "majority" : "one";
}

/** A leader that others may replace, and that does not rely on a clock, must ask them before it answers a read. */
function readsOf(topology: Topology, system: System): Arrangement["reads"] {
  const isSure = topology.promises.some((each) => each.property === "linearizable" && each.between === undefined);
  return isSure && electsLeader(topology, system) && topology.faultModel.within.has("suspend") ? "majority" : "leader";
}

/** Whether a majority of the members chooses the leader. An object store does that without one. */
export function electsLeader(topology: Topology, system: System): boolean {
  return !usesObjectStore(topology) && ["automatic", "shards"].includes(effortStepOf(topology, system));
}

function sharedSyncOf(topology: Topology, system: System, storage: Storage): Duration {
  const { sharedDisk, objectStore, roundTrip, disk } = system;
  // The primary also reads from the shared disk whether it is still the primary.
  if (storage === "shared-disk") return inBatches(sharedDisk.sync.p50, system) + sharedDisk.read.p50;
  const awaitsUpload = durabilityOf(topology, ["disk"]) === "keeps-writes";
  return inBatches(awaitsUpload ? objectStore.write.p50 + roundTrip["node-node"] : disk.sync.p50, system);
}
