import type { CommonFields } from "../../topologies/definition/fields.ts";
import type { RaftNodeState } from "../../topologies/raft/node.ts";
import type { GroupedNodeState } from "../../topologies/sharded/inspection.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";

/** An interval in which a node believed that it was the leader or primary of a group. */
export interface Tenure {
  readonly host: string;
  readonly role: "leader" | "primary";
  /** Only a sharded cluster has several groups. */
  readonly group: number | undefined;
  /** Raft's term, or a primary's epoch, if the design has one. */
  readonly term: number | undefined;
  /** True time. */
  readonly from: number;
  /** Infinity if it lasts to the end of the run. */
  to: number;
}

/** A time in which two nodes led the same group. */
export interface Overlap {
  readonly older: Tenure;
  readonly newer: Tenure;
  readonly from: number;
  readonly to: number;
}

/** Records who leads when. Inspecting has no effect on a run. */
export class LeaderWatch {
  /** In the order in which they began. */
  readonly tenures: Tenure[] = [];
  private lasting: Tenure[] = [];

  /** Call this between two steps, with the states of the nodes that are up. */
  sample(nodes: ReadonlyMap<string, NodeState>, now: number): void {
    const before = this.lasting;
    this.lasting = [];
    for (const [host, node] of nodes) {
      for (const [group, state] of (node as Partial<GroupedNodeState>).groups ?? [[undefined, node] as const]) {
        if (state.role !== "leader" && state.role !== "primary") continue;
        const term = termOf(state);
        const known = before.find((each) => each.host === host && each.group === group && each.term === term);
        const tenure = known ?? { host, role: state.role, group, term, from: now, to: Infinity };
        if (known === undefined) this.tenures.push(tenure);
        this.lasting.push(tenure);
      }
    }
    for (const tenure of before) if (!this.lasting.includes(tenure)) tenure.to = now;
  }
}

/** Returns the times in which a group had two leaders, in the order in which they began. */
export function overlapsOf(tenures: readonly Tenure[]): Overlap[] {
  return tenures.flatMap((second, place) =>
    tenures
      .slice(0, place)
      .filter(({ host, group, to }) => host !== second.host && group === second.group && to > second.from)
      .map((first) => {
        // A primary that restarts may take up an old epoch after its successor has begun.
        const [older, newer] = (first.term ?? 0) > (second.term ?? 0) ? [second, first] : [first, second];
        return { older, newer, from: second.from, to: Math.min(first.to, second.to) };
      }),
  );
}

function termOf(state: NodeState): number | undefined {
  const term = (state as Partial<RaftNodeState>).core?.term ?? (state.fields as CommonFields).epoch;
  return typeof term === "number" ? term : undefined;
}
