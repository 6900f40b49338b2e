import { ByteReader, ByteWriter, type Condition, type Database, Mutex } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import { DataDirectory } from "../replication/data-directory.ts";
import type { ReplicationParts } from "../replication/parts.ts";
import { ORIGIN, type Position } from "../replication/position.ts";
import type { ReplicatedLog } from "../replication/replicated-log.ts";
import type { ReplicatedStore } from "../replication/replicated-store.ts";
import type { StoredChange } from "../replication/stored-changes.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { trace } from "./events.ts";
import type { WalStreamSettings } from "./settings.ts";

/** The directory on the local disk that holds all data of a node. */
export const DATA = new DataDirectory("/wal-stream");

/** The copy of the data is unusable because the log and the store do not fit together. */
export class UnusableCopyError extends Error {
  override readonly name = "UnusableCopyError";

  constructor(detail: string) {
    super(`${detail}; all data must be copied anew`);
  }
}

/** What is needed to open a copy. */
export interface CopySettings {
  readonly host: Host;
  readonly config: ClusterConfig;
  readonly settings: WalStreamSettings;
  readonly parts: ReplicationParts;
  readonly generation: number;
  /** Notified when more entries have been applied. */
  readonly progressed: Condition;
}

/** A node's log and the database to which it is applied. Entries are durable in the log before they are applied. */
export class LocalCopy {
  readonly log: ReplicatedLog;
  readonly store: ReplicatedStore;
  private readonly host: Host;
  private readonly progressed: Condition;
  private readonly writes = new Mutex();
  private consistentFrom_: Position;
  private durable: Position;
  private awaitingDurable = 0;
  private readonly appliedBytes: number;

  /**
   * @param progressed notified when more entries have been applied
   * @param appliedBytes the maximum size of the entries that are applied together
   */
  constructor(host: Host, log: ReplicatedLog, store: ReplicatedStore, progressed: Condition, appliedBytes: number) {
    this.host = host;
    this.appliedBytes = appliedBytes;
    this.log = log;
    this.store = store;
    this.progressed = progressed;
    this.consistentFrom_ = store.marker === undefined ? ORIGIN : decodeMarker(store.marker);
    this.durable = store.applied;
  }

  /** @throws UnusableCopyError, LogCorruptionError, and any error of opening a log or database */
  static async open({ host, config, settings, parts, generation, progressed }: CopySettings): Promise<LocalCopy> {
    const fs = host.fs("local");
    const log = await parts.ReplicatedLog.open({
      host,
      fs,
      directory: DATA.log(generation),
      segmentBytes: settings.segmentBytes,
      // Only replicas that were away for a long time need older entries, and the primary reads those from the disk.
      recentBytes: settings.keptBytes,
      parts,
    });
    let store: ReplicatedStore | undefined;
    try {
      store = await parts.ReplicatedStore.open(
        {
          host,
          fs,
          directory: DATA.store(generation),
          options: config.engine,
        },
        config,
      );
      const { applied } = store;
      if (log.epochAt(applied.lsn) !== applied.epoch) {
        throw new UnusableCopyError(
          `the data is that of entry ${applied.epoch}/${applied.lsn}, which the log does not have`,
        );
      }
      return new this(host, log, store, progressed, settings.frameBytes);
    } catch (error) {
      await log.close().catch(() => undefined);
      await store?.close().catch(() => undefined);
      throw error;
    }
  }

  get database(): Database {
    return this.store.database;
  }

  /** See {@link ReplicatedStore.visible}. */
  get visible(): Position {
    return this.store.visible;
  }

  /**
   * The position from which the data is consistent. At earlier positions, some keys have newer values than others. Its
   * epoch is that of the primary that sent these values; the position is meaningless on other timelines.
   */
  get consistentFrom(): Position {
    return this.consistentFrom_;
  }

  /** The digest of the content after the last applied entry; undefined while the data is inconsistent. */
  get digest(): string | undefined {
    return this.consistent ? this.store.digest : undefined;
  }

  get consistent(): boolean {
    return this.store.applied.lsn >= this.consistentFrom_.lsn;
  }

  /** The first failure of the log or the store; undefined if there is none. */
  get failure(): { readonly error: unknown } | undefined {
    if (this.log.failed) return { error: this.log.failure };
    const error = this.store.failure;
    return error === undefined ? undefined : { error };
  }

  /** Applies the log up to an entry. @throws any error of reading the log or writing to the store */
  applyUpTo(lsn: number): Promise<void> {
    return this.writes.run(async () => {
      const { log, store } = this;
      while (store.applied.lsn < lsn) {
        const from = store.applied.lsn + 1;
        const found = log.lookup(from, { maxBytes: this.appliedBytes, to: lsn });
        const entries = found instanceof Promise ? await found : found;
        const last = entries.at(-1);
        if (last === undefined) throw new UnusableCopyError(`entry ${from} must be applied but is not in the log`);
        await store.apply(entries);
        trace(this.host, { kind: "applied", epoch: last.epoch, lsn: last.lsn });
        this.progressed.notify();
      }
    });
  }

  /** Resolves when all earlier calls have finished applying entries. */
  quiet(): Promise<void> {
    return this.writes.run(async () => undefined);
  }

  /** See {@link ReplicatedStore.overwrite}. */
  overwrite(changes: readonly StoredChange[], applied: Position, consistentFrom: Position): Promise<void> {
    return this.writes.run(async () => {
      await this.store.overwrite(changes, applied, encodeMarker(consistentFrom));
      this.consistentFrom_ = consistentFrom;
      this.durable = applied;
    });
  }

  /**
   * The last LSN that the data includes after any crash, according to the latest {@link makeDurable}. The log is not
   * needed up to it.
   */
  get durableLsn(): number {
    return this.durable.lsn;
  }

  /** For invariants only. */
  inspect(): {
    /** Whether {@link makeDurable} waits for the engine, which may have flushes and compactions to finish first. */
    readonly isBecomingDurable: boolean;
  } {
    return { isBecomingDurable: this.awaitingDurable > 0 };
  }

  async makeDurable(): Promise<void> {
    this.awaitingDurable++;
    try {
      await this.writes.run(async () => {
        this.durable = await this.store.makeDurable();
      });
    } finally {
      this.awaitingDurable--;
    }
  }

  /** Closes everything, even if something fails. @returns the first error; undefined if there was none */
  async close(): Promise<unknown> {
    const failures: unknown[] = [];
    await this.log.close().catch((error: unknown) => failures.push(error));
    await this.store.close().catch((error: unknown) => failures.push(error));
    return failures[0];
  }
}

function encodeMarker({ epoch, lsn }: Position): Uint8Array {
  const writer = new ByteWriter();
  writer.varint(epoch);
  writer.varint(lsn);
  return writer.finish();
}

function decodeMarker(bytes: Uint8Array): Position {
  const reader = new ByteReader(bytes);
  return { epoch: reader.varint(), lsn: reader.varint() };
}
