import { clientsOf, disksOf, lanesOf } from "../../runs/plans/machine-names.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** The machines of a run, in display order. */
export interface Machines {
  readonly nodes: readonly string[];
  readonly disks: readonly string[];
  readonly clients: readonly string[];
}

export function machinesOf(topology: Topology, plan: Plan): Machines {
  const disks = disksOf(topology, plan);
  const nodes = lanesOf(topology, plan).filter((name) => !disks.includes(name));
  return { nodes, disks, clients: clientsOf(plan) };
}
