import { type CoreInvariant, eachCore } from "./core-invariant.ts";
import type { CoreInspection } from "../core/inspection.ts";

/** What a follower will know to be committed once it has answered a heartbeat of a later round. */
interface DueCommit {
  readonly term: number;
  readonly round: number;
  readonly incarnation: number;
  readonly commit: number;
}

/**
 * A follower that answers a heartbeat knows what was committed when the heartbeat was sent. Otherwise, its data stays
 * old until the next change.
 */
export const followersLearnCommits: CoreInvariant = {
  name: "followers-learn-commits",
  watch() {
    const due = new Map<string, DueCommit>();
    const seen = new Map<string, CoreInspection>();
    return {
      check(cores) {
        for (const leader of cores) {
          const { id, role, term, latestRound, commit, peers } = leader;
          if (role !== "leader" || seen.get(id) === leader) continue;
          seen.set(id, leader);
          for (const { id: host, match, round } of peers) {
            const last = due.get(host);
            if (last?.term === term && round <= last.round) continue;
            const follower = cores.find((core) => core.id === host);
            if (follower?.term !== term) continue;
            const { incarnation, commit: known } = follower;
            // A restart may take the commit index back.
            if (last?.term === term && last.incarnation === incarnation && known < last.commit)
              return { kind: "invariant-commit-unheard", host, index: last.commit, commit: known };
            due.set(host, { term, round: latestRound, incarnation, commit: Math.min(commit, match) });
          }
        }
        return undefined;
      },
    };
  },
};

/**
 * Once all entries are committed or acknowledged, none count towards the limits any more. Otherwise, a leader would
 * sooner or later refuse all proposals, or send a follower nothing.
 */
export const limitsAreReleased: CoreInvariant = eachCore("limits-are-released", (core) => {
  const { id: host, role, term, commit, lastIndex, uncommittedBytes, peers } = core;
  if (role !== "leader") return undefined;
  if (commit === lastIndex && uncommittedBytes !== 0)
    return { kind: "invariant-limit-kept", host, term, bytes: uncommittedBytes };
  const peer = peers.find(({ match, inflights }) => match === lastIndex && inflights.count + inflights.bytes !== 0);
  return peer && { kind: "invariant-limit-kept", host, term, bytes: peer.inflights.bytes };
});

/**
 * A majority that answers a leader's latest heartbeat renews its lease. Otherwise, reads take longer than they have to.
 */
export const leasesAreRenewed: CoreInvariant = eachCore("leases-are-renewed", (core) => {
  const { id: host, term, now, leaseEnd, leaseRound, latestRound } = core;
  return leaseEnd === undefined || leaseRound < latestRound || now <= leaseEnd
    ? undefined
    : { kind: "invariant-lease-not-renewed", host, term };
});

/**
 * A leader sends a snapshot only to members that need entries from before the start of its log. For any other member, a
 * rejected append tells the leader how far the two logs agree.
 */
export const copiesAreNeeded: CoreInvariant = {
  name: "copies-are-needed",
  watch() {
    /** By leader: its term, and how far the logs of others agreed with its own when the term began. */
    const begun = new Map<string, { readonly term: number; readonly agreed: ReadonlyMap<string, number> }>();
    const seen = new Map<string, CoreInspection>();
    return {
      check(cores) {
        for (const leader of cores) {
          const { id: host, role, term, peers, log } = leader;
          if (role !== "leader" || seen.get(host) === leader) continue;
          seen.set(host, leader);
          let own = begun.get(host);
          if (own?.term !== term) {
            // Another leader may still change the logs of those that are in an earlier term.
            const others = cores.filter((other) => other.term === term);
            own = { term, agreed: new Map(others.map((other) => [other.id, agreementOf(leader, other)])) };
            begun.set(host, own);
          }
          for (const { id: peer, state, match } of peers) {
            if (state !== "snapshot") continue;
            const index = Math.max(match, own.agreed.get(peer) ?? 0);
            if (index >= log.base.index)
              return { kind: "invariant-copy-not-needed", host, peer, index, first: log.base.index + 1 };
          }
        }
        return undefined;
      },
    };
  },
};

/** Returns the last index at which the first member's log matches the second's durable log, or 0 if none is left. */
function agreementOf({ log, lastIndex }: CoreInspection, { log: other, durable }: CoreInspection): number {
  const oldest = Math.max(log.base.index, other.base.index);
  for (let index = Math.min(lastIndex, durable.index); index >= oldest; index--)
    if (log.termAt(index) === other.termAt(index)) return index;
  return 0;
}
