import type { TraceEvent } from "../../../host/trace.ts";
import type { Configuration } from "../core/configuration.ts";
import type { PlacedConfiguration } from "../core/configuration-history.ts";
import { type CoreInvariant, type Cores, eachCore, majorityOf } from "./core-invariant.ts";
import type { CoreInspection } from "../core/inspection.ts";
import { copiesAreNeeded, followersLearnCommits, leasesAreRenewed, limitsAreReleased } from "./leader-invariants.ts";
import { acknowledgedStays, committedEntriesStay, logsMatch } from "./log-invariants.ts";
import { oneLeaderPerTerm } from "./rights.ts";

/**
 * A node votes at most once per term, across restarts. A vote that never became durable was never sent, so it only
 * counts until the node restarts.
 */
export const oneVotePerTerm: CoreInvariant = {
  name: "one-vote-per-term",
  watch() {
    const durable = new Map<string, { term: number; vote: string | undefined }>();
    const held = eachCore("", ({ id, incarnation, term, vote }, before) => {
      if (before?.incarnation !== incarnation || before.term !== term) return undefined;
      return before.vote === undefined || before.vote === vote ? undefined : changedVote(id, term, before.vote, vote);
    }).watch();
    return {
      check(cores) {
        for (const { id: host, durable: now, term, vote } of cores) {
          const before = durable.get(host);
          if (before?.vote !== undefined && before.term === term && before.vote !== vote) {
            return changedVote(host, term, before.vote, vote);
          }
          if (before?.term !== now.term || before.vote !== now.vote) {
            durable.set(host, { term: now.term, vote: now.vote });
          }
        }
        return held.check(cores);
      },
    };
  },
};

/**
 * The votes that elect a leader are on disk when they are counted. After a power loss, a voter could otherwise vote
 * again in the same term, for another leader.
 */
export const votesAreDurable: CoreInvariant = {
  name: "votes-are-durable",
  watch() {
    let latest = 0;
    return {
      check(cores) {
        for (const { id: host, role, term, configuration, log } of cores) {
          if (role !== "leader" || term <= latest) continue;
          latest = term;
          // If the leader has already changed the voters, they are no longer the ones that elected it.
          if (log.termAt(configuration.index) === term) continue;
          const { voters } = configuration.configuration;
          // Count the voters that certainly lack the vote, because a node that is down may have voted.
          const withoutDurableVote = cores.filter(
            ({ id, durable }) =>
              voters.includes(id) && (durable.term < term || (durable.term === term && durable.vote !== host)),
          ).length;
          if (voters.length - withoutDurableVote < majorityOf(voters))
            return { kind: "invariant-votes-not-durable", host, term, free: withoutDurableVote };
        }
        return undefined;
      },
    };
  },
};

/**
 * Term, commit index and applied index never decrease while a node runs, and a durable term survives a restart. The
 * applied index lies between the start of the log and the commit index.
 */
export const monotonic: CoreInvariant = eachCore("monotonic", (core, before) => {
  const { id: host, commit, applied, term, firstIndex, installing, durable } = core;
  const wrong = (what: string, was: number, now: number): TraceEvent => ({
    kind: "invariant-regressed",
    host,
    what,
    before: was,
    now,
  });
  if (before !== undefined) {
    if (term < before.durable.term) return wrong("term", before.durable.term, term);
    if (durable.term < before.durable.term) return wrong("durable-term", before.durable.term, durable.term);
    if (before.incarnation === core.incarnation) {
      if (term < before.term) return wrong("term", before.term, term);
      if (commit < before.commit) return wrong("commit", before.commit, commit);
      if (applied < before.applied) return wrong("applied", before.applied, applied);
      if (firstIndex < before.firstIndex) return wrong("first-index", before.firstIndex, firstIndex);
    }
  }
  const isOrdered = (installing !== undefined || firstIndex - 1 <= applied) && applied <= commit;
  if (!isOrdered || commit > core.lastIndex) {
    return {
      kind: "invariant-out-of-order",
      host,
      snapshot: firstIndex - 1,
      applied,
      commit,
      last: core.lastIndex,
    };
  }
  return undefined;
});

/** A leader's match index for a follower never decreases, and its next index is always higher. */
export const progressOnlyAdvances: CoreInvariant = eachCore("progress-only-advances", (core, before) => {
  const { id: host, term, incarnation, peers } = core;
  for (const { id: peer, match, next } of peers) {
    if (next <= match) return { kind: "invariant-next-behind-match", host, peer, match, next };
  }
  if (before?.incarnation !== incarnation || before.term !== term) return undefined;
  for (const { id: peer, match: was } of before.peers) {
    const match = peers.find(({ id }) => id === peer)?.match;
    if (match !== undefined && match < was)
      return { kind: "invariant-match-regressed", host, peer, before: was, match };
  }
  return undefined;
});

