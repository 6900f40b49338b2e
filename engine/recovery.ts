import { type FileHandle, OpenFlag } from "../host/file-system.ts";
import { FileSystemError, isFileSystemError } from "../host/file-system-error.ts";
import { MalformedBytesError } from "./base/coding.ts";
import type { DatabaseContext } from "./parts.ts";
import { recordBatch } from "./record-batch.ts";
import type { CurrentFile } from "./version/current-file.ts";
import type { EngineState } from "./engine-state.ts";
import { CorruptionError, DatabaseExistenceError, emptyLog } from "./base/errors.ts";
import { readFully } from "./base/file-io.ts";
import {
  CURRENT_NAME,
  logName,
  logNumbers,
  manifestName,
  nextLogName,
  nextLogNumber,
  parentPath,
  parseFileName,
} from "./base/file-names.ts";
import type { LogTail } from "./log/log-reader.ts";
import { ManifestReader } from "./version/manifest-reader.ts";
import { ENGINE_MARKS } from "./marks.ts";
import { Memtable } from "./memtable.ts";
import { checkNeededLogs, expectedLog } from "./needed-logs.ts";
import { ownFiles } from "./own-files.ts";
import { checkSynced, readSyncedMark } from "./synced-mark.ts";
import type { ObsoleteFiles } from "./version/obsolete-files.ts";
import type { NewTable } from "./version/version-edit.ts";
import { EMPTY_STATE, type VersionState } from "./version/version-state.ts";
import { batchCount, batchSequence } from "./write-batch.ts";

/**
 * How to recover. After a full disk has stopped the "usual" way, "tidy" first deletes unfinished files. "reading" does
 * that too, but keeps the logs in memory and writes nothing.
 */
export type RecoveryMode = "usual" | "tidy" | "reading";

/** The end of a log that a recovery has dropped. */
export interface DroppedEnd {
  /** The log's name within the database's directory. */
  readonly file: string;
  /** Where its last complete write ends. */
  readonly offset: number;
  /** How many bytes followed, without the zeros at the end. */
  readonly bytes: number;
}

/**
 * Recovers a database from its files, or creates a new one.
 *
 * It reads CURRENT, the manifest that CURRENT names, then the logs that the manifest still needs, in order, and writes
 * their content to tables. Then it begins a new manifest and a new log, so that nothing is ever appended to a file that
 * a crash may have torn. It deletes old files only when the new state is durable. So a crash during recovery leaves
 * what the next recovery needs.
 */
export class Recovery {
  /** Only on a standalone host. */
  readonly dropped: DroppedEnd[] = [];
  private readonly context: DatabaseContext;
  private readonly state: EngineState;
  private readonly currentFile: CurrentFile;
  private readonly obsolete: ObsoleteFiles;
  private readonly flushed: NewTable[] = [];
  /** The sequence number that the next record must have; the logs' records follow each other without gaps. */
  private expectedSequence: number | undefined;
  private writes = true;

  constructor(context: DatabaseContext, state: EngineState, currentFile: CurrentFile, obsolete: ObsoleteFiles) {
    this.context = context;
    this.state = state;
    this.currentFile = currentFile;
    this.obsolete = obsolete;
  }

  /** Creates the directory if the options say so. Call it before locking. @throws DatabaseExistenceError */
  async prepareDirectory(): Promise<void> {
    const { fs, directory, options } = this.context;
    if (options.createIfMissing) {
      try {
        await fs.mkdir(directory);
      } catch (error) {
        if (!isFileSystemError(error, "EEXIST")) throw error;
      }
      return;
    }
    try {
      await fs.stat(this.context.path(CURRENT_NAME));
    } catch (error) {
      if (isFileSystemError(error, "ENOENT")) throw new DatabaseExistenceError(directory, false, { cause: error });
      throw error;
    }
  }

