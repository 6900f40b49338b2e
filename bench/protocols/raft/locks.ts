/**
 * A replicated lock service with leases and fencing tokens, shaped like etcd's locks, into which `lock-flaws.ts` plants
 * mistakes. Raft replicates each grant and release. Every node times the leases on its own clock, but only the leader
 * ends them. Published figures were measured on this model, so keep its messages, files and timing as they are.
 */
import { defineDesign, every, type Host, MILLISECOND, SECOND } from "faultline/topologies";
import { lockWorkload } from "faultline/workloads";
import { startRaft } from "./design.ts";

type Change =
  | { readonly op: "acquire"; readonly key: string }
  | { readonly op: "release" | "expire"; readonly key: string; readonly token: number };

interface SavedLocks {
  readonly revision: number;
  readonly tokens: readonly (readonly [key: string, token: number])[];
}

const LEASE = 2 * SECOND;
/** A node waits longer than the lease, because its clock may be 10 % fast. */
const EXPIRY = 1.25 * LEASE;

/** The state machine: all locks by their keys. */
class Locks {
  private readonly host: Host;
  /** Counts the grants of all locks, and so gives each its token. */
  revision = 0;
  /** The token of each lock that is held. */
  tokens = new Map<string, number>();
  /** When each lease ends. It starts when this node learns of the grant, which is after the client has asked. */
  private readonly deadlines = new Map<string, number>();

  constructor(host: Host) {
    this.host = host;
  }

  apply(change: Change): number | null {
    const { key } = change;
    if (change.op === "acquire") return this.tokens.has(key) ? null : this.grant(key, this.revision + 1);
    if (this.tokens.get(key) === change.token) {
      this.tokens.delete(key);
      this.deadlines.delete(key);
    }
    return null;
  }

  grant(key: string, token: number): number {
    this.revision = Math.max(this.revision, token);
    this.tokens.set(key, token);
    this.startLease(key);
    return token;
  }

  expired(): (readonly [key: string, token: number])[] {
    return [...this.tokens].filter(([key]) => (this.deadlines.get(key) ?? Infinity) <= this.now());
  }

  save(): SavedLocks {
    return { revision: this.revision, tokens: [...this.tokens] };
  }

  restore(saved: SavedLocks): void {
    this.revision = saved.revision;
    this.tokens = new Map(saved.tokens);
    this.deadlines.clear();
    for (const key of this.tokens.keys()) this.startLease(key);
  }

  private startLease(key: string): void {
    this.deadlines.set(key, this.now() + EXPIRY);
  }

  private now(): number {
    return this.host.clock.monotonic();
  }
}

export default defineDesign({
  workload: lockWorkload({ lease: LEASE }),
  failover: true,
  async serve(host, config, report) {
    const locks = new Locks(host);
    const raft = await startRaft(host, config, report, locks);

    every(host, "end leases", 100 * MILLISECOND, async () => {
      if (raft.readyTerm() === undefined) return;
      for (const [key, token] of locks.expired()) await raft.submit({ op: "expire", key, token });
    });

    return async (operation) => {
      if (raft.readyTerm() === undefined) return raft.redirect();
      const { key } = operation;
      if (operation.op === "acquire") return raft.submit({ op: "acquire", key });
      return raft.submit({ op: "release", key, token: operation.token });
    };
  },
});
