import { commonMajorities, electorates as electoratesOf } from "../../raft/checks/majorities.ts";
import type { ClusterConfig, NodeState } from "../../definition/topology.ts";
import { groupsIn } from "./group-views.ts";

/** The minimal sets of hosts that have a majority in every group. */
export function cores(
  config: ClusterConfig,
  nodes: ReadonlyMap<string, NodeState>,
  damaged: ReadonlySet<string>,
): string[][] {
  return commonMajorities(config, statesIn(nodes), damaged);
}

/** The hosts of each group's voters. */
export function electorates(nodes: ReadonlyMap<string, NodeState>): string[][] {
  return statesIn(nodes).flatMap(electoratesOf);
}

function statesIn(nodes: ReadonlyMap<string, NodeState>): ReadonlyMap<string, NodeState>[] {
  return [...groupsIn(nodes).values()].map(({ states }) => states);
}
