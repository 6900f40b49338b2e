import type { EngineContext } from "../base/context.ts";
import { reasonOf } from "../base/context.ts";
import { TableMissingError } from "../base/errors.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import type { InternalIterator } from "../table/internal-iterator.ts";
import { LevelIterator } from "../table/level-iterator.ts";
import type { LookupResult } from "../base/internal-key.ts";
import type { MaybePromise } from "../base/maybe-promise.ts";
import { type RangeTombstone, RangeTombstones } from "../table/range-tombstones.ts";
import type { Table } from "../table/table.ts";
import type { TableCache } from "../table/table-cache.ts";
import { SequentialTableIterator, TableIterator } from "../table/table-iterator.ts";
import { findTable, type TableFile, totalSize } from "../table/table-file.ts";
import { StoredRangeDeletions } from "./stored-range-deletions.ts";

/**
 * The tables of a database at one moment, by level. Level 0 holds flushed memtables, the newest first, which may
 * overlap; on every other level the tables are disjoint and in order. Deeper levels have the older entries of a key. A
 * version never changes.
 *
 * Readers hold a reference while they use a version, which keeps the files of its tables.
 */
export class Version {
  /** One more than the number of the version before. */
  readonly number: number;
  readonly levels: readonly (readonly TableFile[])[];
  private readonly context: EngineContext;
  private readonly tables: TableCache;
  private readonly onUnused: (version: Version) => void;
  private references = 0;
  private stored: StoredRangeDeletions | undefined;
  private size_: number | undefined;

  constructor(
    context: EngineContext,
    tables: TableCache,
    number: number,
    levels: readonly (readonly TableFile[])[],
    onUnused: (version: Version) => void,
  ) {
    this.context = context;
    this.tables = tables;
    this.number = number;
    this.levels = levels;
    this.onUnused = onUnused;
  }

  acquire(): this {
    this.references++;
    return this;
  }

  release(): void {
    this.references--;
    if (this.references === 0) this.onUnused(this);
  }

  /** All tables, level by level. */
  files(): TableFile[] {
    return this.levels.flat();
  }

  /** The bytes of all tables. */
  get size(): number {
    return (this.size_ ??= totalSize(this.files()));
  }

  level(level: number): readonly TableFile[] {
    return this.levels[level] ?? [];
  }

  /**
   * Looks `key` up as of `sequence`: on level 0 from the newest table on, then level by level. Hold a reference while
   * waiting for a promise.
   *
   * @param hash the key's `bloomHash`
   * @throws TableMissingError, CorruptionError, FileSystemError
   */
  get(key: Uint8Array, sequence: number, hash: number): MaybePromise<LookupResult> {
    return this.searchLevel0(key, sequence, hash, 0);
  }

  /** The tables of a level that overlap [from, to]; an undefined end is open. */
  overlapping(level: number, from: Uint8Array | undefined, to: Uint8Array | undefined): TableFile[] {
    return this.level(level).filter((file) => file.overlaps(from, to));
  }

  /** The deepest level with a table that overlaps [from, to]; 0 when only level 0 may have one. */
  deepestLevel(from: Uint8Array | undefined, to: Uint8Array | undefined): number {
    let level = this.levels.length - 1;
    while (level > 0 && this.overlapping(level, from, to).length === 0) level--;
    return Math.max(0, level);
  }

  /** Hold a reference while using them. */
  get rangeDeletions(): StoredRangeDeletions {
    return (this.stored ??= new StoredRangeDeletions(this.runs(), (file) => this.openTable(file)));
  }

  /** Arranges the range deletes of some of the tables together. */
  async rangeDeletionsOf(files: readonly TableFile[]): Promise<RangeTombstones> {
    const all: RangeTombstone[] = [];
    for (const file of files) {
      if (file.rangeDeletions === 0) continue;
      const table = await this.openTable(file);
      // There may be more than a call can have arguments.
      for (const tombstone of table.rangeDeletions.within()) all.push(tombstone);
      table.unpin();
    }
    return new RangeTombstones(all);
  }

  /** Iterators that together have all entries except range deletes: one for each of the {@link runs}. */
  iterators(): InternalIterator[] {
    return this.runs().map((files) => this.levelIterator(files));
  }