  /** Recovers the database. The caller holds the lock. */
  async run(mode: RecoveryMode = "usual"): Promise<void> {
    const { context, state } = this;
    const { versions } = state;
    const listed = await context.fs.readdir(context.directory);
    const isThere = listed.includes(CURRENT_NAME);
    // A later attempt finds the database that the first has created.
    if (isThere && context.options.errorIfExists && mode === "usual")
      throw new DatabaseExistenceError(context.directory, true);
    const manifest = isThere ? await this.readManifest() : undefined;
    const names = context.standalone ? await ownFiles(context, listed, manifest?.state ?? EMPTY_STATE) : listed;
    const own = new Set(names);
    for (const name of listed) {
      const number = parseFileName(name)?.number ?? 0;
      // An edit that this recovery cannot see, but a later one may, can name a file that no manifest mentions now, as
      // after a write with an unknown outcome. So no other file may get its number.
      if (own.has(name)) versions.markFileNumberUsed(number);
      else versions.avoidFileNumber(number);
    }
    if (manifest === undefined) {
      await this.create(names);
    } else {
      this.checkFiles(manifest.state, names, manifest.name);
      versions.restore(manifest.state);
    }
    const logs = logNumbers(names, versions.logNumber);
    const next = nextLogNumber(names, logs.at(-1) ?? versions.logNumber);
    checkNeededLogs(versions.recorded, next === undefined ? logs : [...logs, next]);
    if (mode !== "usual") await this.removeUnfinished(names, manifest);
    this.writes = mode !== "reading" || manifest === undefined;
    for (const [index, number] of logs.entries()) {
      await this.replay(number, this.tailOf(index, logs));
    }
    if (next !== undefined) await this.replay(next, "torn", nextLogName(next));
    if (context.standalone) await this.checkLogEnd(logs.at(-1) ?? versions.logNumber);
    if (!this.writes) {
      const full = new FileSystemError("ENOSPC", "open", context.directory);
      full.message +=
        ": the disk is full and the database has no reserve left, so it can only be read; free some space";
      context.health.fail(full);
      // Nothing was written, so closing has nothing to report.
      context.health.failedError();
      return;
    }
    await this.flush(state.memtable);
    state.memtable = new Memtable(context.options.writeBufferBytes, context.host.memory);

    const logNumber = versions.newFileNumber();
    // This migrates a database of format 1: its logs, which name no owner, are in tables now.
    const identity = versions.recorded.identity ?? (context.standalone ? context.newIdentity() : undefined);
    const session = identity === undefined ? undefined : context.newIdentity();
    await versions.apply({ added: this.flushed, deleted: [], logNumber, identity, session, logBegun: false });
    // The new log begins after the manifest that makes all others obsolete is durable. So every log that has a
    // successor was synced.
    await state.log.begin(logNumber, session);
    if (session !== undefined) await versions.apply({ added: [], deleted: [], logBegun: true });
    context.trace({
      kind: "recovery-finished",
      version: versions.current.number,
      logs: logs.length,
      sequence: versions.lastSequence,
    });

    const tables = new Set(versions.current.files().map((file) => file.number));
    this.obsolete.sweep(names, { manifest: versions.manifestNumber, log: logNumber, tables });
    await this.obsolete.collect();
  }

  /** How a log may end. Each was synced before the next got its name, so only the newest may be torn. */
  protected tailOf(index: number, logs: readonly number[]): LogTail {
    return index === logs.length - 1 ? "torn" : "complete";
  }

  /**
   * Makes the name of a new database's directory durable. Without this sync, a power loss can take the whole database,
   * including synced writes.
   */
  protected syncParentDirectory(): Promise<void> {
    return this.context.fs.syncDirectory(parentPath(this.context.directory));
  }

  private async create(names: readonly string[]): Promise<void> {
    for (const name of names) {
      const { kind, number = 0 } = parseFileName(name) ?? {};
      // A new database gets CURRENT before any table or log, so this was a database once. Creating a new one would hide
      // the loss.
      if (
        kind === "table" ||
        kind === "log" ||
        kind === "next-log" ||
        (kind === "manifest" && this.context.standalone && (await this.wasInUse(number)))
      ) {
        throw new CorruptionError(CURRENT_NAME, undefined, `it is missing, but ${name} is there`);
      }
    }
    if (this.context.directory !== "/") await this.syncParentDirectory();
  }

  /** Whether a manifest shows that its database could take writes. Crashes during a creation leave other manifests. */
  private async wasInUse(manifest: number): Promise<boolean> {
    const { context } = this;
    const handle = await context.fs.open(context.path(manifestName(manifest)), OpenFlag.READ);
    const reader = new ManifestReader(context.parts.LogReader, handle, manifest, "growing");
    try {
      await reader.read();
    } finally {
      await handle.close();
    }
    return reader.state.logBegun === true || reader.state.closedLogs !== undefined;
  }

  /**
   * Makes room by deleting what was begun after the manifest's last edit, such as the tables of a recovery that met a
   * full disk. Older files wait for the usual sweep: a power loss could still bring back a version that needs them.
   */
  private async removeUnfinished(names: readonly string[], manifest: ManifestReader | undefined): Promise<void> {
    const { context } = this;
    const first = Math.max(manifest?.state.nextFileNumber ?? 1, (manifest?.number ?? 0) + 1);
    for (const name of names) {
      const { kind, number = 0 } = parseFileName(name) ?? {};
      if (number >= first && kind !== "log" && kind !== "next-log") await context.fs.unlink(context.path(name));
    }
  }

  private async readManifest(): Promise<ManifestReader> {
    const { context } = this;
    const number = await this.currentFile.read();
    const name = manifestName(number);
    context.trace({ kind: "recovery-started", manifest: name });
    let handle;
    try {
      handle = await context.fs.open(context.path(name), OpenFlag.READ);
    } catch (error) {
      if (!isFileSystemError(error, "ENOENT")) throw error;
      throw new CorruptionError(CURRENT_NAME, 0, `it names ${name}, which is missing`, { cause: error });
    }
    try {
      const reader = new ManifestReader(context.parts.LogReader, handle, number, "torn");
      const edits = await reader.read();
      if (edits === 0) throw new CorruptionError(name, 0, "it holds no whole version edit");
      if (reader.tornAt !== undefined) context.reached(ENGINE_MARKS.tornManifest);
      return reader;
    } finally {
      await handle.close();
    }
  }

