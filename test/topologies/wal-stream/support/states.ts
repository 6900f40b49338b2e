import type { TraceEvent, TraceValue } from "../../../../host/trace.ts";
import type { StepInvariant } from "../../../../topologies/definition/step-invariant.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";

export type Fields = Readonly<Record<string, TraceValue>>;

export const primary = (fields: Fields): NodeState => ({
  ready: true,
  role: "primary",
  fields: { epoch: 1, copy: 7, start: 0, promised: 1, ...fields },
});

export const replica = (fields: Fields): NodeState => ({
  ready: true,
  role: "replica",
  fields: { epoch: 1, copy: 8, promised: 1, digest: "d", ...fields },
});

/** Shows an invariant one state of the cluster after the other. @returns what it said about the last one */
export function violationOf(
  invariant: StepInvariant,
  ...states: readonly Readonly<Record<string, NodeState>>[]
): TraceEvent | undefined {
  const watch = invariant.watch();
  return states.map((nodes) => watch.check(new Map(Object.entries(nodes)))).at(-1);
}