  /**
   * The tables as sorted runs, those with newer entries of a key first: each table of level 0 alone, then each level.
   */
  runs(): readonly (readonly TableFile[])[] {
    return this.levels.flatMap((files, level) => {
      const runs = level === 0 ? files.map((file) => [file]) : [files];
      return runs.filter((run) => run.length > 0);
    });
  }

  /** Iterates once, forwards, over a run. Reads ahead and bypasses the cache. @param readAhead bytes to read at once */
  sequentialIterator(files: readonly TableFile[], readAhead: number): InternalIterator {
    return this.runIterator(files, (table) => new SequentialTableIterator(table, readAhead));
  }

  /**
   * Opens the table for a file of this version. It is pinned; the caller must unpin it.
   *
   * @throws TableMissingError, CorruptionError, FileSystemError
   */
  openTable(file: TableFile): MaybePromise<Table> {
    const found = this.tables.acquire(file);
    if (!(found instanceof Promise)) return found;
    return found.catch((error: unknown) => {
      throw this.explained(error, file);
    });
  }

  /** Turns the error of a missing table file into one that names the version; returns other errors as they are. */
  explained(error: unknown, file: TableFile): unknown {
    if (!isFileSystemError(error, "ENOENT") && !isFileSystemError(error, "ESTALE")) return error;
    this.context.trace({ kind: "table-missing", file: file.name, version: this.number, reason: reasonOf(error) });
    return new TableMissingError(file.name, this.number, { cause: error });
  }

  private levelIterator(files: readonly TableFile[]): InternalIterator {
    return this.runIterator(files, (table) => new TableIterator(table));
  }

  private runIterator(files: readonly TableFile[], iterate: (table: Table) => InternalIterator): InternalIterator {
    return new LevelIterator(
      files,
      (file) => {
        const table = this.openTable(file);
        return table instanceof Promise ? table.then(iterate) : iterate(table);
      },
      (error, file) => this.explained(error, file),
    );
  }

  private searchLevel0(key: Uint8Array, sequence: number, hash: number, from: number): MaybePromise<LookupResult> {
    const files = this.level(0);
    for (let i = from; i < files.length; i++) {
      const file = files[i] as TableFile;
      if (!file.mayContain(key)) continue;
      const result = this.searchTable(file, key, sequence, hash);
      if (result instanceof Promise) {
        return result.then((found) => (found !== undefined ? found : this.searchLevel0(key, sequence, hash, i + 1)));
      }
      if (result !== undefined) return result;
    }
    return this.searchDeeper(key, sequence, hash, 1);
  }

  private searchDeeper(key: Uint8Array, sequence: number, hash: number, from: number): MaybePromise<LookupResult> {
    for (let level = from; level < this.levels.length; level++) {
      const file = findTable(this.level(level), key);
      if (file === undefined) continue;
      const result = this.searchTable(file, key, sequence, hash);
      if (result instanceof Promise) {
        return result.then((found) =>
          found !== undefined ? found : this.searchDeeper(key, sequence, hash, level + 1),
        );
      }
      if (result !== undefined) return result;
    }
    return undefined;
  }

  private searchTable(file: TableFile, key: Uint8Array, sequence: number, hash: number): MaybePromise<LookupResult> {
    this.context.counters.tableProbes++;
    const table = this.openTable(file);
    if (table instanceof Promise) return this.searchWhenOpen(table, file, key, sequence, hash);
    let result: MaybePromise<LookupResult>;
    try {
      result = table.get(key, sequence, hash);
    } finally {
      // Reading a block pins the table separately.
      table.unpin();
    }
    if (!(result instanceof Promise)) return result;
    return result.catch((error: unknown) => {
      throw this.explained(error, file);
    });
  }

  private async searchWhenOpen(
    opening: Promise<Table>,
    file: TableFile,
    key: Uint8Array,
    sequence: number,
    hash: number,
  ): Promise<LookupResult> {
    const table = await opening;
    try {
      return await table.get(key, sequence, hash);
    } catch (error) {
      throw this.explained(error, file);
    } finally {
      table.unpin();
    }
  }
}
