import type { Scope } from "../serving/scoped-host.ts";

/** Returns the scope of a group's replicas. Scope number 0 belongs to the node itself. */
export function groupScope(group: number): Scope {
  return { directory: `group-${group}`, number: group + 1, label: { group } };
}