/**
 * Members change one at a time (dissertation 4.1). A leader makes a change only after the previous one and an entry of
 * its own term are committed. Otherwise two majorities might not overlap.
 */
export const membersChangeOneByOne: CoreInvariant = eachCore("members-change-one-by-one", (core, before) => {
  if (!hasChangedMembers(core, before)) return undefined;
  const { id: host, term, commit, log } = core;
  const { index, configuration } = core.configuration;
  const { index: former, configuration: old } = before.configuration;
  const isSettled = former <= commit && log.termAt(commit) === term;
  const changed = [...configuration.voters, ...old.voters].filter(
    (voter) => !configuration.voters.includes(voter) || !old.voters.includes(voter),
  );
  return isSettled && changed.length <= 1 ? undefined : { kind: "invariant-members-overlap", host, index, former };
});

/** Whether a node has changed the members since the last check, as the leader of one term. */
export function hasChangedMembers(core: CoreInspection, before: CoreInspection | undefined): before is CoreInspection {
  return (
    core.role === "leader" &&
    before?.role === "leader" &&
    before.term === core.term &&
    before.incarnation === core.incarnation &&
    before.configuration.index !== core.configuration.index
  );
}

/** A member that has left never returns under the same name: it may have forgotten what it promised. */
export const membersLeaveForGood: CoreInvariant = eachCore("members-leave-for-good", (core, before) => {
  if (!hasChangedMembers(core, before)) return undefined;
  const { index, configuration } = core.configuration;
  const { voters, learners, removed } = configuration;
  const { configuration: old } = before.configuration;
  const members = new Set([...voters, ...learners]);
  const gone = [...old.removed, ...old.voters, ...old.learners].filter((member) => !members.has(member));
  const forgotten = [
    ...gone.filter((member) => !removed.includes(member)),
    ...old.removed.filter((member) => members.has(member)),
  ];
  const [member] = forgotten;
  return member === undefined ? undefined : { kind: "invariant-removal-forgotten", host: core.id, member, index };
});

/**
 * A node ignores a member only once the member's removal is committed. Until then, it may be undone, and the member be
 * needed.
 */
export const membersAreHeard: CoreInvariant = eachCore("members-are-heard", (core, before) => {
  const { id: host, ignored: member, committedConfiguration: committed } = core;
  if (member === undefined || member === before?.ignored) return undefined;
  return committed.configuration.removed.includes(member)
    ? undefined
    : { kind: "invariant-member-ignored", host, member, index: committed.index };
});

/** A leader that a majority has not answered for an election timeout steps down (dissertation 6.2). */
export const leaderHearsMajority: CoreInvariant = eachCore("leader-hears-majority", (core, before) => {
  const { id: host, role, term, now, configuration } = core;
  // After a change of members, the leader counts its majority in the next tick.
  if (role !== "leader" || before?.configuration !== configuration || before.term !== term || before.now >= now)
    return undefined;
  const heard = heardBy(core);
  return 2 * heard > configuration.configuration.voters.length
    ? undefined
    : { kind: "invariant-leader-alone", host, term, heard };
});

/** A leader that a majority answers leads its term until its own removal is committed (dissertation 4.2.2). */
export const leadersStay: CoreInvariant = eachCore("leaders-stay", (core, before) => {
  const { id: host, incarnation, role, term, now, configuration, committedConfiguration: committed } = core;
  if (role === "leader" || before?.role !== "leader" || before.term !== term || before.incarnation !== incarnation)
    return undefined;
  // If the members have just changed, the leader may have stepped down for lack of a majority of the new voters.
  if (before.configuration !== configuration || !committed.configuration.voters.includes(host)) return undefined;
  const heard = heardBy({ ...before, now });
  return 2 * heard > configuration.configuration.voters.length
    ? { kind: "invariant-leader-left", host, term, heard }
    : undefined;
});

/** The number of voters that a leader has heard within an election timeout, itself included. */
export function heardBy({ id: host, now, longestSilence, peers, configuration }: CoreInspection): number {
  return configuration.configuration.voters.filter((voter) => {
    const heardAt = voter === host ? now : peers.find(({ id }) => id === voter)?.heardAt;
    return heardAt !== undefined && now - heardAt <= longestSilence;
  }).length;
}

/**
 * Nodes that have committed the same entries know the same members, whether from the log, a snapshot, or their own
 * data.
 */
