import type { NodeState, Role } from "./topology.ts";

/** Returns the hosts that have a role now, ordered by name. */
export function holding(nodes: ReadonlyMap<string, NodeState>, role: Role): string[] {
  return [...nodes]
    .filter(([, state]) => state.role === role)
    .map(([host]) => host)
    .sort();
}
