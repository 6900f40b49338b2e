import { MILLISECOND } from "../../host/time.ts";
import type { SyncMode } from "../../topologies/clients/client-interface.ts";
import type { LogEntry } from "../../topologies/replication/position.ts";
import type { ReplicaProgress } from "../../topologies/wal-stream/acknowledgements.ts";
import type { NodeStatus } from "../../topologies/wal-stream/control-protocol.ts";
import { defaultWalStreamParts, type WalStreamParts } from "../../topologies/wal-stream/parts.ts";
import type { ModeSettings } from "../../topologies/wal-stream/settings.ts";
import type { LogHolder } from "../../topologies/wal-stream/retention.ts";
import { defaultSupervisorParts } from "../../topologies/wal-stream/supervised/parts.ts";
import { supervised } from "../../topologies/wal-stream/supervised/supervised.ts";
import { walStream, walStreamAsync, walStreamSemi } from "../../topologies/wal-stream/wal-stream.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { PlantedDesignBug } from "./planted-bug.ts";
import { PositionApart } from "./raft-bugs.ts";

const {
  Acknowledgements,
  Failover,
  Founding,
  LogAppender,
  Primary,
  Publication,
  Reads,
  Receiver,
  ReplicatedStore,
  Retention,
  Rewind,
  Sender,
} = defaultWalStreamParts;

type Hello = Parameters<InstanceType<typeof Sender>["run"]>[0];

interface Plant {
  /** Default: "semi". */
  readonly mode?: "semi" | "async";
  readonly parts?: Partial<WalStreamParts>;
  readonly settings?: ModeSettings;
}

/** Returns WAL streaming with a planted bug, named after the id of the bug. */
function planted(id: string, { mode = "semi", parts = {}, settings = {} }: Plant): Topology {
  const { id: name, summary, promises, faultModel } = mode === "semi" ? walStreamSemi : walStreamAsync;
  return walStream({
    id: `${name}+${id}`,
    summary: `${summary}; with bug ${id} planted`,
    settings: { sync: mode, ...settings },
    promises,
    faultModel,
    parts: { ...defaultWalStreamParts, ...parts },
  });
}

/**
 * A timeout so short that clients give up during a run. It does not affect runs in which no replica is cut off for that
 * long.
 */
export const IMPATIENT: ModeSettings = { waitTimeout: 20 * MILLISECOND };

/** Publishes a write whose wait for a replica timed out, as if the replica had acknowledged it. */
class GivesUpWaiting extends Publication {
  private gaveUp = 0;

  protected override timedOut(pending: Parameters<InstanceType<typeof Publication>["timedOut"]>[0]): void {
    super.timedOut(pending);
    if (pending.lsn <= this.gaveUp) return;
    this.gaveUp = pending.lsn;
    this.advance();
  }

  protected override mayPublish(lsn: number, level: SyncMode): boolean {
    return lsn <= this.gaveUp || super.mayPublish(lsn, level);
  }
}

/** Stops waiting for replicas after the first timeout. */
class FallsBack extends Publication {
  private async_ = false;

  protected override timedOut(): void {
    this.async_ = true;
    this.advance();
  }

  protected override mayPublish(lsn: number, level: SyncMode): boolean {
    return this.async_ || super.mayPublish(lsn, level);
  }
}

/** Does not send digests, with which replicas would detect that their data differs and copy everything again. */
class WithoutDigests extends Primary {
  override get publishedDigest(): string {
    return "";
  }
}

