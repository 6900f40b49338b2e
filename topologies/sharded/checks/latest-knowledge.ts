import type { NodeState } from "../../definition/topology.ts";
import type { ShardedNodeState } from "../inspection.ts";
import type { Ownership } from "../shard/ownership.ts";
import { ShardMachine } from "../shard/shard-machine.ts";

/** Tracks each group's newest view of who owns which range, and ignores replicas that lag behind. */
export class LatestOwnerships {
  readonly latest = new Map<number, Ownership>();
  private readonly seen = new Map<string, ReadonlyMap<number, Ownership>>();

  /** @returns the groups whose knowledge changed, with what they knew before */
  sample(nodes: ReadonlyMap<string, NodeState>): Map<number, Ownership | undefined> {
    const before = new Map<number, Ownership | undefined>();
    for (const [host, state] of nodes) {
      const { ownerships } = state as ShardedNodeState;
      if (this.seen.get(host) === ownerships) continue;
      this.seen.set(host, ownerships);
      for (const [group, ownership] of ownerships) {
        const known = this.latest.get(group);
        if (known !== undefined && ownership.index <= known.index) continue;
        this.latest.set(group, ownership);
        before.set(group, known);
      }
    }
    return before;
  }
}

/** Returns the state machine of each group's most advanced running replica. On a tie, it prefers an idle one. */
export function latestMachines(nodes: ReadonlyMap<string, NodeState>): Map<number, ShardMachine> {
  const latest = new Map<number, ShardMachine>();
  for (const { groups } of nodes.values() as Iterable<ShardedNodeState>) {
    for (const [group, { storage }] of groups) {
      const machine = storage?.machine;
      if (!(machine instanceof ShardMachine)) continue;
      const other = latest.get(group);
      const ahead = other === undefined ? 1 : machine.store.applied.lsn - other.store.applied.lsn;
      if (ahead > 0 || (ahead === 0 && other?.applying === true)) latest.set(group, machine);
    }
  }
  return latest;
}
