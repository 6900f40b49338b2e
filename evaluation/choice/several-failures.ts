/** Counts copies and machines to tell what several failures at the same time do to a design. No run simulates them. */

import { countTolerated } from "../../topologies/definition/fault-model.ts";
import { countQuorum } from "../../topologies/definition/protocol.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { copiesOf, replicasOf, protocolOn, storageOf } from "../deployment.ts";
import type { System } from "../system.ts";

export type Harm = "no-copy-left" | "too-many-disks" | "too-few-left";

/**
 * Returns why a design misses the system's RPO or RTO if this many machines fail with their disks; undefined if it does
 * not. It also returns undefined for a single failure, because the runs judge that.
 */
export function harmOfFailures(topology: Topology, system: System, failures: number): Harm | undefined {
  if (failures === 1) return undefined;
  const copies = copiesOf(topology, system);
  if (storageOf(topology, system).keeper !== "service" && failures >= copies) return "no-copy-left";
  if (failures > countTolerated(topology.faultModel, "wipe", copies)) return "too-many-disks";
  const isRepairedInTime = system.repair.machine <= system.needs.writesBackWithin;
  const left = replicasOf(topology, system) + 1 - failures;
  return isRepairedInTime || left >= machinesToWrite(topology, system) ? undefined : "too-few-left";
}

/** Returns how many of the machines that serve a key must work for a write to succeed. */
function machinesToWrite(topology: Topology, system: System): number {
  const { writeQuorum, failover } = protocolOn(topology, system);
  const nodes = replicasOf(topology, system) + 1;
  return Math.max(countQuorum(writeQuorum, nodes), failover === "majority" ? countQuorum("majority", nodes) : 1);
}
