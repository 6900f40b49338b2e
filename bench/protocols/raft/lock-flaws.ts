/**
 * Flaws of lock services, from public reports. A language model chose them and wrote each schedule before any hunt, and
 * without having seen the workload's clients or its judge. The schedules have three nodes, of which A leads at first.
 */
import type { Protocol, ProtocolFlaw } from "../protocol.ts";

const FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "release-unchecked",
    rule: "A release frees a lock only if its token still holds it.",
    source: "https://github.com/twentyhq/twenty/issues/25661",
    changes: [["this.tokens.get(key) === change.token", 'change.op === "release" || $&']],
    schedule:
      "The first client's lease ends, and a second client gets the lock. The first client releases late, which frees " +
      "the lock. A third client gets it within the second client's lease.",
  },
  {
    name: "grant-before-replication",
    rule: "A client gets a lock only after a majority has stored the grant.",
    source: "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/",
    changes: [
      ["this.tokens.has(key) ? null : this.grant(key, this.revision + 1)", "this.grant(key, change.token)"],
      [
        'return raft.submit({ op: "acquire", key });',
        `{
          if (locks.tokens.has(key)) return { ok: true, value: null };
          const token = locks.grant(key, locks.revision + 1);
          const index = await raft.append({ op: "acquire", key, token });
          return index === undefined ? raft.redirect() : { ok: true, value: token };
        }`,
      ],
    ],
    schedule:
      "A grants a lock, and crashes or is cut off before another node has the grant. B takes over, and grants the " +
      "same lock within the first lease, or with a token that is no higher.",
  },
  {
    name: "lease-on-wall-clock",
    rule: "A lease is timed with the monotonic clock.",
    source: "https://github.com/etcd-io/etcd/issues/6700",
    changes: [["this.host.clock.monotonic()", "this.host.clock.wall() * 1000"]],
    schedule:
      "A client holds a lock when A's wall clock jumps ahead by more than half a second. A ends the lease early, and " +
      "grants the lock to another client within the first client's lease.",
  },
  {
    name: "revision-from-held-locks",
    rule: "A snapshot keeps the last revision, even if the lock that got it has been released.",
    source: "https://github.com/etcd-io/etcd/pull/6633",
    changes: [["= saved.revision;", "= Math.max(0, ...saved.tokens.map(([, token]) => token));"]],
    schedule:
      "The lock with the highest token is released, and B takes a snapshot. B restarts from it, and becomes the " +
      "leader. It grants that lock with a token that is no higher than an earlier one.",
  },
  {
    name: "snapshot-detaches-leases",
    rule: "A node that loads a snapshot attaches each lock in it to a lease.",
    source: "https://github.com/etcd-io/etcd/pull/6098",
    changes: [["for (const key of this.tokens.keys()) this.startLease(key);", ""]],
    schedule:
      "A client gets a lock, and never releases it. B loads a snapshot with that lock, and becomes the leader before " +
      "A has ended the lease. While B leads, nobody gets the lock again.",
  },
];

export const LOCKS: Protocol = { name: "locks", design: "bench/protocols/raft/locks.ts", flaws: FLAWS };
