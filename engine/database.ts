import type { FileLock } from "../host/file-system.ts";
import type { MonotonicTime } from "../host/time.ts";
import { ENGINE_MARKS } from "./marks.ts";
import { Memtable } from "./memtable.ts";
import { type FileSystemError, isFileSystemError } from "../host/file-system-error.ts";
import { BackgroundWork } from "./background-work.ts";
import { assertBytes, ownBytes, ownKey } from "./base/bytes.ts";
import { Condition } from "./base/condition.ts";
import type { CheckpointOptions } from "./checkpoint.ts";
import { CommitQueue } from "./commit-queue.ts";
import type { DatabaseContext } from "./parts.ts";
import { reasonOf } from "./base/context.ts";
import type { DatabaseIterator } from "./database-iterator.ts";
import { lookAt, type EngineState } from "./engine-state.ts";
import { DatabaseClosedError, DatabaseLockedError, type DatabaseFailedError } from "./base/errors.ts";
import { normalizePath } from "./base/file-io.ts";
import { LOCK_NAME } from "./base/file-names.ts";
import { checkOptionNames } from "./base/option-names.ts";
import { type IteratorOptions, RANGE_OPTIONS } from "./iterator-bounds.ts";
import type { LookupResult } from "./base/internal-key.ts";
import type { MaybePromise } from "./base/maybe-promise.ts";
import { bloomHash } from "./table/bloom-filter.ts";
import { TableCache } from "./table/table-cache.ts";
import { type DatabaseMetrics, metricsOf } from "./metrics.ts";
import { ObsoleteFiles } from "./version/obsolete-files.ts";
import { HeldReads } from "./held-reads.ts";
import type { DroppedEnd, RecoveryMode } from "./recovery.ts";
import { ReservedRoom } from "./reserved-room.ts";
import type { Snapshot } from "./snapshot.ts";
import { SnapshotList } from "./snapshot.ts";
import type { VerificationReport } from "./verification.ts";
import type { Version } from "./version/version.ts";
import { FullScans } from "./full-scans.ts";
import { SpaceReclaimer } from "./space-reclaimer.ts";
import { SpareBatches } from "./spare-batches.ts";
import { SyncedMark } from "./synced-mark.ts";
import type { WriteBatch } from "./write-batch.ts";

/** The options of a single write or batch. */
export interface WriteOptions {
  /**
   * Whether the write is durable before it is acknowledged. With false, it survives the death of the process, but
   * perhaps not of the machine. Default: the database's option `sync`, which is true.
   */
  readonly sync?: boolean;
}

/** The options of a single read. */
export interface ReadOptions {
  /** Reads the database as it was then. */
  readonly snapshot?: Snapshot;
}

const WRITE_OPTIONS = { sync: false };
const CHECKPOINT_OPTIONS = { link: false };
const READ_OPTIONS = { snapshot: 0 };
const ITERATOR_OPTIONS = { ...RANGE_OPTIONS, ...READ_OPTIONS };

/**
 * A database that is open for reading and writing; {@link openDatabase} creates it. Keys and values are bytes. Keys are
 * ordered as unsigned bytes.
 */
export class Database {
  private readonly context: DatabaseContext;
  private readonly state: EngineState;
  private readonly obsolete: ObsoleteFiles;
  private readonly room: ReservedRoom;
  private readonly background: BackgroundWork;
  private readonly reclaimer: SpaceReclaimer;
  private readonly commits: CommitQueue;
  private readonly scans: FullScans;
  private readonly reads: HeldReads;
  private readonly spare = new SpareBatches();
  private lock: FileLock | undefined;
  private closing: Promise<void> | undefined;
  private dropped_: readonly DroppedEnd[] = [];

