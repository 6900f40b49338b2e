import type { Topology } from "../topologies/topology.ts";
import { msg } from "../checkers/translatable.ts";
import { PlanError } from "./cluster.ts";
import { LOAD_CLIENTS } from "./load/load.ts";
import { clientsByMachine, type Plan } from "./plan.ts";

/** The machine on which the verifier runs. */
export const VERIFIER = "verifier";
/** The machine of the person on call. */
export const OPERATOR = "operator";

/** Names the machines that a timeline has lanes for: the nodes, then the shared disk. */
export function lanesOf(topology: Topology, plan: Plan): string[] {
  const { nodes } = topology.place(plan.cluster);
  return [...nodes.map((node) => node.name), ...disksOf(topology, plan)];
}

/** Names the disks that are machines of their own. */
export function disksOf(topology: Topology, plan: Plan): string[] {
  const { sharedDisk } = topology.place(plan.cluster);
  return sharedDisk === undefined ? [] : [sharedDisk];
}

/** Names the machines that are neither nodes nor disks: the clients, the verifier and the person on call. */
export function clientsOf(plan: Plan): string[] {
  return [
    ...(plan.load === undefined ? clientsByMachine(plan).keys() : LOAD_CLIENTS),
    ...(plan.healing === undefined ? [] : [VERIFIER]),
    ...(plan.onCall === undefined ? [] : [OPERATOR]),
  ];
}

/** @throws PlanError when a client has the name of one of the topology's machines */
export function checkMachineNames(topology: Topology, plan: Plan): void {
  const machines = new Set(lanesOf(topology, plan));
  const taken = clientsOf(plan).find((name) => machines.has(name));
  if (taken !== undefined)
    throw new PlanError(msg`a client cannot be called '${taken}': ${topology.id} has that machine`);
}
