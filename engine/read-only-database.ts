import type { DatabaseLook } from "./base/exhibits.ts";
import { OpenFlag } from "../host/file-system.ts";
import { isFileSystemError } from "../host/file-system-error.ts";
import { assertBytes, ownBytes } from "./base/bytes.ts";
import type { DatabaseContext } from "./parts.ts";
import type { CurrentFile } from "./version/current-file.ts";
import type { DatabaseIterator } from "./database-iterator.ts";
import {
  CorruptionError,
  DatabaseExistenceError,
  DatabaseReplacedError,
  LogMissingError,
  ManifestUnavailableError,
} from "./base/errors.ts";
import { manifestName } from "./base/file-names.ts";
import { checkOptionNames } from "./base/option-names.ts";
import { type IteratorOptions, RANGE_OPTIONS } from "./iterator-bounds.ts";
import { type FollowedLogs, type LogFollower, NO_LOGS } from "./log-follower.ts";
import { continues, isInPlace } from "./version/manifest-lineage.ts";
import { ManifestReader } from "./version/manifest-reader.ts";
import type { MaybePromise } from "./base/maybe-promise.ts";
import type { Memtable } from "./memtable.ts";
import { Mutex } from "./base/mutex.ts";
import { HeldReads } from "./held-reads.ts";
import { bloomHash } from "./table/bloom-filter.ts";
import { checkSynced, readSyncedMark } from "./synced-mark.ts";
import { TableCache } from "./table/table-cache.ts";
import { joinNumbers, type TableFile } from "./table/table-file.ts";
import { Verification, type VerificationReport } from "./verification.ts";
import { Version } from "./version/version.ts";
import { EMPTY_STATE, type VersionState } from "./version/version-state.ts";

/** How often to read CURRENT when the manifest it names disappears before it can be opened. */
const MANIFEST_ATTEMPTS = 3;

/**
 * Reads a database that another instance is writing; {@link openReadOnlyDatabase} creates it. It takes no lock and
 * never creates, changes or deletes a file.
 *
 * It serves the version it holds until {@link refresh} adopts a newer one. The writer does not know about it and may
 * delete tables that the version names: reads that need one fail with TableMissingError, and succeed after a refresh.
 */
export class ReadOnlyDatabase {
  private readonly context: DatabaseContext;
  private readonly currentFile: CurrentFile;
  private readonly tables: TableCache;
  private readonly refreshes = new Mutex();
  private readonly reads: HeldReads;
  private manifest: ManifestReader | undefined;
  private state: VersionState = EMPTY_STATE;
  private version_: Version;
  private readonly follower: LogFollower;
  private logs: FollowedLogs = NO_LOGS;

  constructor(context: DatabaseContext) {
    this.context = context;
    this.currentFile = new context.parts.CurrentFile(context);
    this.tables = new TableCache(context, context.parts.Table);
    this.follower = new context.parts.LogFollower(context);
    this.reads = new HeldReads(context, () => undefined);
    this.version_ = this.makeVersion(EMPTY_STATE).acquire();
    context.show?.({ kind: "database", look: () => this.look() });
  }

  private look(): DatabaseLook | undefined {
    if (this.context.health.isClosed || this.state === EMPTY_STATE) return undefined;
    const { levels, flushedSequence: flushed } = this.state;
    return { sequence: this.visibleSequence(), flushed, levels, writes: false };
  }

  /** The version that reads see. */
  get version(): Version {
    return this.version_;
  }

  /** Reads see writes up to this sequence number. */
  get lastSequence(): number {
    return this.visibleSequence();
  }

  /** The name of the current manifest. */
  get manifestName(): string | undefined {
    return this.manifest?.name;
  }

  /**
   * Adopts what CURRENT and the manifest say now. After an error, the version is unchanged, and refreshing again may
   * help.
   *
   * @param confirm called after everything new was read and before reads see any of it. If it throws, they never do
   * @returns whether anything is new
   * @throws DatabaseExistenceError there is no CURRENT
   * @throws ManifestUnavailableError the manifest is missing or not readable yet
   * @throws DatabaseReplacedError the directory has another database now, or an older copy; reads fail from then on
   * @throws LogMissingError a log that the manifest needs is missing
   * @throws CorruptionError, UnsupportedFormatError, FileSystemError, DatabaseClosedError
   */
  refresh(confirm?: () => Promise<void>): Promise<boolean> {
    return this.refreshes.run(() => this.refreshOnce(confirm));
  }