  constructor(context: DatabaseContext) {
    const { parts } = context;
    this.context = context;
    const tables = new TableCache(context, parts.Table);
    const currentFile = new parts.CurrentFile(context);
    this.obsolete = new ObsoleteFiles(context, tables);
    const versions = new parts.VersionSet(context, tables, currentFile, this.obsolete, parts.LogWriter);
    this.state = {
      memtable: new Memtable(context.options.writeBufferBytes, context.host.memory),
      immutable: undefined,
      fullDisk: undefined,
      stuck: new Map(),
      log: new parts.WriteAheadLog(context),
      mark: new SyncedMark(context),
      versions,
      tables,
      snapshots: new SnapshotList((sequence) => {
        if (sequence < versions.lastSequence) this.reclaimer.schedule();
      }),
      changed: new Condition(),
    };
    this.reads = new HeldReads(context, () => this.background.collectSoon());
    this.room = new ReservedRoom(context, this.state, this.reads);
    this.background = new BackgroundWork(context, this.state, this.obsolete, this.room);
    this.reclaimer = new SpaceReclaimer(context, this.state, this.background, () => this.flush());
    this.commits = new CommitQueue(context, this.state, this.room, this.background, this.reclaimer);
    this.scans = new FullScans(context, this.state, this.commits, this.obsolete, this.background);
    context.health.onFailure((error) => {
      context.trace({ kind: "database-failed", reason: reasonOf(error) });
      this.state.changed.notify();
    });
  }

  /**
   * Takes the lock and recovers the content. Call it once, before anything else. See {@link openDatabase} for the
   * errors.
   */
  async open(mode?: RecoveryMode): Promise<void> {
    const { context, state } = this;
    const recovery = new context.parts.Recovery(context, state, new context.parts.CurrentFile(context), this.obsolete);
    await recovery.prepareDirectory();
    this.lock = await (context.hooks.lock?.() ?? this.takeLock());
    context.health.guardedBy(this.lock);
    try {
      if (context.standalone && context.hooks.lock === undefined) await context.held.hold("lock", LOCK_NAME);
      if (context.reserve !== undefined) await context.reserve.open();
      await recovery.run(mode);
      this.dropped_ = recovery.dropped;
      if (context.reserve !== undefined && !context.health.failed) await this.room.adjust();
    } catch (error) {
      context.health.close();
      await this.releaseAll([]);
      throw error;
    }
    const { current, lastSequence } = state.versions;
    context.trace({
      kind: "database-opened",
      version: current.number,
      files: current.files().length,
      sequence: lastSequence,
    });
    context.show?.({ kind: "database", look: () => (context.health.isClosed ? undefined : lookAt(state)) });
    this.background.schedule();
    this.reclaimer.schedule();
  }

  /**
   * Reads the value of `key`; undefined when it has none. The caller owns the bytes.
   *
   * @throws CorruptionError, TableMissingError, FileSystemError, DatabaseClosedError
   */
  async get(key: Uint8Array, options?: ReadOptions): Promise<Uint8Array | undefined> {
    const found = this.lookup(key, options);
    const value = found instanceof Promise ? await found : found;
    if (this.context.cpu.due) await this.context.cpu.pay();
    return value;
  }

  /** Like {@link get}, but answers without a promise when memtable and caches suffice. May also throw directly. */
  lookup(key: Uint8Array, options?: ReadOptions): MaybePromise<Uint8Array | undefined> {
    const { context, state } = this;
    context.health.assertOpen();
    assertBytes(key, "a key");
    checkOptionNames(options, READ_OPTIONS);
    context.cpu.charge(context.options.cpuCosts.read);
    context.counters.gets++;
    const sequence = this.sequenceOf(options);
    // All memtables and tables have filters with the same hash.
    const hash = bloomHash(key, 0, key.length);
    let found: LookupResult = state.memtable.get(key, sequence, hash);
    if (found === undefined && state.immutable !== undefined) found = state.immutable.get(key, sequence, hash);
    if (found === undefined) {
      const version = state.versions.current;
      const stored = version.get(ownBytes(key), sequence, hash);
      if (stored instanceof Promise) return this.reads.value(version, stored);
      found = stored;
    }
    return found ?? undefined;
  }

