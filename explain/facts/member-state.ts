import type { RaftFields } from "../../topologies/raft/events.ts";
import type { RaftDriver } from "../../topologies/raft/group/driver.ts";
import { hostOf } from "../../topologies/raft/group/members.ts";
import type { RaftNodeState } from "../../topologies/raft/node.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";
import type { WalStreamFields } from "../../topologies/wal-stream/events.ts";
import type { SupervisedNodeState } from "../../topologies/wal-stream/supervised/node.ts";
import type { MemberState, Timer } from "./state-samples.ts";

/** Reads the role, term, vote and commit index of a node from the state that the node reports. */
export function memberOf(
  { role, fields }: NodeState<WalStreamFields & RaftFields>,
  core: RaftNodeState["core"],
  isClosed: boolean,
): MemberState {
  const numberOf = (value: unknown): number | undefined => (typeof value === "number" ? value : undefined);
  if (core === undefined) {
    const commit = numberOf(fields.published ?? fields.applied ?? fields.commit);
    return { role, term: numberOf(fields.epoch), vote: undefined, voters: undefined, isClosed, commit };
  }
  const vote = core.vote === undefined ? undefined : hostOf(core.vote);
  const voters = core.configuration.configuration.voters.length;
  return { role: role === "none" ? role : core.role, term: core.term, vote, voters, isClosed, commit: core.commit };
}

/**
 * Returns the election timer of a member of Raft, or the lease of a leader or a supervised primary.
 *
 * @param now the true time; a node counts on its own clock, which begins anew at each boot
 */
export function timerOf(state: NodeState, now: number): Timer | undefined {
  const { lease, core } = state as Partial<SupervisedNodeState & RaftNodeState>;
  if (lease?.renewed !== undefined)
    return { kind: "lease", ends: now + lease.renewed + lease.usable - lease.now, length: lease.usable };
  const driver = (state as Partial<RaftNodeState>).driver as RaftDriver | undefined;
  if (core === undefined || driver === undefined || state.role === "none") return undefined;
  const between = (kind: Timer["kind"], begun: number, due: number): Timer => {
    const end = driver.timeOfTick(due);
    return { kind, ends: now + end - driver.now(), length: end - driver.timeOfTick(begun) };
  };
  // A lease is drawn as a share of the shortest election timeout, within which it must end.
  if (core.leaseEnd !== undefined) return between("lease", core.leaseEnd + 1 - core.longestSilence, core.leaseEnd + 1);
  const ticks = driver.core.electionTimer();
  return ticks && between("election", ...ticks);
}
