import { compareBytes } from "../../../engine/index.ts";
import type { StateMachine } from "../../raft/group/state-machine.ts";
import type { RaftNodeState } from "../../raft/node.ts";
import { nameOfStored } from "../../operations/stored-values.ts";
import type { NodeState } from "../../definition/topology.ts";
import { tracedGroups } from "./group-views.ts";

/** Clients' data, by kind and key. */
export type Rows = ReadonlyMap<string, Row>;

interface Row {
  readonly key: string;
  readonly value: Uint8Array;
}

interface Known {
  readonly rows: Map<string, Row>;
  /** The last entry that the rows include. */
  lsn: number;
}

/**
 * What each group stores for clients. An invariant cannot read a database, because that takes time and changes its
 * caches, so this repeats the writes of whichever replica is ahead. It knows nothing of a group whose first writes it
 * has not seen, as in a run with a prepared database.
 */
export class GroupData {
  private readonly known = new Map<number, Known>();

  /** The groups that have ever been up. */
  get groups(): number[] {
    return [...this.known.keys()];
  }

  /** Updates the rows; call it at each check. @returns for each changed group, a replica that matches the rows */
  follow(nodes: ReadonlyMap<string, NodeState>, before?: ReadonlyMap<string, NodeState>): Map<number, StateMachine> {
    const current = new Map<number, StateMachine>();
    for (const [group, { states }] of tracedGroups(nodes, before)) {
      let known = this.known.get(group);
      if (known === undefined) this.known.set(group, (known = { rows: new Map(), lsn: 0 }));
      for (const state of states.values()) {
        const machine = (state as Partial<RaftNodeState>).storage?.machine;
        if (machine === undefined) continue;
        if (repeatWrite(known, machine)) current.delete(group);
        if (machine.store.applied.lsn === known.lsn && !machine.applying) current.set(group, machine);
      }
    }
    return current;
  }

  /** Reports whether the rows of a group include an entry. */
  hasReached(group: number, lsn: number): boolean {
    return (this.known.get(group)?.lsn ?? 0) >= lsn;
  }

  rowsOf(groups: readonly number[], isWanted: (key: string) => boolean = () => true): Rows {
    const all = groups.flatMap((group) => [...(this.known.get(group)?.rows ?? [])]);
    return new Map(all.filter(([, { key }]) => isWanted(key)));
  }
}

/**
 * Applies a replica's last write to the known rows, and returns whether it was new. Replicas batch entries differently,
 * so the write may overlap earlier ones. That is harmless, because its changes are applied in order.
 */
function repeatWrite(known: Known, { store }: StateMachine): boolean {
  const { lsn } = store.applied;
  const { lastWrite } = store;
  if (lsn <= known.lsn || lastWrite === undefined || lastWrite.after > known.lsn) return false;
  known.lsn = lsn;
  for (const { key: stored, value } of lastWrite.changes) {
    const named = nameOfStored(stored);
    if (named === undefined) continue;
    const name = `${named.kind} ${named.key}`;
    if (value === undefined) known.rows.delete(name);
    else known.rows.set(name, { key: named.key, value });
  }
  return true;
}

/** Returns the kind and key of a row that only one side has, or that has another value there. */
export function differingRow(some: Rows, others: Rows): string | undefined {
  return [...some.keys(), ...others.keys()].find((name) => {
    const [one, other] = [some.get(name), others.get(name)];
    return one === undefined || other === undefined || compareBytes(one.value, other.value) !== 0;
  });
}