  /** Sets the value of `key`. Both are copied. See {@link write}. */
  put(key: Uint8Array, value: Uint8Array, options?: WriteOptions): Promise<void> {
    return this.writeOne(options, (batch) => batch.put(key, value));
  }

  /** Removes `key`, which is copied, whether or not it has a value. See {@link write}. */
  delete(key: Uint8Array, options?: WriteOptions): Promise<void> {
    return this.writeOne(options, (batch) => batch.delete(key));
  }

  /**
   * Removes all keys from `from` up to, but not including, `to`, at the cost of one write. Both are copied. See
   * {@link write}.
   *
   * @throws RangeError when `from` does not come before `to`
   */
  deleteRange(from: Uint8Array, to: Uint8Array, options?: WriteOptions): Promise<void> {
    return this.writeOne(options, (batch) => batch.deleteRange(from, to));
  }

  /**
   * Makes all changes of a batch, or none. The batch must not change before the write is done.
   *
   * @returns the sequence number of its last change: its position in the order of all writes
   * @throws DatabaseFailedError a write failed, now or earlier; nobody knows whether a recovery will find this one
   * @throws FileSystemError ENOSPC the disk of a standalone host is full; nothing was written, and deletions still work
   * @throws DatabaseClosedError, InvalidOptionError
   */
  async write(batch: WriteBatch, options?: WriteOptions): Promise<number> {
    checkOptionNames(options, WRITE_OPTIONS);
    this.context.health.assertWritable();
    if (batch.isSealed) throw new TypeError("a write batch can be in one write at a time; await the first");
    batch.seal(true);
    try {
      return await this.commits.commit(batch, options?.sync ?? this.context.options.sync);
    } finally {
      batch.seal(false);
    }
  }

  /** Keeps the current content readable until the snapshot is released. */
  snapshot(): Snapshot {
    this.context.health.assertOpen();
    if (this.state.snapshots.count > 0) this.context.reached(ENGINE_MARKS.twoSnapshots);
    return this.state.snapshots.take(this.state.versions.lastSequence);
  }

  /** Iterates over the current content, or over that of a snapshot. Close the iterator. */
  iterator(options: IteratorOptions = {}): DatabaseIterator {
    const { context, state } = this;
    context.health.assertOpen();
    checkOptionNames(options, ITERATOR_OPTIONS);
    const memtables = state.immutable === undefined ? [state.memtable] : [state.memtable, state.immutable];
    const sequence = this.sequenceOf(options);
    return this.reads.iterator(memtables, state.versions.current, sequence, options);
  }

  /**
   * Writes the memtable to a table. Resolves when that is durable.
   *
   * @throws FileSystemError ENOSPC when the disk is full; the database keeps trying
   * @throws DatabaseFailedError, DatabaseClosedError
   */
  async flush(): Promise<void> {
    const { context, state } = this;
    context.health.assertWritable();
    // Behind writes that wait for space on the disk, the flush would never get its turn.
    if (!context.standalone) this.assertRoom();
    state.stuck.get("flush")?.wake();
    await this.commits.rotate();
    if (context.standalone) {
      await context.held.check();
      context.health.assertHealthy();
    }
    while (state.immutable !== undefined) {
      context.health.assertHealthy();
      // A compaction that waits for room must not stop the flush of the deletions that make it.
      const full = context.standalone ? state.stuck.get("flush")?.error : state.fullDisk;
      if (full !== undefined) throw full;
      if (this.background.hasStopped) throw new DatabaseClosedError("database");
      await state.changed.wait();
    }
  }

  /**
   * Compacts the tables that overlap [from, to], level by level, down to the deepest that has any. Of those keys, only
   * the values that a reader can see remain. An undefined end is open.
   */
  async compactRange(from?: Uint8Array, to?: Uint8Array): Promise<void> {
    const range = { from: ownKey(from, "a key"), to: ownKey(to, "a key") };
    await this.flush();
    for (const compacted of this.background.compactWhole([range], "manual")) await compacted;
    if (this.context.reserve !== undefined) await this.room.trim();
  }

