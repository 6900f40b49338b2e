import type { RaftDriver } from "../raft/group/driver.ts";
import type { RaftNodeState } from "../raft/node.ts";
import type { Position } from "../replication/position.ts";
import type { NodeState } from "../definition/topology.ts";
import type { BalancerAdvice } from "./coordinator/balancer.ts";
import type { ShardedFields } from "./events.ts";
import type { StoredMap } from "./shard/group-state.ts";
import type { Ownership } from "./shard/ownership.ts";
import { COORDINATOR } from "./layout.ts";
import type { Replica } from "./replica.ts";
import { machineOf } from "./shard-service.ts";

/** The state of one replica, as if it were a whole node. */
export interface ReplicaState extends NodeState<ShardedFields> {
  /** Rises whenever the replica traces an event. Invariants only look at groups in which one has. */
  readonly traced: number;
}

/** The state of a node with a replica in each of several groups. */
export interface GroupedNodeState extends NodeState<ShardedFields> {
  readonly groups: ReadonlyMap<number, ReplicaState>;
}

/** A node's state, as the invariants read it. */
export interface ShardedNodeState extends GroupedNodeState {
  readonly groups: ReadonlyMap<number, ReplicaState & RaftNodeState>;
  /** The routes known to each of its groups except the coordinator's: the same map until they change. */
  readonly ownerships: ReadonlyMap<number, Ownership>;
  /** The shard map, if the node has a replica of the coordinator's group. */
  readonly map: StoredMap | undefined;
  /** Whether a replica has decided a change of several groups that may still hold locks. */
  readonly hasDecisions: boolean;
  /** The last advice of the balancer, if the node has coordinated the cluster. */
  readonly advised: BalancerAdvice | undefined;
}

/** Returns the newest shard map that a node has, if it is newer than the log entry `after`. */
export function newerMap(nodes: ReadonlyMap<string, NodeState>, after: number): StoredMap | undefined {
  let newest: StoredMap | undefined;
  for (const { map } of nodes.values() as Iterable<ShardedNodeState>) {
    if (map !== undefined && map.index > (newest?.index ?? after)) newest = map;
  }
  return newest;
}

/** What was found at one replica. */
interface View {
  readonly group: number;
  readonly applied: Position;
  readonly ownership: Ownership;
  readonly map: StoredMap | undefined;
  readonly hasDecisions: boolean;
  readonly state: ReplicaState & RaftNodeState;
}

/**
 * Finds the state of a node and its replicas. Invariants read it after almost every step, and most nodes have not
 * changed since, so each state stays the same object until it changes.
 */
export class Inspection {
  private readonly replicas: ReadonlyMap<number, Replica>;
  private readonly hosts: ReadonlyMap<number, { readonly traced: number }>;
  private readonly views = new Map<number, View>();
  private latest: { readonly views: readonly View[]; readonly state: ShardedNodeState } | undefined;

  /** @param hosts the host of each replica, which counts the events that the replica traces */
  constructor(replicas: ReadonlyMap<number, Replica>, hosts: ReadonlyMap<number, { readonly traced: number }>) {
    this.replicas = replicas;
    this.hosts = hosts;
  }

  /** @param knowsGroups whether the node knows in which groups it has a replica */
  sample(knowsGroups: boolean, identity: string, advised: BalancerAdvice | undefined): ShardedNodeState {
    const views: View[] = [];
    let ready = knowsGroups;
    for (const [group, { driver, spare }] of this.replicas) {
      const serves = driver?.serves === true;
      ready &&= spare || serves;
      if (driver !== undefined && !spare) views.push(this.viewOf(group, driver, serves));
    }
    const before = this.latest?.views ?? [];
    const last = this.latest?.state;
    if (
      last?.ready === ready &&
      last.identity === identity &&
      last.advised === advised &&
      areAlike(views, before, (view, other) => view === other)
    )
      return last;
    const hasSameRoles = areAlike(views, before, ({ state }, other) => state.role === other.state.role);
    const { role, fields } = last !== undefined && hasSameRoles ? last : partIn(views);
    const hasSameOwnerships = areAlike(views, before, ({ ownership }, other) => ownership === other.ownership);
    const state: ShardedNodeState = {
      ready,
      role,
      fields,
      identity,
      groups: new Map(views.map((view) => [view.group, view.state])),
      ownerships: last !== undefined && hasSameOwnerships ? last.ownerships : ownershipsIn(views),
      map: views.find(({ group }) => group === COORDINATOR)?.map,
      hasDecisions: views.some(({ hasDecisions }) => hasDecisions),
      advised,
    };
    this.latest = { views, state };
    return state;
  }

  private viewOf(group: number, driver: RaftDriver, ready: boolean): View {
    const { applied } = driver.storage.store;
    const { ownership, map, hasDecisions } = machineOf(driver);
    const traced = this.hosts.get(group)?.traced ?? 0;
    const core = driver.coreState();
    const last = this.views.get(group);
    if (
      last?.applied === applied &&
      last.ownership === ownership &&
      last.map === map &&
      last.hasDecisions === hasDecisions &&
      last.state.core === core &&
      last.state.traced === traced &&
      last.state.ready === ready
    )
      return last;
    const fields: ShardedFields = { applied: applied.lsn, appliedEpoch: applied.epoch, digest: driver.storage.digest };
    const role = core.role === "leader" ? "leader" : "replica";
    const view: View = {
      group,
      applied,
      ownership,
      map,
      hasDecisions,
      state: { ready, role, fields, core, driver, storage: driver.storage, traced },
    };
    this.views.set(group, view);
    return view;
  }
}

/** Whether two lists show the same groups, and the views of each are alike. */
function areAlike(
  views: readonly View[],
  others: readonly View[],
  isAlike: (view: View, other: View) => boolean,
): boolean {
  return (
    views.length === others.length &&
    views.every((view, at) => {
      const other = others[at] as View;
      return view.group === other.group && isAlike(view, other);
    })
  );
}

/** What a node with these replicas does in its groups. */
function partIn(views: readonly View[]): Pick<GroupedNodeState, "role" | "fields"> {
  const leads = views.filter(({ state }) => state.role === "leader").map(({ group }) => group);
  return {
    role: leads.some((group) => group !== COORDINATOR) ? "leader" : "replica",
    fields: { leads: leads.join(" "), groups: views.map(({ group }) => group).join(" ") },
  };
}

function ownershipsIn(views: readonly View[]): ReadonlyMap<number, Ownership> {
  return new Map(views.filter(({ group }) => group !== COORDINATOR).map(({ group, ownership }) => [group, ownership]));
}