/** Bugs in designs with a primary and replicas. */
export const walStreamBugs: readonly PlantedDesignBug[] = [
  {
    id: "PB-1",
    title: "clients can read a write before a replica has acknowledged it, and then it is lost",
    source: "MySQL AFTER_COMMIT",
    topology: planted("PB-1", { settings: { asWritten: true } }),
    hunt: { scenario: "early-reads", seeds: 20 },
  },
  {
    id: "PB-2",
    title: "after the primary stops waiting for replicas, a write is visible that no replica has",
    source: "patroni#1412",
    topology: planted("PB-2", {
      parts: { Publication: GivesUpWaiting },
      settings: IMPATIENT,
    }),
    healthy: planted("PB-2-healthy", { settings: IMPATIENT }),
    hunt: { scenario: "early-reads", seeds: 20 },
  },
  {
    id: "PB-3",
    title: "after one timeout the primary never waits for replicas again",
    source: "MySQL manual, semi-synchronous replication",
    topology: planted("PB-3", { parts: { Publication: FallsBack }, settings: IMPATIENT }),
    healthy: planted("PB-3-healthy", { settings: IMPATIENT }),
    hunt: { scenario: "early-reads", seeds: 20 },
  },
  {
    id: "PB-4",
    title: "a primary without connected replicas keeps acknowledging writes",
    source: "Jepsen Redis",
    topology: planted("PB-4", {
      parts: {
        Publication: class extends Publication {
          protected override mayPublish(lsn: number, level: SyncMode): boolean {
            return this.primary.connected.size === 0 || super.mayPublish(lsn, level);
          }
          override tick(now: number): void {
            super.tick(now);
            this.advance();
          }
        },
      },
      settings: { silence: 40 * MILLISECOND, heartbeat: 10 * MILLISECOND },
    }),
    healthy: planted("PB-4-healthy", { settings: { silence: 40 * MILLISECOND, heartbeat: 10 * MILLISECOND } }),
    hunt: { scenario: "early-reads", seeds: 20 },
  },
  {
    id: "PB-5",
    title: "a replica truncates its log to the part that it knows to be published",
    source: "KIP-101",
    topology: planted("PB-5", {
      parts: {
        Sender: class extends Sender {
          protected override ancestorWith(history: Hello["history"], last: number): number {
            return Math.min(super.ancestorWith(history, last), this.primary.published);
          }
        },
      },
    }),
    hunt: { scenario: "double-failover", seeds: 40 },
  },
  {
    id: "PB-6",
    title: "the last replica in sync stays primary after a crash in which it lost unsynced data",
    source: "KIP-966",
    topology: planted("PB-6", {
      parts: {
        Acknowledgements: class extends Acknowledgements {
          override reached(level: SyncMode): number {
            return this.all.size === 0 ? Number.POSITIVE_INFINITY : super.reached(level);
          }
        },
        LogAppender: class extends LogAppender {
          protected override async syncWriter(): Promise<void> {}
        },
      },
    }),
    hunt: { scenario: "failover", seeds: 60 },
  },
  {
    id: "PB-7",
    title: "a replica's progress on its former branch of the log counts for the new one",
    source: "SERVER-16570",
    topology: planted("PB-7", {
      parts: {
        Acknowledgements: class extends Acknowledgements {
          override set(node: string, progress: ReplicaProgress): void {
            const flushed = Math.max(this.all.get(node)?.flushed ?? 0, progress.flushed);
            super.set(node, { ...progress, flushed, streaming: true });
          }
          override remove(): void {}
        },
        Primary: class extends Primary {
          override accept(
            connection: Parameters<InstanceType<typeof Primary>["accept"]>[0],
            hello: Hello,
          ): Promise<void> {
            const { node, last } = hello;
            const known = { received: last, flushed: last, applied: last };
            this.acknowledgements.set(node, { ...known, consistent: true, streaming: true });
            return super.accept(connection, hello);
          }
        },
      },
    }),
    hunt: { scenario: "returning-primary", seeds: 20 },
  },
  {
    id: "PB-8",
    title: "a replica whose log has diverged continues from the end of its own log",
    source: "redis#2694",
    topology: planted("PB-8", {
      parts: {
        Sender: class extends Sender {
          protected override ancestorWith(_history: Hello["history"], last: number): number {
            return Math.min(last, this.primary.copy.log.last.lsn);
          }
        },
        Receiver: class extends Receiver {
          protected override continues(): boolean {
            return true;
          }
        },
      },
    }),
    hunt: { scenario: "returning-primary", seeds: 20 },
  },
  {
    id: "PB-9",
    title: "changes become visible in another order than they were made",
    source: "Jepsen RDS for PostgreSQL 17.4",
    topology: planted("PB-9", {
      parts: {
        ReplicatedStore: class extends ReplicatedStore {
          override async apply(entries: readonly LogEntry[]): Promise<void> {
            const [first, ...rest] = entries;
            if (first === undefined || rest.length === 0) return super.apply(entries);
            await super.apply(rest);
            return super.apply(entries);
          }
          protected override isApplied(): boolean {
            return false;
          }
          protected override follows(): boolean {
            return true;
          }
        },
      },
    }),
    hunt: { scenario: "failover", seeds: 60 },
  },
  {
    id: "PB-10",
    title: "an old primary rejoins without undoing the writes that only it had",
    source: "PostgreSQL, pg_rewind",
    topology: planted("PB-10", {
      mode: "async",
      parts: {
        Primary: WithoutDigests,
        Rewind: class extends Rewind {
          override run(
            ...[ancestor, source]: Parameters<InstanceType<typeof Rewind>["run"]>
          ): ReturnType<InstanceType<typeof Rewind>["run"]> {
            const nothing: typeof source.fetch = async () => {
              const fetched = await source.fetch([]);
              return fetched === undefined ? undefined : { ...fetched, changes: [] };
            };
            return super.run(ancestor, { ...source, fetch: nothing });
          }
        },
      },
    }),
    healthy: planted("PB-10-healthy", { mode: "async", parts: { Primary: WithoutDigests } }),
    hunt: { scenario: "failover-loss-calm-cut-off", seeds: 20 },
  },
  {
    id: "PB-11",
    title: "the log is removed before a slow replica has read it",
    source: "pg_auto_failover#1031",
    topology: planted("PB-11", {
      parts: {
        Retention: class extends Retention {
          protected override held(kept: number): number {
            return kept;
          }

          override lost(): LogHolder[] {
            return [];
          }
        },
      },
      settings: { keptBytes: 512, segmentBytes: 512 },
    }),
    healthy: planted("PB-11-healthy", { settings: { keptBytes: 512, segmentBytes: 512 } }),
    hunt: { scenario: "failover", seeds: 60 },
  },
  {
    id: "PB-12",
    title: "the promoted replica is not the most advanced one",
    source: "GitHub, incident of 2018-10-21",
    topology: planted("PB-12", {
      parts: {
        Failover: class extends Failover {
          protected override choose(candidates: readonly NodeStatus[]): NodeStatus {
            return candidates[0] as NodeStatus;
          }
        },
      },
    }),
    hunt: { scenario: "stale-promotion", seeds: 20 },
  },
  {
    id: "PB-13",
    title: "the applied position is written after the data, in a separate write",
    source: "etcd#13766",
    topology: planted("PB-13", { parts: { ReplicatedStore: PositionApart } }),
    hunt: { scenario: "failover", seeds: 20 },
  },
  {
    id: "PB-14",
    title: "a restarted primary does not ask whether it has been replaced",
    source: "by construction",
    topology: planted("PB-14", {
      parts: {
        Founding: class extends Founding {
          override async laterEpoch(): Promise<undefined> {
            return undefined;
          }
        },
      },
    }),
    hunt: { scenario: "restarted-primary", seeds: 20 },
  },
  {
    id: "PB-15",
    title: "a replica answers clients that have already read newer data elsewhere",
    source: "by construction",
    topology: planted("PB-15", {
      parts: {
        Reads: class extends Reads {
          protected override async awaitPositions(): Promise<undefined> {
            return undefined;
          }
        },
      },
    }),
    hunt: { scenario: "failover", seeds: 20 },
  },
  {
    id: "PB-16",
    title: "a primary whose disk does not answer goes on renewing its lease",
    source: "by construction",
    topology: supervised("wal-stream:semi:supervised+PB-16", {
      ...defaultSupervisorParts,
      Supervisor: class extends defaultSupervisorParts.Supervisor {
        protected override get blockedSince(): number {
          return Infinity;
        }
      },
    }),
    hunt: { scenario: "late-renewals", seeds: 40 },
  },
];