  /**
   * Checks everything on disk, past all caches, while reads and writes go on: every block of every table with its
   * checksum, the order of its keys, its index and filter; the counts and bounds in the manifest; how tables and levels
   * fit together; the manifest itself; and every record of the logs that are needed.
   *
   * @returns what was read, all of it sound
   * @throws CorruptionError, TableMissingError the first damage found
   * @throws DatabaseFailedError, DatabaseClosedError, UnsupportedFormatError, FileSystemError
   */
  async verify(): Promise<VerificationReport> {
    this.context.health.assertWritable();
    return this.scans.verify();
  }

  /**
   * Copies the database, as it is between two writes, while reads and writes go on. The copy can be opened on its own.
   * When this resolves, the copy is durable, including writes that were not synced here. After a crash meanwhile, there
   * is no copy at all.
   *
   * @param directory a path on the same mount that does not exist yet; its parent must exist
   * @returns the sequence number of the last write in the copy
   * @throws CheckpointTargetError the path exists, or another checkpoint is being made there
   * @throws CorruptionError a log is damaged or missing, or a table was replaced
   * @throws DatabaseFailedError, DatabaseClosedError, FileSystemError
   */
  async checkpoint(directory: string, options?: CheckpointOptions): Promise<number> {
    this.context.health.assertWritable();
    checkOptionNames(options, CHECKPOINT_OPTIONS);
    return this.scans.checkpoint(normalizePath(this.context.fs, directory), options);
  }

  /**
   * Deletes the obsolete files to which the hook `mayDelete` agrees: see {@link EngineHooks.mayDelete}.
   *
   * @param onDelete called with each file's name right before it is deleted
   */
  deleteObsoleteFiles(onDelete?: (file: string) => void): Promise<void> {
    return this.obsolete.deleteDue(onDelete);
  }

  /** Files that the database no longer needs and has not deleted yet, with the time since when. */
  get obsoleteFiles(): ReadonlyMap<string, MonotonicTime> {
    return this.obsolete.files;
  }

  /** Returns the state of the database and counts of what it has done since it was opened. */
  metrics(): DatabaseMetrics {
    const { state } = this;
    return metricsOf(this.context.counters, state.versions.current, {
      scores: this.background.scores(),
      memtableBytes: state.memtable.size,
      immutableBytes: state.immutable?.size ?? 0,
      blockCacheBytes: state.tables.blockBytes,
      openTables: state.tables.openCount,
      obsoleteFiles: this.obsolete.files.size,
      snapshots: state.snapshots.count,
    });
  }

  /**
   * Resolves when no flush or compaction is running or due.
   *
   * @throws FileSystemError ENOSPC while one waits for space on the disk
   * @throws DatabaseFailedError
   */
  async settled(): Promise<void> {
    this.reclaimer.hurry();
    while (!this.background.idle || !this.reclaimer.idle) {
      this.context.health.assertHealthy();
      this.assertRoom();
      await this.state.changed.wait();
    }
    // A failed database starts no more work, even if some is due.
    this.context.health.assertHealthy();
  }

  /** Whether the database refuses writes because something failed or its lock was lost. Reads still work. */
  get failed(): boolean {
    return !this.context.health.healthy;
  }

  /** Why the database refuses writes, with the first failure as the `cause`; undefined while it accepts them. */
  get failure(): DatabaseFailedError | undefined {
    return this.context.health.refusal();
  }

  /** Why a flush or compaction waits for space on the disk, and writes may have to; undefined while none does. */
  get fullDisk(): FileSystemError | undefined {
    return this.state.fullDisk;
  }

  /**
   * What opening has dropped from the logs after a crash. It looked like a write that the crash has torn, but damage can
   * look the same.
   */
  get dropped(): readonly DroppedEnd[] {
    return this.dropped_;
  }

  /** The version of tables that reads see. */
  get version(): Version {
    return this.state.versions.current;
  }

  /** The sequence number of the last visible write. */
  get lastSequence(): number {
    return this.state.versions.lastSequence;
  }

