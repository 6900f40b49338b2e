import type { NodeState } from "../../topologies/topology.ts";

/** The state of a node after a record of the trace; undefined while the node is down. */
export interface StateChange {
  /** The last record before the node was inspected. */
  readonly rank: number;
  readonly host: string;
  readonly state: NodeState | undefined;
}