export const membersAgree: CoreInvariant = {
  name: "members-agree",
  watch() {
    /** The committed configurations, in the order of the log. */
    const known: PlacedConfiguration[] = [];
    const compared = new Map<string, { readonly own: PlacedConfiguration; readonly other: PlacedConfiguration }>();
    return {
      check(cores) {
        for (const { id: host, commit, committedConfiguration: own, log } of cores) {
          const knowsNobody = own.configuration.voters.length === 0;
          if (known.length === 0 && knowsNobody) continue;
          if (known.length === 0) known.push({ index: 0, configuration: own.configuration });
          let at = known.length;
          while (at > 1 && (known[at - 1] as PlacedConfiguration).index > commit) at--;
          let other = known[at - 1] as PlacedConfiguration;
          if (own.index > other.index && log.entryAt(own.index)?.kind === "configuration") {
            known.splice(at, 0, own);
            other = own;
          }
          // A node that joins knows nobody until it learns of the first change.
          if (knowsNobody && other === known[0]) continue;
          const last = compared.get(host);
          if (last?.own === own && last.other === other) continue;
          const [members, others] = [membersIn(own.configuration), membersIn(other.configuration)];
          if (members !== others)
            return { kind: "invariant-member-lists-differ", host, index: commit, members, others };
          compared.set(host, { own, other });
        }
        return undefined;
      },
    };
  },
};

function membersIn({ voters, learners, removed }: Configuration): string {
  const lists = Object.entries({ voters, learners, removed }).filter(([, names]) => names.length > 0);
  return lists.map(([part, names]) => `${part}=[${names.join(" ")}]`).join(" ") || "[]";
}

/**
 * A leader commits entries of earlier terms only together with one of its own. Otherwise a later leader could still
 * overwrite them, although a majority has them (dissertation 3.6.2, figure 3.7).
 */
export const commitsEndInOwnTerm: CoreInvariant = eachCore("commits-end-in-own-term", (core, before) => {
  const { id: host, role, term, commit: index, log } = core;
  if (role !== "leader" || before?.role !== "leader" || before.term !== term || before.commit === index)
    return undefined;
  const other = log.termAt(index);
  return other === term ? undefined : { kind: "invariant-commit-of-older-term", host, term, index, other };
});

/** A leader that is no longer a voter steps down as soon as its removal is committed. */
export const removedLeadersLeave: CoreInvariant = eachCore("removed-leaders-leave", (core) => {
  const { id: host, role, term, configuration, committedConfiguration: committed } = core;
  if (role !== "leader" || configuration.index > committed.index) return undefined;
  return committed.configuration.voters.includes(host)
    ? undefined
    : { kind: "invariant-removed-leader", host, term, index: committed.index };
});

/** A leader gives up a transfer that takes too long: until then it accepts no changes. */
export const transfersEnd: CoreInvariant = eachCore("transfers-end", (core) => {
  const { id: host, term, now, longestSilence, transferTarget: other = "", transferSince: since = now } = core;
  return now - since > longestSilence ? { kind: "invariant-transfer-stuck", host, other, term } : undefined;
});

/**
 * Only a candidate may begin a new term. If a pre-vote request raised the receiver's term, a member that cannot win
 * would depose a healthy leader (dissertation 9.6).
 */
export const candidatesBeginTerms: CoreInvariant = {
  name: "candidates-begin-terms",
  watch() {
    let latest = 0;
    let visible: Cores = [];
    const watch = eachCore("", ({ id: host, incarnation, term, vote, configuration }, before) => {
      if (term <= latest) return undefined;
      latest = term;
      // A member may start with a term from its disk.
      if (before?.incarnation !== incarnation || vote === host) return undefined;
      // Judge only if all voters are visible. A sharded node reports its groups only after it has opened all of them,
      // so the candidate may belong to a node that reports nothing yet.
      const { voters } = configuration.configuration;
      const seesAll = voters.length > 0 && voters.every((voter) => visible.some(({ id }) => id === voter));
      return seesAll ? { kind: "invariant-term-without-candidate", host, term } : undefined;
    }).watch();
    return {
      check(cores) {
        visible = cores;
        return watch.check(cores);
      },
    };
  },
};

/** The invariants that are cheap enough for every run. */
export const coreInvariants: readonly CoreInvariant[] = [
  oneLeaderPerTerm,
  oneVotePerTerm,
  votesAreDurable,
  candidatesBeginTerms,
  monotonic,
  progressOnlyAdvances,
  logsMatch,
  committedEntriesStay,
  commitsEndInOwnTerm,
  acknowledgedStays,
  leaderHearsMajority,
  leadersStay,
  membersChangeOneByOne,
  membersLeaveForGood,
  membersAgree,
  removedLeadersLeave,
  transfersEnd,
  followersLearnCommits,
  copiesAreNeeded,
  limitsAreReleased,
  leasesAreRenewed,
  membersAreHeard,
];

function changedVote(host: string, term: number, vote: string, other: string | undefined): TraceEvent {
  return other === undefined
    ? { kind: "invariant-vote-forgotten", host, term, vote }
    : { kind: "invariant-vote-changed", host, term, vote, other };
}