  /**
   * Checks that the files the manifest needs exist. Damage to the last edit of a manifest looks like the torn end that
   * a crash leaves. But files are deleted only after the edit that made them obsolete is durable, so if a needed file
   * is missing, there was another edit.
   *
   * @throws CorruptionError
   */
  private checkFiles(state: VersionState, names: readonly string[], manifest: string): void {
    const present = new Set(names);
    for (const file of state.levels.flat()) {
      if (!present.has(file.name))
        throw new CorruptionError(manifest, undefined, `it names ${file.name}, which is missing`);
    }
    const needed = logName(state.logNumber);
    if (present.has(needed)) return;
    // Without a later log, it may never have begun: a recovery records its number first.
    const later = names.find((name) => {
      const file = parseFileName(name);
      return (file?.kind === "log" || file?.kind === "next-log") && file.number > state.logNumber;
    });
    if (later === undefined) return;
    throw new CorruptionError(manifest, undefined, `it needs ${needed}, which is missing, before ${later}`);
  }

  private async checkLogEnd(newest: number): Promise<void> {
    const { recorded } = this.state.versions;
    checkSynced(await readSyncedMark(this.context, recorded), recorded, (this.expectedSequence ?? 1) - 1, newest);
  }

  private async noteDropped(handle: FileHandle, file: string, offset: number): Promise<void> {
    const rest = new Uint8Array(Math.max(0, (await handle.stat()).size - offset));
    await readFully(handle, rest, 0, rest.length, offset);
    const bytes = rest.findLastIndex((byte) => byte !== 0) + 1;
    if (bytes > 0) this.dropped.push({ file, offset, bytes });
  }

  private async replay(number: number, tail: LogTail, name = logName(number)): Promise<void> {
    const { context, state } = this;
    const handle = await context.fs.open(context.path(name), OpenFlag.READ);
    let records = 0;
    try {
      const reader = new context.parts.LogReader(handle, name, number, tail);
      reader.expect(expectedLog(state.versions.recorded, number));
      let droppedFrom: number | undefined;
      for (;;) {
        const offset = reader.offset;
        const record = await reader.next();
        if (record === undefined) {
          if (reader.tornAt !== undefined) droppedFrom = reader.offset;
          break;
        }
        // A power loss may have taken the end of the log before. Nothing in this one was durable then, so it goes too.
        if (records === 0 && name !== logName(number) && batchSequence(record) !== this.expectedSequence) {
          droppedFrom = 0;
          break;
        }
        records++;
        this.replayRecord(record, name, offset);
        // A write that was logged just before a crash becomes visible only here.
        if (this.writes && context.host.recorder !== undefined) recordBatch(context, record, { kind: "key-replayed" });
        context.cpu.charge(context.options.cpuCosts.byte * record.length);
        const payment = context.cpu.pay();
        if (payment !== undefined) await payment;
        if (this.writes && state.memtable.size >= context.options.writeBufferBytes) {
          context.reached(ENGINE_MARKS.flushInRecovery);
          await this.flush(state.memtable);
          state.memtable = new Memtable(context.options.writeBufferBytes, context.host.memory);
        }
      }
      if (records === 0 && tail === "complete") throw emptyLog(name);
      if (reader.tornAt !== undefined) context.reached(ENGINE_MARKS.tornLog);
      if (droppedFrom !== undefined && context.standalone) await this.noteDropped(handle, name, droppedFrom);
      context.trace({
        kind: "recovery-log-replayed",
        log: number,
        records,
        bytes: reader.offset,
        tornAt: reader.tornAt,
      });
    } finally {
      await handle.close();
    }
  }

  private replayRecord(record: Uint8Array, name: string, offset: number): void {
    const { versions, memtable } = this.state;
    try {
      memtable.addBatch(record);
      this.context.show?.({ kind: "batch", record });
    } catch (error) {
      if (!(error instanceof MalformedBytesError)) throw error;
      throw new CorruptionError(name, offset, error.message, { cause: error });
    }
    const first = batchSequence(record);
    this.checkContinuity(first, name, offset);
    const last = first + batchCount(record) - 1;
    this.expectedSequence = last + 1;
    if (last > versions.lastSequence) versions.lastSequence = last;
  }

  /** @throws CorruptionError when a record does not follow the one before it, so that one between them is missing */
  protected checkContinuity(first: number, name: string, offset: number): void {
    if (this.expectedSequence !== undefined && first !== this.expectedSequence) {
      throw new CorruptionError(
        name,
        offset,
        `writes ${this.expectedSequence} to ${first - 1} are missing before this record`,
      );
    }
  }

  private async flush(memtable: Memtable): Promise<void> {
    if (memtable.count === 0) return;
    const { context, state } = this;
    const table = await new context.parts.FlushJob(context).run(memtable, state.versions.newFileNumber());
    this.flushed.push({ level: 0, table });
    memtable.release();
  }
}
