/** Flaws of Raft, mostly from public reports. A language model listed them before it had read how a hunt works. */
import type { Protocol, ProtocolFlaw } from "../protocol.ts";

const design = "bench/protocols/raft/design.ts";
const PAPER = "https://raft.github.io/raft.pdf";

const FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "ack-by-index",
    rule: "A write is acknowledged only if its own entry is committed, and not another one at its index.",
    source: "https://github.com/Hoverbear/old-raft-rs/issues/115",
    changes: [["until(myTerm, () => commit >= index)", "waitUntil(host, changed, () => commit >= index, 2 * SECOND)"]],
  },
  {
    name: "truncate-always",
    rule: "A follower removes entries only if they conflict with the leader's.",
    source: "https://github.com/ktoso/akka-raft/issues/66",
    changes: [["request.entries.filter((entry) => termAt(entry.index) !== entry.epoch)", "request.entries"]],
  },
  {
    name: "vote-by-length",
    rule: "A voter compares the last terms of two logs before their lengths.",
    source: "https://github.com/sile/noraft/pull/22",
    changes: [
      [
        "request.lastTerm > myTerm || (request.lastTerm === myTerm && request.last >= last())",
        "request.last >= last()",
      ],
    ],
  },
  {
    name: "snapshot-term-zero",
    rule: "If a snapshot covers the whole log, its term is the voter's last term.",
    source: "https://github.com/eBay/NuRaft/pull/668",
    changes: [["myTerm = lastTerm();", "myTerm = last() === snap.index ? 0 : lastTerm();"]],
  },
  {
    name: "read-before-noop",
    rule: "A leader answers reads only after it has committed an entry of its own term.",
    source: "https://github.com/etcd-io/etcd/issues/7331",
    changes: [["if (!(await until(myTerm, () => termAt(commit) === myTerm))) return notPrimary();", ""]],
  },
  {
    name: "snapshot-merged",
    rule: "A snapshot replaces the follower's data.",
    source: "https://github.com/jgroups-extras/jgroups-raft/issues/301",
    changes: [["new Map(pairs)", "new Map([...data, ...pairs])"]],
  },
  {
    name: "duplicate-vote",
    rule: "A candidate counts each voter once.",
    source: "https://github.com/ktoso/akka-raft/issues/45",
    changes: [["new Set(votes).size", "votes.length"]],
  },
  {
    name: "stale-vote",
    rule: "A candidate counts only votes of its current term.",
    source: "https://github.com/ktoso/akka-raft/issues/46",
    changes: [["!reply.granted || reply.term !== term", "!reply.granted"]],
  },
  {
    name: "vote-not-saved",
    rule: "A vote survives a restart, as figure 2 of the paper demands.",
    source: PAPER,
    changes: [["saved.set({ term, vote })", "saved.set({ term, vote: null })"]],
  },
  {
    name: "forget-vote",
    rule: "A node keeps its vote until the term ends.",
    source: "https://github.com/ktoso/akka-raft/issues/56",
    changes: [["leader = from;", "if (vote !== null) { vote = null; await persist(); } $&"]],
  },
  {
    name: "old-term-commit",
    rule: "A leader counts copies only of entries of its own term, as figure 8 of the paper shows.",
    source: PAPER,
    changes: [[" && termAt(stored) === term", ""]],
  },
  {
    name: "commit-past-match",
    rule: "A follower commits only entries that it knows to match the leader's.",
    source: "https://github.com/atomix/copycat/issues/265",
    changes: [["Math.min(request.commit, matched)", "Math.min(request.commit, last())"]],
  },
];

/** The model came with these flaws too, without their sources. */
const FURTHER_FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "match-kept",
    rule: "A new leader forgets how far the followers matched its log in an earlier term.",
    changes: [["next: last() + 1, match: 0", "next: last() + 1, match: progressOf(peer).match"]],
  },
  {
    name: "purged-is-conflict",
    rule: "A request that begins under the follower's snapshot is no conflict, and removes no entries.",
    changes: [
      [
        "if (request.prev < snap.index) return",
        "if (request.prev < snap.index) await log.truncate(Math.max(0, commit - first() + 1));\n$&",
      ],
    ],
  },
  {
    name: "snapshot-drops-log",
    rule: "A follower keeps the entries after a snapshot that fits its log.",
    changes: [
      ["request.snap.index > commit", "request.snap.index > snap.index"],
      ["if (!fits) await", "await"],
    ],
  },
  {
    name: "snapshot-keeps-conflict",
    rule: "A follower drops a log that conflicts with a snapshot, however long the log is.",
    changes: [["termAt(request.snap.index) === request.snap.term", "last() > request.snap.index"]],
  },
  {
    name: "stale-reply",
    rule: "A leader ignores replies from an earlier term.",
    changes: [[`role !== "leader" || reply.term !== term`, `role !== "leader"`]],
  },
];

export const RAFT: Protocol = { name: "raft", design, flaws: FLAWS };

export const RAFT_FURTHER: Protocol = { name: "raft-further", design, flaws: FURTHER_FLAWS };

export const RAFT_WITH_INVARIANTS: Protocol = {
  name: "raft-invariants",
  design,
  variant: [["export default defineDesign({", `import { invariants } from "./invariants.ts";\n$& invariants,`]],
  flaws: FLAWS,
};
