import type { TraceEvent } from "../../../host/trace.ts";
import { copiesIn, latestMembers, raftLeftovers } from "../../raft/checks/leftovers.ts";
import { hostOf, hostsOf } from "../../raft/group/members.ts";
import type { RaftNodeState } from "../../raft/node.ts";
import { DATA } from "../../raft/group/storage.ts";
import type { ClusterConfig, NamesIn, NodeState } from "../../definition/topology.ts";
import { groupScope } from "../group-scope.ts";
import { newerMap, type ShardedNodeState } from "../inspection.ts";
import { groupsIn } from "./group-views.ts";
import { latestMachines } from "./latest-knowledge.ts";
import { foundersOf, groupsOf } from "../layout.ts";
import type { ShardedSettings } from "../settings.ts";
import type { ShardMap } from "../coordinator/shard-map.ts";

/**
 * Finds what a sharded cluster has not cleaned up: changes of the shard map that never end, locks and decisions of
 * vanished clients, groups with too many or too few replicas, votes without a replica, and data of groups that have
 * moved away.
 *
 * @param root the directory in which the groups have their own
 */
export function shardedLeftovers(
  config: ClusterConfig,
  settings: ShardedSettings,
  nodes: ReadonlyMap<string, NodeState>,
  namesIn: NamesIn,
  root = "",
): TraceEvent[] {
  const left: TraceEvent[] = [];
  const map = newerMap(nodes, -1);
  const { procedures = [] } = map === undefined ? {} : (JSON.parse(map.text) as ShardMap);
  for (const { id: procedure, kind: what } of procedures) left.push({ kind: "leftover-procedure", procedure, what });
  for (const [group, machine] of latestMachines(nodes)) {
    for (const { change, decided } of machine.leftOvers()) {
      const kind = decided ? "leftover-decision" : "leftover-lock";
      left.push({ kind, group, change: `${change.session}.${change.sequence}` });
    }
  }
  const groups = groupsIn(nodes);
  for (const group of groupsOf(settings)) {
    const directory = `${root}/${groupScope(group).directory}${DATA.path}`;
    const { states = new Map<string, NodeState>() } = groups.get(group) ?? {};
    left.push(...raftLeftovers(states, namesIn, directory));
    const members = latestMembers(states);
    const wanted = foundersOf(config, settings, group).length;
    const count = members === undefined ? wanted : hostsOf(members).length;
    if (count !== wanted) left.push({ kind: "leftover-replicas", group, count, wanted });
    for (const voter of members?.voters ?? []) {
      const host = hostOf(voter);
      const own = (states.get(host) as RaftNodeState | undefined)?.core?.id;
      if (nodes.get(host)?.ready === true && own !== voter) left.push({ kind: "leftover-voter", group, host });
    }
    for (const [host, state] of nodes) {
      if (!state.ready || (state as ShardedNodeState).groups.has(group)) continue;
      for (const path of copiesIn(host, directory, namesIn)) left.push({ kind: "leftover-copy", host, path });
    }
  }
  return left;
}
