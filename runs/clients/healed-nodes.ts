/** Decides what the verifier may demand of the nodes of a healed cluster, and conclude from their answers. */
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Cluster } from "../cluster.ts";
import { excuseOf, excusesStall, hasFailedDiskCalls } from "../faults/excuse.ts";
import type { FaultReport } from "../faults/fault-report.ts";
import { definitionOf } from "../faults/fault-table.ts";

/**
 * Names the nodes that must serve again. A node that has crashed has a finding of its own. One whose data a fault has
 * damaged or erased may rightly stay out until an operator replaces it.
 */
export function listAwaited(
  { topology, machines }: Cluster,
  core: readonly string[],
  faults: readonly FaultReport[],
): string[] {
  if (excusesStall(excuseOf(faults, topology.faultModel))) return [];
  const damaged = faults.flatMap(({ planned, injection, fate }) =>
    fate === "fired" && definitionOf(planned.fault.kind).damage !== undefined ? (injection?.hosts ?? []) : [],
  );
  return core.filter((node) => machines.get(node)?.running === true && !damaged.includes(node));
}

/** The nodes that act as the primary. */
export interface Leaders {
  /** The one with the highest epoch. */
  readonly newest: string;
  /** Its place among the nodes that clients ask. */
  readonly place: number;
  /** Those with a lower epoch, or none. */
  readonly deposed: readonly string[];
}

/** Returns undefined unless a node that clients ask leads in a known epoch. */
export function findLeaders(cluster: Cluster): Leaders | undefined {
  const leaders = [...cluster.inspect()].flatMap(([node, { role, fields }]) => {
    const epoch = typeof fields["epoch"] === "number" ? fields["epoch"] : -Infinity;
    return role === "primary" || role === "leader" ? { node, epoch } : [];
  });
  const highest = Math.max(...leaders.map(({ epoch }) => epoch));
  const newest = leaders.find(({ epoch }) => epoch === highest && epoch > -Infinity)?.node;
  const asked = realProgramOf(cluster.topology)?.clientNodes ?? [...cluster.machines.keys()];
  if (newest === undefined || !asked.includes(newest)) return undefined;
  return {
    newest,
    place: asked.indexOf(newest),
    deposed: leaders.filter(({ epoch }) => epoch < highest).map(({ node }) => node),
  };
}

/** See `VerifierSurroundings.speaksForCluster`. If the cluster has only one disk, no node has another copy. */
export function speaksForCluster(cluster: Cluster, node: string): boolean {
  const { role } = cluster.inspect().get(node) ?? {};
  return cluster.disks.size <= 1 || role === "primary" || role === "leader";
}

/**
 * A cluster that promises no progress may wait for a node outside the core, or block after a failover. A single node has
 * no such reason, and disk errors must not make any store unreadable once all its nodes are healed.
 */
export function mustBeReadable(
  { topology, machines }: Cluster,
  core: readonly string[],
  faults: readonly FaultReport[],
): boolean {
  if (!promisesDataWithoutProgress(topology)) return false;
  if (machines.size === 1) return true;
  return faults.some(hasFailedDiskCalls) && [...machines.keys()].every((node) => core.includes(node));
}

function promisesDataWithoutProgress({ promises }: Topology): boolean {
  const properties = new Set(promises.map(({ property }) => property));
  return (properties.has("durable") || properties.has("loss-bounded")) && !properties.has("progress");
}
