/** Groups of machines that work for the nodes of a user's design, such as log servers. */
import type { Host } from "../../host/host.ts";
import type { ReportState } from "./design.ts";
import { countTolerated, FAULT_KINDS, type FaultKind, type FaultLimit, type FaultModel } from "./fault-model.ts";
import { NODES, type NodePlacement } from "./placement.ts";
import type { ClusterConfig, RoleRule, Topology, TopologyNode } from "./topology.ts";

/** Machines that run their own program on their own disks, and that clients never ask. */
export interface MachineGroup {
  /** The number of machines. Those of the group "log" are called "log-1", "log-2" and so on. */
  readonly count: number;
  /** The faults that the group tolerates. Its limits count only its own machines. Default: that of the design. */
  readonly faultModel?: Pick<FaultModel, "within" | "keepsRunning">;
  /** Starts a machine, again after each crash. The machine is ready when this resolves. It reports no role. */
  start(host: Host, config: ClusterConfig, report: ReportState): Promise<unknown>;
}

/** The groups of a design, by name. */
export type MachineGroups = Readonly<Record<string, MachineGroup>>;

/** Scenarios choose the number of nodes. Most choose this one. */
const DEFAULT_NODES = 3;

/** Returns the names of a group's machines, in order. */
export function groupNames(name: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);
}

/**
 * Returns the fields of a topology that change if it gets groups.
 *
 * @param startMember creates the program of a group's machine
 */
export function addGroups(
  topology: Topology,
  groups: MachineGroups,
  startMember: (group: MachineGroup, host: Host, config: ClusterConfig) => TopologyNode,
): Pick<Topology, "faultModel" | "place" | "roles" | "startNode"> {
  const members = Object.entries(groups).flatMap(([group, { count }]) =>
    groupNames(group, count).map((name) => ({ name, mounts: ["local"], group }) satisfies NodePlacement),
  );
  const groupOf = new Map(members.map(({ name, group }) => [name, groups[group] as MachineGroup]));
  const [place, startNode] = [topology.place.bind(topology), topology.startNode.bind(topology)];
  return {
    faultModel: joinFaultModels(topology.faultModel, groups),
    roles: topology.roles.map((rule) => withMembersLast(rule, [...groupOf.keys()])),
    place(config) {
      const placement = place(config);
      return { ...placement, nodes: [...placement.nodes, ...members] };
    },
    startNode(host, config) {
      const group = groupOf.get(host.name);
      return group === undefined ? startNode(host, config) : startMember(group, host, config);
    },
  };
}

/**
 * Scenarios know no groups, and reach the machines beside the primary as replicas. The machines of groups come last, so
 * that the first replica is one from which clients read.
 */
function withMembersLast(rule: RoleRule, members: readonly string[]): RoleRule {
  return {
    ...rule,
    holders: (states) => [
      ...rule.holders(new Map([...states].filter(([host]) => !members.includes(host)))),
      ...(rule.role === "replica" ? members.filter((host) => states.has(host)) : []),
    ],
  };
}

function joinFaultModels(ofNodes: FaultModel, groups: MachineGroups): FaultModel {
  const parts = [
    { name: NODES, count: DEFAULT_NODES, model: ofNodes },
    ...Object.entries(groups).map(([name, { count, faultModel = ofNodes }]) => ({ name, count, model: faultModel })),
  ];
  const kinds = FAULT_KINDS.filter((kind) => parts.some(({ model }) => model.within.has(kind)));
  const strictestLimit = (kind: FaultKind): FaultLimit => {
    const least = Math.min(...parts.map(({ model, count }) => countTolerated(model, kind, count)));
    return least === Infinity ? "any" : least;
  };
  return {
    ...ofNodes,
    within: new Map(kinds.map((kind) => [kind, strictestLimit(kind)])),
    groups: new Map(parts.map(({ name, model }) => [name, model])),
  };
}
