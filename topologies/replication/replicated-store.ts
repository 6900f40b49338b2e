import {
  type Database,
  type DatabaseFailedError,
  type DatabaseSettings,
  MalformedBytesError,
  type MaybePromise,
  Mutex,
  openDatabase,
  WriteBatch,
} from "../../engine/index.ts";
import type { FileSystemError } from "../../host/file-system-error.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { ContentDigest } from "./content-digest.ts";
import { type LogEntry, ORIGIN, type Position, samePosition } from "./position.ts";
import { ApplyOrderError, DigestError, ForeignDatabaseError, MalformedEntryError } from "./store-errors.ts";
import { decodeState, encodeState, isStateKey, STATE_KEY, type StoreState } from "./store-state.ts";
import { decodeChanges, type StoredChange } from "./stored-changes.ts";

/** The content of a store at one moment. */
export interface StoreContent {
  readonly applied: Position;
  /** The digest as 16 hexadecimal digits. */
  readonly digest: string;
  /** The number of keys with a value, without the store's own keys. */
  readonly entries: number;
}

/** The content of a checkpoint. */
export type StorePosition = Omit<StoreContent, "entries">;

/** A state and the engine's sequence number of the write that stored it. */
interface WrittenState {
  readonly sequence: number;
  readonly state: StoreState;
}

/** The changes of one write, and the entry that they follow. */
export interface StoreWrite {
  readonly after: number;
  readonly changes: readonly StoredChange[];
}

const EMPTY: StoreState = { applied: ORIGIN, digestLow: 0, digestHigh: 0, marker: undefined };

/**
 * The state machine of a replicated log: a database that also contains the position up to which the log was applied and
 * a digest of the content. All three change in the same atomic write, so they match after any crash.
 *
 * Applied entries are not synced here, because the log already is durable. After a crash the store may be at an earlier
 * position, and its owner applies the log again from {@link applied}.
 */
export class ReplicatedStore {
  /** For reading only. */
  readonly database: Database;
  /** The state after the last write. */
  private written: WrittenState;
  /** The position after the latest write, which may still be in progress. */
  private coming: Position;
  private readonly digest_ = new ContentDigest();
  /** The text of {@link digest_}, computed on first use because invariants read it after every step. */
  private digestText: string | undefined;
  /** The digest including the write in progress. */
  private readonly next = new ContentDigest();
  private durable: Position;
  private readonly writes = new Mutex();
  private readonly batch = new WriteBatch();
  /** While checkpoints are being made, every state since the first of them started. */
  private history: WrittenState[] = [];
  private checkpoints = 0;
  private keepsDigest = true;
  private lastWrite_: StoreWrite | undefined;

  protected constructor(database: Database, state: StoreState) {
    this.database = database;
    this.written = { sequence: database.lastSequence, state };
    this.coming = state.applied;
    this.digest_.restore(state.digestLow, state.digestHigh);
    // Recovery has written everything that it found to tables, so it is durable.
    this.durable = state.applied;
  }

  /**
   * Opens a store or creates an empty one.
   *
   * @param settings the settings of a database; `parts` are the engine's
   * @param config the cluster's configuration. With the setting `digest: false`, the digest is always zero. That saves
   *   a read of the old value for each write; the digest is needed only to compare replicas
   * @throws ForeignDatabaseError if the database is not a replicated store
   * @throws any error of opening a database
   */
  static async open(settings: DatabaseSettings, config?: ClusterConfig): Promise<ReplicatedStore> {
    const database = await openDatabase(settings);
    try {
      const store = new this(database, await storedState(database, settings.directory));
      store.keepsDigest = config?.settings?.["digest"] !== false;
      return store;
    } catch (error) {
      await database.close().catch(() => undefined);
      throw error;
    }
  }

  /**
   * Turns a database that was used without a log into a store at the given position. Reads all data once.
   *
   * @throws any error of opening, reading or writing a database
   */
  static async adopt(settings: DatabaseSettings, applied: Position): Promise<void> {
    const database = await openDatabase(settings);
    try {
      const digest = new ContentDigest();
      for await (const [key, value] of database.iterator()) digest.add(key, value);
      const state = { applied, digestLow: digest.lowWord, digestHigh: digest.highWord, marker: undefined };
      await database.put(STATE_KEY, encodeState(state), { sync: true });
    } finally {
      await database.close();
    }
  }

  /** The position of the last applied entry. */
  get applied(): Position {
    return this.written.state.applied;
  }

  /**
   * The position of the data that a read starting now will see. The engine makes a write visible before it reports
   * completion, so this may be ahead of {@link applied}.
   */
  get visible(): Position {
    return this.database.lastSequence > this.written.sequence ? this.coming : this.applied;
  }

