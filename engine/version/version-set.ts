import type { EngineContext } from "../base/context.ts";
import type { CurrentFile } from "./current-file.ts";
import { manifestName } from "../base/file-names.ts";
import type { InternalKey } from "../base/internal-key.ts";
import type { LogWriter } from "../log/log-writer.ts";
import { Mutex } from "../base/mutex.ts";
import type { TableCache } from "../table/table-cache.ts";
import { joinNumbers, type TableFile } from "../table/table-file.ts";
import { Version } from "./version.ts";
import type { ClosedLog, TableChanges, VersionEdit } from "./version-edit.ts";
import { encodeVersionEdit } from "./version-edit.ts";
import { applyEdit, EMPTY_STATE, snapshotEdit, type VersionState } from "./version-state.ts";

/** Receives the files that nothing refers to any more. */
export interface ObsoleteListener {
  tableUnused(file: TableFile): void;
  manifestReplaced(number: number): void;
}

/**
 * The versions of a database that is open for writing: the current one and those that readers still hold, with the
 * manifest that records them.
 */
export class VersionSet {
  protected readonly context: EngineContext;
  private readonly currentFile: CurrentFile;
  private readonly tables: TableCache;
  private readonly obsolete: ObsoleteListener;
  private readonly Writer: typeof LogWriter;
  private readonly mutex = new Mutex();
  private manifest: LogWriter | undefined;
  private state: VersionState = EMPTY_STATE;
  private current_: Version;
  private nextFileNumber = 1;
  private readonly avoided = new Set<number>();

  /** The sequence number of the last complete write. Reads see everything up to it. */
  lastSequence = 0;

  /** @param Writer the class that writes manifests */
  constructor(
    context: EngineContext,
    tables: TableCache,
    currentFile: CurrentFile,
    obsolete: ObsoleteListener,
    Writer: typeof LogWriter,
  ) {
    this.context = context;
    this.tables = tables;
    this.currentFile = currentFile;
    this.obsolete = obsolete;
    this.Writer = Writer;
    this.current_ = this.makeVersion(EMPTY_STATE).acquire();
  }

  get current(): Version {
    return this.current_;
  }

  /** Logs with a lower number are in tables. */
  get logNumber(): number {
    return this.state.logNumber;
  }

  /** The number of the manifest being written; 0 before the first. */
  get manifestNumber(): number {
    return this.manifest?.number ?? 0;
  }

  /** Where the last compaction of a level ended. */
  compactPointer(level: number): InternalKey | undefined {
    return this.state.compactPointers[level];
  }

  /** Starts from the state that a manifest recorded. */
  restore(state: VersionState): void {
    this.state = state;
    this.nextFileNumber = Math.max(this.nextFileNumber, state.nextFileNumber);
    this.lastSequence = Math.max(this.lastSequence, state.lastSequence);
    this.replaceCurrent(state);
  }

  /** Returns a number that no file of this database has had. */
  newFileNumber(): number {
    while (this.avoided.has(this.nextFileNumber)) this.nextFileNumber++;
    return this.nextFileNumber++;
  }

  /**
   * Keeps a number from being given out, because somebody else's file has it. Continuing after it instead would lead
   * from today's `20241226.log` straight to tomorrow's.
   */
  avoidFileNumber(number: number): void {
    this.avoided.add(number);
  }

  /** Marks a number as used, for a file that the manifest does not mention. */
  markFileNumberUsed(number: number): void {
    if (number >= this.nextFileNumber) this.nextFileNumber = number + 1;
  }

  /**
   * Records changes durably in the manifest and makes the resulting version current. Changes run one at a time, in the
   * order of the calls. The tables they add must already be durable, including their names.
   *
   * A failure is final. Nobody knows whether a recovery will find the edit, so neither the tables it adds nor those it
   * replaces may be deleted.
   */
  apply(changes: TableChanges): Promise<Version> {
    return this.mutex.run(() => this.record(changes));
  }

  /** Records where the logs must end, although the database has failed. It writes only to the manifest that is open. */
  recordLogEnds(closedLogs: readonly ClosedLog[]): Promise<void> {
    return this.mutex.run(async () => {
      await this.manifest?.append(encodeVersionEdit(this.complete({ added: [], deleted: [], closedLogs })));
      await this.manifest?.sync();
    });
  }

  /** The state that the manifest records. */
  get recorded(): VersionState {
    return this.state;
  }