  /**
   * Reads the value of `key` in the version it holds; undefined when it has none. The caller owns the bytes.
   *
   * @throws TableMissingError the writer has deleted a table that is needed
   * @throws CorruptionError, FileSystemError, DatabaseClosedError
   */
  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    const found = this.lookup(key);
    const value = found instanceof Promise ? await found : found;
    if (this.context.cpu.due) await this.context.cpu.pay();
    return value;
  }

  /** Like {@link get}, but answers without a promise when the caches suffice. May also throw directly. */
  lookup(key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    const { context } = this;
    this.assertReadable();
    assertBytes(key, "a key");
    context.cpu.charge(context.options.cpuCosts.read);
    const sequence = this.visibleSequence();
    const hash = bloomHash(key, 0, key.length);
    for (const memtable of this.memtables()) {
      const found = memtable.get(key, sequence, hash);
      if (found !== undefined) return found ?? undefined;
    }
    const version = this.version_;
    const stored = version.get(ownBytes(key), sequence, hash);
    return stored instanceof Promise ? this.reads.value(version, stored) : (stored ?? undefined);
  }

  /** Iterates over the current version; a refresh does not affect it. Close the iterator. */
  iterator(options: Omit<IteratorOptions, "snapshot"> = {}): DatabaseIterator {
    this.assertReadable();
    checkOptionNames(options, RANGE_OPTIONS);
    return this.reads.iterator(this.memtables(), this.version_, this.visibleSequence(), options);
  }

  /**
   * Checks every table of the version it holds, past all caches: see Database.verify. Skips the writer's manifest and
   * logs, which change meanwhile.
   *
   * @returns what was read, all of it sound
   * @throws CorruptionError the first damage found
   * @throws TableMissingError the writer has deleted a table of this version
   * @throws UnsupportedFormatError, FileSystemError, DatabaseClosedError
   */
  async verify(): Promise<VerificationReport> {
    this.assertReadable();
    const verification = new Verification(this.context);
    const version = this.version_.acquire();
    try {
      await verification.checkVersion(version);
    } finally {
      version.release();
    }
    return verification.report;
  }

  /** Closes the open files. Changes nothing on disk. */
  async close(): Promise<void> {
    if (this.context.health.isClosed) return;
    this.context.health.close();
    await this.refreshes.run(async () => {
      this.reads.closeIterators();
      await this.tables.close();
      await this.manifest?.handle.close();
      await this.follower.release(this.logs, NO_LOGS);
    });
  }

  /** @throws DatabaseClosedError, DatabaseReplacedError */
  private assertReadable(): void {
    const { health } = this.context;
    health.assertOpen();
    if (health.failed) throw health.failure;
  }

  /** Ends all reading: whatever this instance has in memory is of a database that is no longer there. */
  private replaced(): DatabaseReplacedError {
    const error = new DatabaseReplacedError(this.context.directory);
    this.context.health.fail(error);
    return error;
  }

  /** The memtables read from the logs, the newest first. */
  private memtables(): readonly Memtable[] {
    return this.logs.logs.map((log) => log.memtable).reverse();
  }

  /** Reads see entries up to this sequence number. */
  private visibleSequence(): number {
    if (this.context.options.followLog === "no") return this.state.lastSequence;
    // Do not use the manifest's last sequence number: some of those writes may not have been read from the logs yet.
    return Math.max(this.state.flushedSequence, this.logs.sequence);
  }

  /** Reads the number of the manifest that CURRENT names, as this host's mount sees it. */
  private async readCurrent(): Promise<number> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.currentFile.read();
      } catch (error) {
        if (isFileSystemError(error, "ENOENT")) {
          throw new DatabaseExistenceError(this.context.directory, false, { cause: error });
        }
        // The writer has replaced CURRENT since it was opened. Reading it again finds the new one.
        if (!isFileSystemError(error, "ESTALE") || attempt === MANIFEST_ATTEMPTS) throw error;
      }
    }
  }

  /**
   * Whether to switch to another manifest. Numbers only rise, so a lower one comes from a stale copy of CURRENT, and
   * would take readers back in time.
   */
  private mayFollow(number: number): boolean {
    return this.manifest === undefined || number > this.manifest.number;
  }

  private async refreshOnce(confirm?: () => Promise<void>): Promise<boolean> {
    for (let attempt = 1; ; attempt++) {
      this.assertReadable();
      try {
        return await this.takeOver(confirm);
      } catch (error) {
        // The log was flushed and deleted after the manifest was read. The manifest says so by now.
        // Or a writer has opened the database since, and its log does not belong to that manifest.
        const mayBeOld =
          error instanceof LogMissingError || (error instanceof CorruptionError && this.context.standalone);
        if (!mayBeOld || attempt === MANIFEST_ATTEMPTS) throw error;
      }
    }
  }

  private async takeOver(confirm?: () => Promise<void>): Promise<boolean> {
    const { context } = this;
    const held = this.manifest;
    // This comes before CURRENT is read: a writer deletes a manifest only when CURRENT names a later one.
    const isGone = context.standalone && held !== undefined && !(await isInPlace(context, held));
    const number = await this.readCurrent();
    if (held !== undefined && !this.mayFollow(number)) {
      // A local disk has no stale copy of CURRENT.
      if (isGone || (context.standalone && number < held.number)) throw this.replaced();
      await this.readEdits(held);
      return this.install(held, await this.followLogs(held.state, this.logs, confirm));
    }
    const manifest = await this.openManifest(number);
    let logs: FollowedLogs;
    try {
      // A manifest begins with the complete state, so nothing is missing even if several manifests were skipped.
      await this.readEdits(manifest);
      if (manifest.state.versionNumber === 0)
        throw new ManifestUnavailableError(manifest.name, "it has no whole edit yet");
      if (context.standalone && !continues(manifest.state, this.state)) throw this.replaced();
      // A new manifest may come from a recovery, after which a log with a known number may be another file.
      logs = await this.followLogs(manifest.state, NO_LOGS, confirm);
    } catch (error) {
      await manifest.handle.close();
      throw error;
    }
    this.manifest = manifest;
    const changed = await this.install(manifest, logs);
    await held?.handle.close();
    return changed;
  }

  /** Reads the complete edits. An incomplete one is still being written and does not count yet. */
  private async readEdits(manifest: ManifestReader): Promise<void> {
    await manifest.read();
    const { name, tornAt, state } = manifest;
    const offset = tornAt ?? (state.versionNumber === 0 ? 0 : undefined);
    if (offset === undefined) return;
    this.context.trace({ kind: "manifest-incomplete", manifest: name, offset, version: state.versionNumber });
  }

  private async followLogs(
    state: VersionState,
    known: FollowedLogs,
    confirm?: () => Promise<void>,
  ): Promise<FollowedLogs> {
    const follows = this.context.options.followLog !== "no";
    // The mark is read first, so that a running writer's logs have all that it names.
    const isOpening = follows && this.context.standalone && this.manifest === undefined;
    const synced = isOpening ? await readSyncedMark(this.context, state) : 0;
    const logs = follows ? await this.follower.catchUp(state, known) : NO_LOGS;
    try {
      checkSynced(synced, state, logs.sequence, logs.logs.at(-1)?.number ?? state.logNumber);
      if (confirm !== undefined) await confirm();
      return logs;
    } catch (error) {
      await this.follower.release(logs, known);
      throw error;
    }
  }

  private async openManifest(first: number): Promise<ManifestReader> {
    const { context } = this;
    let number = first;
    for (let attempt = 1; ; attempt++) {
      try {
        const handle = await context.fs.open(context.path(manifestName(number)), OpenFlag.READ);
        return new ManifestReader(context.parts.LogReader, handle, number, "growing");
      } catch (error) {
        if (!isFileSystemError(error, "ENOENT") && !isFileSystemError(error, "ESTALE")) throw error;
        if (attempt === MANIFEST_ATTEMPTS) {
          throw new ManifestUnavailableError(manifestName(number), `it is missing, after ${attempt} attempts`, {
            cause: error,
          });
        }
      }
      number = await this.readCurrent();
    }
  }

  /**
   * Adopts the manifest's state together with what was read from the logs. Separately, a write that was flushed
   * meanwhile could be missing from both.
   *
   * @returns whether anything is new
   */
  private async install(manifest: ManifestReader, logs: FollowedLogs): Promise<boolean> {
    const before = { state: this.state, logs: this.logs };
    this.logs = logs;
    if (manifest.state !== this.state) this.replaceVersion(manifest);
    await this.follower.release(before.logs, logs);
    return before.state !== this.state || before.logs.sequence !== logs.sequence;
  }

  private replaceVersion(manifest: ManifestReader): void {
    const state = manifest.state;
    this.state = state;
    const old = this.version_;
    this.version_ = this.makeVersion(state).acquire();
    old.release();
    const files = joinNumbers(this.version_.files());
    this.context.trace({ kind: "manifest-read", manifest: manifest.name, version: state.versionNumber, files });
  }

  private makeVersion(state: VersionState): Version {
    const { context } = this;
    const version = new Version(context, this.tables, state.versionNumber, state.levels, (unused) => {
      this.forget(unused.files());
    });
    for (const file of version.files()) file.references++;
    return version;
  }

  /** Closes tables that no version in use needs. Deleting their files is up to the writer. */
  private forget(files: readonly TableFile[]): void {
    for (const file of files) {
      file.references--;
      if (file.references === 0) this.tables.evict(file.number);
    }
  }
}
