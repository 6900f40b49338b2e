import type { StepInvariant, StepWatch } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { GroupedNodeState, ReplicaState } from "../inspection.ts";

/** The replicas of a group that are up. */
export interface GroupView {
  /** Their states by host. */
  readonly states: ReadonlyMap<string, ReplicaState>;
  /** Changes whenever one of them traces an event. */
  readonly traced: number;
}

type Nodes = ReadonlyMap<string, NodeState>;
type Groups = ReadonlyMap<number, GroupView>;

/** All groups of the nodes, and the groups in which a replica has traced an event since the previous check. */
interface Found {
  readonly groups: Groups;
  readonly traced: Groups;
}

/** Keeps what was found, because every invariant asks for the groups of the same nodes. */
class KnownGroups {
  readonly byNodes = new WeakMap<Nodes, Found>();
}

const known = new KnownGroups();
const NOBODY: ReadonlyMap<string, NodeState> = new Map();
const NOTHING: Found = { groups: new Map(), traced: new Map() };

/** The groups of all nodes. */
export function groupsIn(nodes: Nodes): Groups {
  return find(nodes, NOBODY).groups;
}

/** Returns the groups in which a replica has traced an event, appeared or vanished since the states `before`. */
export function tracedGroups(nodes: Nodes, before: Nodes = NOBODY): Groups {
  return nodes === before ? NOTHING.groups : find(nodes, before).traced;
}

/**
 * Checks an invariant in each group separately, as if the group were a cluster of its own. Groups in which nobody has
 * traced anything since the last check are skipped.
 */
export function inEachGroup(invariant: StepInvariant): StepInvariant {
  return {
    name: invariant.name,
    watch() {
      const watches = new Map<number, StepWatch>();
      const watchOf = (group: number): StepWatch => {
        let watch = watches.get(group);
        if (watch === undefined) watches.set(group, (watch = invariant.watch()));
        return watch;
      };
      const witness: StepWatch["witness"] = (statement, speaker) => {
        const { group } = speaker;
        const event = group === undefined ? undefined : watchOf(group).witness?.(statement, speaker);
        return event && { ...event, group };
      };
      return {
        ...(invariant.watch().witness === undefined ? {} : { witness }),
        check(nodes, before, clocks) {
          for (const [group, { states }] of tracedGroups(nodes, before)) {
            const event = watchOf(group).check(states, undefined, clocks);
            if (event !== undefined) return { ...event, group };
          }
          return undefined;
        },
      };
    },
  };
}

function find(nodes: Nodes, before: Nodes): Found {
  let found = known.byNodes.get(nodes);
  if (found !== undefined) return found;
  const former = known.byNodes.get(before);
  found = former === undefined ? changed(NOTHING, nodes, NOBODY) : changed(former, nodes, before);
  known.byNodes.set(nodes, found);
  return found;
}

/** Looks only at groups with a replica that has changed, because the invariants run after nearly every step. */
function changed({ groups: former }: Found, nodes: Nodes, before: Nodes): Found {
  const groups = new Map(former);
  const traced = new Map<number, GroupView>();
  for (const group of differing(nodes, before)) {
    const view = viewOf(group, nodes);
    groups.set(group, view);
    if (view.states.size === 0) groups.delete(group);
    else if (view.traced !== former.get(group)?.traced) traced.set(group, view);
  }
  return { groups, traced };
}

function differing(nodes: Nodes, before: Nodes): ReadonlySet<number> {
  const groups = new Set<number>();
  const compare = (some: Nodes, others: Nodes): void => {
    for (const [host, state] of some) {
      const other = others.get(host);
      if (other === state) continue;
      for (const [group, replica] of replicasOf(state)) {
        if (other === undefined || replicasOf(other).get(group) !== replica) groups.add(group);
      }
    }
  };
  compare(nodes, before);
  compare(before, nodes);
  return groups;
}

function viewOf(group: number, nodes: Nodes): GroupView {
  const states = new Map<string, ReplicaState>();
  let traced = 0;
  for (const [host, state] of nodes) {
    const replica = replicasOf(state).get(group);
    if (replica === undefined) continue;
    states.set(host, replica);
    traced += replica.traced;
  }
  return { states, traced };
}

function replicasOf(state: NodeState): GroupedNodeState["groups"] {
  return (state as GroupedNodeState).groups;
}