  /** The digest of the content at {@link applied}, as 16 hexadecimal digits. Equal contents have equal digests. */
  get digest(): string {
    this.digestText ??= this.digest_.text;
    return this.digestText;
  }

  /** For invariants only: the write that led to {@link applied}; undefined if it was before the store was opened. */
  get lastWrite(): StoreWrite | undefined {
    return this.lastWrite_;
  }

  /** Data that the owner stores next to the content; see {@link overwrite}. */
  get marker(): Uint8Array | undefined {
    return this.written.state.marker;
  }

  /** Why the store accepts no more writes; undefined while it does. It can still be read. */
  get failure(): DatabaseFailedError | undefined {
    return this.database.failure;
  }

  /** The error because of which the engine waits for disk space; undefined if it does not wait. */
  get fullDisk(): FileSystemError | undefined {
    return this.database.fullDisk;
  }

  /**
   * Applies entries atomically and skips those that were applied before. They are visible but not durable when this
   * resolves.
   *
   * @throws ApplyOrderError, MalformedEntryError; nothing was applied then
   * @throws DatabaseFailedError, DatabaseClosedError, and any error of the engine's reads
   */
  apply(entries: readonly LogEntry[]): Promise<void> {
    return this.writes.run(async () => {
      let { applied } = this;
      const changes: StoredChange[] = [];
      for (const entry of entries) {
        if (this.isApplied(entry, this.applied)) continue;
        if (!this.follows(entry, applied)) throw new ApplyOrderError(entry, applied);
        for (const change of changesOf(entry)) changes.push(change);
        applied = entry;
      }
      if (applied === this.applied) return;
      await this.write(changes, { epoch: applied.epoch, lsn: applied.lsn }, this.marker, false);
    });
  }

  /**
   * Sets keys to the values that another node has and moves {@link applied}, usually back, in one durable write. This
   * undoes entries of a diverged log, like pg_rewind. The digest is updated too.
   *
   * @param marker replaces the owner's marker, for example with the position from which the content is consistent
   * @throws DatabaseFailedError, DatabaseClosedError, and any error of the engine's reads
   */
  overwrite(changes: readonly StoredChange[], applied: Position, marker: Uint8Array | undefined): Promise<void> {
    return this.writes.run(() =>
      // This write must be durable: the owner truncates the log next, and after that nothing shows which keys had to be
      // restored.
      this.write(changes, { epoch: applied.epoch, lsn: applied.lsn }, marker, true),
    );
  }

  /**
   * Makes everything applied durable.
   *
   * @returns the position that the store has after any crash; earlier log entries are no longer needed
   * @throws DatabaseFailedError, DatabaseClosedError
   */
  makeDurable(): Promise<Position> {
    return this.writes.run(async () => {
      if (!samePosition(this.durable, this.applied)) await this.write([], this.applied, this.marker, true);
      return this.durable;
    });
  }

  /** Computes the digest of the current content from every key and value. */
  async digestOfContent(): Promise<StoreContent> {
    const { content } = await this.readContent();
    return content;
  }

  /**
   * Like {@link digestOfContent}, but also checks the digest that is updated with every change, by which nodes compare
   * their data.
   *
   * @param poll called with each key and value
   * @throws DigestError if the two differ
   */
  async checkedContent(poll?: (key: Uint8Array, value: Uint8Array) => void): Promise<StoreContent> {
    const { content, state } = await this.readContent(poll);
    const updated = new ContentDigest();
    updated.restore(state.digestLow, state.digestHigh);
    if (updated.text !== content.digest) throw new DigestError(content.applied, content.digest, updated.text);
    return content;
  }

  private async readContent(
    poll?: (key: Uint8Array, value: Uint8Array) => void,
  ): Promise<{ readonly content: StoreContent; readonly state: StoreState }> {
    const digest = new ContentDigest();
    let state = EMPTY;
    let entries = 0;
    for await (const [key, value] of this.database.iterator()) {
      if (isStateKey(key)) {
        state = decodeState(value);
      } else {
        poll?.(key, value);
        if (this.keepsDigest) digest.add(key, value);
        entries++;
      }
    }
    return { content: { applied: state.applied, digest: digest.text, entries }, state };
  }

  /**
   * Reads all data from the disk, bypassing all caches.
   *
   * @throws CorruptionError, TableMissingError for the first damage found
   * @throws UnsupportedFormatError, DatabaseFailedError, DatabaseClosedError, FileSystemError
   */
  async verify(): Promise<void> {
    await this.database.verify();
  }

