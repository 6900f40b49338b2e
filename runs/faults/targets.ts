import type { Host } from "../../host/host.ts";
import type { SharedDisk } from "../../sim/fs/shared/shared-disk.ts";
import type { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { Machine } from "../../sim/machine.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { MemberChange, NodeState, RoleRule } from "../../topologies/topology.ts";
import type { FaultSubject, PlannedFault } from "./fault.ts";
import type { FaultDefinition, Targets } from "./fault-definition.ts";
import { definitionOf } from "./fault-table.ts";

/** The cluster and its clients, as faults reach them. */
export interface TargetCluster {
  readonly simulation: Simulation<SimulatedNetwork>;
  readonly population: Population;
  /** Nodes and clients, by host. */
  readonly machines: ReadonlyMap<string, Machine>;
  /** Nodes' own disks, by host. */
  readonly localDisks: ReadonlyMap<string, VirtualDisk>;
  readonly sharedDisk: SharedDisk | undefined;
  /** See the topology's function of the same name. */
  readonly electorates?: (nodes: ReadonlyMap<string, NodeState>) => readonly (readonly string[])[];
  /** See the topology's field of the same name. */
  readonly reportsRecovery?: boolean;
  /** What an operator can do to the cluster, by name. */
  readonly actions: ReadonlyMap<string, RunnableAction>;
}

export interface RunnableAction {
  readonly members: MemberChange | undefined;
  /** Carries it out on a node, from an operator's machine. */
  readonly run: (operator: Host, node: string) => Promise<void>;
}

/** The hosts that faults can be addressed to. */
export interface Population {
  /** Every node's host, in the order of their placement. */
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  /** The machines of the operators who are carrying out a step of the plan, the earliest first. Default none. */
  readonly operators?: ReadonlySet<string>;
  /** The server of the shared disk. Default none. */
  readonly sharedDisk?: string | undefined;
  /** The machines of services. No fault targets them, but partitions count them among the servers. Default none. */
  readonly services?: readonly string[] | undefined;
  readonly roles: readonly RoleRule[];
  /** The state of the nodes that are up. */
  readonly states: () => ReadonlyMap<string, NodeState>;
}

/** Whether a fault can ever strike anything in this world. */
export function applies({ on, fault }: PlannedFault, world: TargetCluster): boolean {
  const definition = definitionOf(fault.kind);
  if (definition.strikes === "disk-server") return world.sharedDisk !== undefined;
  if (fault.kind === "operator" && !world.actions.has(fault.action)) return false;
  if (on.role === "operator") return definition.strikes === "network";
  if (on.role === "client" && !strikesClients(definition)) return false;
  return possibleHosts(on, world.population).some((host) => canBeStruck(host, definition, world));
}

/** The hosts that a fault strikes if it strikes now, in order of name. */
export function struckHosts({ on, fault }: PlannedFault, world: TargetCluster): string[] {
  const definition = definitionOf(fault.kind);
  if (definition.strikes === "disk-server") return world.sharedDisk === undefined ? [] : [world.sharedDisk.server.host];
  return hostsOf(on, world.population).filter((host) => canBeStruck(host, definition, world));
}

/** What a kind of fault strikes on a host; undefined if the host has no such thing. */
export function targetOn(
  host: string,
  { strikes }: FaultDefinition,
  { machines, localDisks, sharedDisk }: TargetCluster,
): Targets[keyof Targets] | undefined {
  switch (strikes) {
    case "process":
    case "clock":
      return machines.get(host);
    case "own-disk":
      return localDisks.has(host) ? machines.get(host) : undefined;
    case "disk": {
      const disk = localDisks.get(host) ?? (sharedDisk?.server.host === host ? sharedDisk : undefined);
      return disk === undefined ? undefined : { host, disk };
    }
    case "disk-server":
      return sharedDisk;
    case "network":
    case "node":
      return host;
  }
}

export function canBeStruck(host: string, definition: FaultDefinition, world: TargetCluster): boolean {
  if ("strikeDiskServer" in definition && host === world.sharedDisk?.server.host) return true;
  return targetOn(host, definition, world) !== undefined;
}

/** Clients have no disks, and crashes never strike them: see the trait `crash` of a definition. */
function strikesClients({ strikes, crash }: FaultDefinition): boolean {
  return strikes === "network" || strikes === "clock" || (strikes === "process" && crash !== true);
}

/** Returns all hosts that a subject can refer to during a run; none if the topology does not have the role. */
export function possibleHosts({ role }: FaultSubject, population: Population): readonly string[] {
  const { nodes, clients, roles } = population;
  if (role === "shared-disk") return holders(role, population);
  if (role === "node") return nodes;
  if (role === "client") return clients;
  const rule = roles.find((each) => each.role === role);
  if (rule === undefined) return [];
  // If a role has holders even with no node up, it is fixed. Any other role can move to any node.
  const always = rule.holders(new Map());
  return always.length > 0 ? always : nodes;
}

/**
 * Returns the hosts that a subject refers to now, ordered by name; none if nobody holds the role or replaces its
 * holder.
 */
export function hostsOf(subject: FaultSubject, population: Population): string[] {
  const candidates = holders(subject.role, population);
  const count = Math.min(subject.count ?? 1, candidates.length);
  const chosen = Array.from(
    { length: count },
    (_, index) => candidates[(subject.choice + index) % candidates.length] as string,
  );
  const { zones, and } = subject;
  if (and !== undefined) chosen.push(...hostsOf(and, population).filter((host) => !chosen.includes(host)));
  if (zones === undefined) return chosen.sort();
  const { nodes } = population;
  const struck = new Set(nodes.flatMap((node, place) => (chosen.includes(node) ? [place % zones] : [])));
  return [...new Set([...chosen, ...nodes.filter((_, place) => struck.has(place % zones))])].sort();
}

function holders(role: FaultSubject["role"], population: Population): readonly string[] {
  if (role === "node") return population.nodes;
  if (role === "client") return population.clients;
  if (role === "operator") return [...(population.operators ?? [])];
  if (role === "shared-disk") return population.sharedDisk === undefined ? [] : [population.sharedDisk];
  const rule = population.roles.find((each) => each.role === role);
  if (rule === undefined) return [];
  const found = rule.holders(population.states());
  if (found.length > 0 || rule.whenVacant === "nobody" || rule.whenVacant === role) return found;
  return holders(rule.whenVacant, population);
}
