import { encodeUtf8 } from "../../../host/utf8.ts";
import { ShardMachine } from "../../../topologies/sharded/shard/shard-machine.ts";
import type { StepInvariant } from "../../../topologies/definition/step-invariant.ts";
import type { NodeState } from "../../../topologies/definition/topology.ts";

/** A replica whose last write led from one entry to another, and set or deleted (null) these registers. */
export function wrote(after: number, lsn: number, values: Record<string, string | null>, ownership: object = {}) {
  const changes = Object.entries(values).map(([key, value]) => ({
    key: encodeUtf8(key),
    value: value === null ? undefined : encodeUtf8(value),
  }));
  const machine = Object.create(ShardMachine.prototype, {
    applying: { value: false },
    ownership: { value: ownership },
    store: { value: { applied: { lsn }, lastWrite: { after, changes } } },
    inspect: { value: () => ({ seat: { placement: { tokenOf: String } } }) },
  }) as ShardMachine;
  return { traced: lsn, fields: { applied: lsn }, storage: { machine } };
}

/** One node, with a replica of each of these groups. */
export function withGroups(groups: Record<number, ReturnType<typeof wrote>>, fields = {}) {
  const state = { fields, groups: new Map(Object.entries(groups).map(([group, each]) => [Number(group), each])) };
  return new Map([["node-1", state as unknown as NodeState]]);
}

/** Shows an invariant one state of the cluster after the other. @returns what it said about the last one */
export function lastVerdict(all: readonly StepInvariant[], name: string, ...states: ReturnType<typeof withGroups>[]) {
  const watch = (all.find((each) => each.name === name) as StepInvariant).watch();
  return states.map((nodes, at) => watch.check(nodes, states[at - 1])).at(-1);
}
