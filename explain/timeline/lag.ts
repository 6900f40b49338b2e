import type { Duration } from "../../host/time.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { RaftFields } from "../../topologies/raft/events.ts";
import type { SharedDiskFields } from "../../topologies/shared-disk/events.ts";
import type { NodeState } from "../../topologies/topology.ts";
import { countUpTo } from "../picture/history.ts";
import type { StateChange } from "./state-change.ts";

/** How far a replica is behind the node that accepts writes, at any moment of a run. */
export interface Lag {
  /** The trace indexes at which `since` changes, in order. */
  readonly ranks: readonly number[];
  /**
   * For each of `ranks`, when the primary applied the oldest write that the replica lacks; -1 if the replica is up to
   * date or down.
   */
  readonly since: readonly number[];
}

/** Returns the replica's lag at the trace index `rank`, whose time is `time`. */
export function lagAt({ ranks, since }: Lag, rank: number, time: number): Duration {
  const from = since[countUpTo(ranks, rank) - 1] ?? -1;
  return from < 0 ? 0 : Math.max(0, time - from);
}

/** Returns the greatest lag during a run. */
export function greatestLag({ ranks, since }: Lag, records: readonly TraceRecord[]): Duration {
  const end = records.at(-1)?.time ?? 0;
  return since.reduce((max, from, step) => {
    const to = records[ranks[step + 1] ?? -1]?.time ?? end;
    return from < 0 ? max : Math.max(max, to - from);
  }, 0);
}

/**
 * Computes the lag of each replica from the states that nodes reported. A replica is behind from the moment at which
 * the node that accepts writes applied something that the replica has not applied yet.
 */
export function lagsOf(records: readonly TraceRecord[], states: readonly StateChange[]): ReadonlyMap<string, Lag> {
  const front = new Front();
  const positions = new Map<string, number>();
  const lags = new Map<string, { readonly ranks: number[]; readonly since: number[] }>();
  const note = (host: string, rank: number, since: number): void => {
    const lag = lags.get(host) ?? { ranks: [], since: [] };
    lags.set(host, lag);
    if (lag.since.at(-1) === since) return;
    lag.ranks.push(rank);
    lag.since.push(since);
  };
  for (const { rank, host, state } of states) {
    const position = state === undefined ? undefined : positionOf(state);
    if (state === undefined || position === undefined) {
      positions.delete(host);
      if (lags.has(host)) note(host, rank, -1);
      continue;
    }
    positions.set(host, position);
    if (front.take(state, position, records[rank]?.time ?? 0)) {
      note(host, rank, -1);
      for (const [other, own] of positions) if (other !== host) note(other, rank, front.passed(own));
    } else note(host, rank, front.passed(position));
  }
  return new Map([...lags].filter(([, { since }]) => since.some((from) => from >= 0)));
}

/**
 * Returns a node's position in the order of writes, if its design reports one. Replicas of a shared disk read whole
 * versions.
 */
function positionOf({ fields }: NodeState<SharedDiskFields>): number | undefined {
  const position = fields.applied ?? fields.version;
  return typeof position === "number" ? position : undefined;
}

/** What the node that accepts writes has applied, and when. */
class Front {
  private readonly positions: number[] = [];
  private readonly times: number[] = [];
  private reign = -1;

  /**
   * Records the position of the current primary.
   *
   * @returns false for any other node, including a deposed primary that has not yet noticed its replacement
   */
  take({ role, fields }: NodeState<RaftFields>, position: number, time: number): boolean {
    if (role !== "primary" && role !== "leader") return false;
    // A user's design may report its epoch as text.
    const reported: unknown = fields.epoch ?? fields.term ?? 0;
    const reign = Number(reported);
    if (reign < this.reign) return false;
    this.reign = reign;
    // A new primary may lack the old primary's last writes. Forget those writes, so that no replica counts as lagging
    // for missing them.
    while ((this.positions.at(-1) ?? -1) > position) {
      this.positions.pop();
      this.times.pop();
    }
    if (this.positions.at(-1) === position) return true;
    this.positions.push(position);
    this.times.push(time);
    return true;
  }

  /** Returns when the primary first applied a write beyond this position, or -1 if it has not. */
  passed(position: number): number {
    return this.times[countUpTo(this.positions, position)] ?? -1;
  }
}