  /**
   * Runs `section` while no edit is being written. It gets the state, number and length that the manifest must have.
   */
  betweenEdits<T>(section: (state: VersionState, manifest: number, offset: number) => Promise<T>): Promise<T> {
    return this.mutex.run(() => section(this.state, this.manifestNumber, this.manifest?.offset ?? 0));
  }

  async close(): Promise<void> {
    await this.mutex.run(async () => {
      await this.manifest?.close();
    });
  }

  private async record(changes: TableChanges): Promise<Version> {
    this.context.health.assertHealthyInBackground();
    const edit = this.complete(changes);
    const after = applyEdit(this.state, edit);
    const { standalone, held, options, reserve } = this.context;
    try {
      if (
        this.manifest === undefined ||
        this.manifest.offset >= (reserve?.limitLog(options.manifestBytes) ?? options.manifestBytes) ||
        edit.closedLogs !== undefined
      ) {
        await this.switchManifest(after);
      } else {
        await this.manifest.append(encodeVersionEdit(edit));
        await this.syncManifest(this.manifest);
      }
      if (standalone) await held.assertInPlace();
    } catch (error) {
      this.noteFailure(error);
      throw error;
    }
    this.state = after;
    this.replaceCurrent(after);
    this.context.trace({
      kind: "version-installed",
      version: after.versionNumber,
      added: joinNumbers(changes.added.map(({ table }) => table)),
      removed: joinNumbers(changes.deleted),
      log: after.logNumber,
      flushed: after.flushedSequence,
    });
    this.context.hooks.onVersion?.();
    return this.current_;
  }

  /**
   * Makes an edit durable. Without this sync, a power loss can bring back the version before, whose tables and logs are
   * deleted by then.
   */
  protected syncManifest(manifest: LogWriter): Promise<void> {
    return manifest.sync();
  }

  /**
   * Ends all writing. Nobody knows whether a recovery will find the edit, so later changes could build on a version
   * that never existed.
   */
  private noteFailure(error: unknown): void {
    this.context.health.fail(error);
  }

  /** Writes the first record of a new manifest. It must be durable before CURRENT names the manifest. */
  protected async writeSnapshot(manifest: LogWriter, record: Uint8Array): Promise<void> {
    await manifest.append(record);
    await this.syncManifest(manifest);
  }

  /** Begins a new manifest with the complete state and makes CURRENT name it. */
  private async switchManifest(state: VersionState): Promise<void> {
    const { context } = this;
    const number = this.newFileNumber();
    const name = manifestName(number);
    const handle = await context.create(context.path(name), "manifest");
    const manifest = new this.Writer(handle, name, number);
    const snapshot = { ...state, nextFileNumber: this.nextFileNumber };
    try {
      await this.writeSnapshot(manifest, encodeVersionEdit(snapshotEdit(snapshot)));
      await this.currentFile.write(number);
      if (context.standalone) await context.held.hold("manifest", name, manifest);
    } catch (error) {
      await manifest.close().catch(() => undefined);
      throw error;
    }
    const old = this.manifest;
    this.manifest = manifest;
    context.trace({ kind: "manifest-created", manifest: name });
    if (old !== undefined) {
      await old.close();
      this.obsolete.manifestReplaced(old.number);
    }
  }

  private complete(changes: TableChanges): VersionEdit {
    return {
      versionNumber: this.state.versionNumber + 1,
      snapshot: false,
      logNumber: changes.logNumber,
      nextFileNumber: this.nextFileNumber,
      lastSequence: this.lastSequence,
      compactPointers: changes.compactPointer === undefined ? [] : [changes.compactPointer],
      deleted: changes.deleted,
      added: changes.added,
      identity: changes.identity,
      session: changes.session,
      logBegun: changes.logBegun,
      closedLogs: changes.closedLogs,
    };
  }

  private replaceCurrent(state: VersionState): void {
    const old = this.current_;
    this.current_ = this.makeVersion(state).acquire();
    old.release();
  }

  private makeVersion(state: VersionState): Version {
    const version = new Version(this.context, this.tables, state.versionNumber, state.levels, (unused) => {
      this.forget(unused);
    });
    for (const file of version.files()) file.references++;
    return version;
  }

  /** Releases the tables of a version that nobody reads any more. Those in no other version are obsolete. */
  private forget(version: Version): void {
    // Oldest first, which makes traces easier to read.
    for (const file of version.files().sort((a, b) => a.number - b.number)) {
      file.references--;
      if (file.references === 0) this.obsolete.tableUnused(file);
    }
  }
}
