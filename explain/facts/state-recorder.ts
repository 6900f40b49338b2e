import type { TraceRecord } from "../../sim/trace.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";

/** The state of a node after a record of the trace; undefined while the node is down. */
export interface StateChange {
  /** The last record before the node was inspected. */
  readonly rank: number;
  readonly host: string;
  readonly state: NodeState | undefined;
}

/**
 * Records how the states of nodes change. It inspects the nodes after each step that added to the trace. Inspecting has
 * no effect on a run, so a recorded run has the same fingerprint as an unrecorded one.
 */
export class StateRecorder {
  readonly states: StateChange[] = [];
  private readonly records: readonly TraceRecord[];
  private readonly nodes: readonly string[];
  private readonly known = new Map<string, NodeState | undefined>();
  private seen = 0;

  /** @param records the trace, which grows during the run */
  constructor(records: readonly TraceRecord[], nodes: readonly string[]) {
    this.records = records;
    this.nodes = nodes;
  }

  /** Call this between two steps. */
  sample(inspect: () => ReadonlyMap<string, NodeState>): void {
    const { length } = this.records;
    if (length === this.seen) return;
    this.seen = length;
    const now = inspect();
    for (const host of this.nodes) {
      const state = now.get(host);
      if (sameState(this.known.get(host), state)) continue;
      // Copy the state, because a node may change and return the same object again. Copy only the standard properties:
      // designs add others for their invariants, which a worker could not post to the page.
      const kept = state && { role: state.role, ready: state.ready, fields: { ...state.fields } };
      this.known.set(host, kept);
      this.states.push({ rank: length - 1, host, state: kept });
    }
  }
}

function sameState(one: NodeState | undefined, other: NodeState | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  if (one.role !== other.role || one.ready !== other.ready) return false;
  const names = Object.keys(other.fields);
  return (
    names.length === Object.keys(one.fields).length && names.every((name) => one.fields[name] === other.fields[name])
  );
}