  /**
   * The sequence number of the last synced write since the database was opened, visible or not yet; 0 if there is none.
   */
  get syncedSequence(): number {
    return this.commits.synced;
  }

  /**
   * Closes the database: waits for running writes and background work, syncs the log and releases everything. Open
   * iterators are closed. On a standalone host it records where the logs end, so the next opener notices any loss.
   *
   * @throws the first error, after everything has been released
   */
  close(): Promise<void> {
    this.closing ??= this.closeOnce();
    return this.closing;
  }

  /** @throws FileSystemError ENOSPC while a flush or compaction waits for space on the disk */
  private assertRoom(): void {
    if (this.state.fullDisk !== undefined) throw this.state.fullDisk;
  }

  private sequenceOf(options: ReadOptions | undefined): number {
    const snapshot = options?.snapshot ?? undefined;
    return snapshot === undefined ? this.state.versions.lastSequence : this.state.snapshots.sequenceOf(snapshot);
  }

  private async closeOnce(): Promise<void> {
    const { context, state } = this;
    const { health } = context;
    health.close();
    state.changed.notify();
    await this.scans.ended();
    await this.commits.idle();
    await this.background.stop();
    if (context.standalone) await this.reclaimer.stop();
    const errors: unknown[] = [];
    if (!health.failed) await collect(errors, () => (context.standalone ? this.recordClose() : state.log.sync()));
    // Report the failure if no caller has seen it. After a clean close, callers assume that everything is durable.
    else if (!health.reported) errors.push(health.failedError());
    // Otherwise the next opener would take a log that somebody has cut for one that a crash has torn.
    if (context.held.hasLostLog)
      await collect(errors, () => state.versions.recordLogEnds(state.log.syncedFrom(state.versions.logNumber)));
    if (context.reserve !== undefined && health.healthy) await collect(errors, () => this.room.close());
    await this.releaseAll(errors);
    context.trace({ kind: "database-closed" });
    if (errors.length > 0) throw errors[0];
  }

  /** Makes the logs durable, and then records in a new manifest where they end. */
  private async recordClose(): Promise<void> {
    const { log, versions, mark } = this.state;
    // Even a log without writes must show that it belongs to the manifest.
    await log.nameOwner();
    await log.sync();
    await versions.apply({ added: [], deleted: [], closedLogs: log.syncedFrom(versions.logNumber) });
    await mark.remove();
    await this.obsolete.collect();
  }

  /** Releases everything, even if some of it fails. */
  private async releaseAll(errors: unknown[]): Promise<void> {
    const { state } = this;
    this.reads.closeIterators();
    await collect(errors, () => state.tables.close());
    await collect(errors, () => state.log.close());
    await collect(errors, () => state.versions.close());
    const { reserve, standalone } = this.context;
    if (standalone) await collect(errors, () => state.mark.close());
    if (reserve !== undefined) await collect(errors, () => reserve.close());
    // The lock comes last: no other instance may start before everything else is released.
    await collect(errors, async () => this.lock?.release());
  }

  /**
   * Keeps other writers out. Without the lock, two writers would delete each other's files, since they look like
   * leftovers.
   */
  private async takeLock(): Promise<FileLock> {
    const { fs, directory } = this.context;
    try {
      return await fs.lock(this.context.path(LOCK_NAME));
    } catch (error) {
      if (isFileSystemError(error, "EAGAIN")) throw new DatabaseLockedError(directory, { cause: error });
      throw error;
    }
  }

  private async writeOne(options: WriteOptions | undefined, fill: (batch: WriteBatch) => void): Promise<void> {
    this.context.health.assertWritable();
    checkOptionNames(options, WRITE_OPTIONS);
    const batch = this.spare.take();
    fill(batch);
    await this.commits.commit(batch, options?.sync ?? this.context.options.sync);
    this.spare.giveBack(batch);
  }
}

async function collect(errors: unknown[], action: () => Promise<unknown>): Promise<void> {
  try {
    await action();
  } catch (error) {
    errors.push(error);
  }
}