  /**
   * Creates a copy that can be opened as a store, while reads and writes continue.
   *
   * @param directory an absolute path in the same mount that does not exist yet; its parent must exist
   * @returns the position and digest of the copy
   * @throws CheckpointTargetError, CorruptionError, DatabaseFailedError, DatabaseClosedError, FileSystemError
   */
  async checkpoint(directory: string): Promise<StorePosition> {
    if (this.checkpoints++ === 0) this.history = [this.written];
    try {
      const sequence = await this.database.checkpoint(directory, { link: true });
      // The engine returns the sequence number of the last write in the copy.
      const at = this.history.find((written) => written.sequence === sequence);
      if (at === undefined) throw new TypeError(`write ${sequence} of the checkpoint is none of the store's`);
      const digest = new ContentDigest();
      digest.restore(at.state.digestLow, at.state.digestHigh);
      return { applied: at.state.applied, digest: digest.text };
    } finally {
      if (--this.checkpoints === 0) this.history = [];
    }
  }

  /** Makes everything applied durable and closes the store. @throws the first error that occurs */
  close(): Promise<void> {
    return this.database.close();
  }

  /** Reports whether an entry has already been applied. */
  protected isApplied(entry: Position, applied: Position): boolean {
    return entry.lsn <= applied.lsn;
  }

  /** Reports whether an entry may be applied next: it leaves no gap and its epoch is not lower. */
  protected follows(entry: Position, applied: Position): boolean {
    return entry.lsn === applied.lsn + 1 && entry.epoch >= applied.epoch;
  }

  /**
   * Writes changes and the resulting state in one batch. If the state were written separately, a crash in between could
   * cause entries to be applied twice or never.
   *
   * @returns the engine's sequence number of the write
   */
  protected put(changes: WriteBatch, state: StoreState, sync: boolean): Promise<number> {
    changes.put(STATE_KEY, encodeState(state));
    return this.database.write(changes, { sync });
  }

  private async write(
    changes: readonly StoredChange[],
    applied: Position,
    marker: Uint8Array | undefined,
    sync: boolean,
  ): Promise<void> {
    const { batch, next } = this;
    batch.clear();
    next.copy(this.digest_);
    const changed = changes.length > 1 ? new Map<string, Uint8Array | undefined>() : undefined;
    for (const change of changes) {
      const old = this.keepsDigest ? this.valueBefore(change, changed) : undefined;
      this.follow(change, old instanceof Promise ? await old : old);
    }
    const state = { applied, digestLow: next.lowWord, digestHigh: next.highWord, marker };
    this.coming = applied;
    const sequence = await this.put(batch, state, sync);
    this.digest_.copy(next);
    this.digestText = undefined;
    if (applied !== this.applied) this.lastWrite_ = { after: this.applied.lsn, changes };
    this.written = { sequence, state };
    if (this.checkpoints > 0) this.history.push(this.written);
    if (sync) this.durable = applied;
  }

  /** Returns the value of a key before a change. @param changed the results of earlier changes in the same batch */
  private valueBefore(
    { key, value }: StoredChange,
    changed: Map<string, Uint8Array | undefined> | undefined,
  ): MaybePromise<Uint8Array | undefined> {
    if (changed === undefined) return this.database.lookup(key);
    const name = nameOf(key);
    const old = changed.has(name) ? changed.get(name) : this.database.lookup(key);
    changed.set(name, value);
    return old;
  }

  /** Adds a change to the batch and the digest. */
  private follow({ key, value }: StoredChange, old: Uint8Array | undefined): void {
    if (old !== undefined) this.next.remove(key, old);
    if (value === undefined) {
      this.batch.delete(key);
    } else {
      if (this.keepsDigest) this.next.add(key, value);
      this.batch.put(key, value);
    }
  }
}

async function storedState(database: Database, directory: string): Promise<StoreState> {
  const stored = await database.get(STATE_KEY);
  if (stored === undefined) {
    const iterator = database.iterator();
    try {
      if ((await iterator.take(1)).length > 0) throw new ForeignDatabaseError(directory, "it has data but no position");
    } finally {
      iterator.close();
    }
    return EMPTY;
  }
  try {
    return decodeState(stored);
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) throw error;
    throw new ForeignDatabaseError(directory, `its position cannot be read: ${error.message}`, { cause: error });
  }
}

/** @throws MalformedEntryError */
function changesOf(entry: LogEntry): StoredChange[] {
  let changes: StoredChange[];
  try {
    changes = decodeChanges(entry.payload);
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) throw error;
    throw new MalformedEntryError(entry, error.message, { cause: error });
  }
  if (changes.some(({ key }) => isStateKey(key)))
    throw new MalformedEntryError(entry, "it changes the store's own key");
  return changes;
}

/** Converts a key to a string that can be used in a Map. */
function nameOf(key: Uint8Array): string {
  let name = "";
  for (const byte of key) name += String.fromCharCode(byte);
  return name;
}
