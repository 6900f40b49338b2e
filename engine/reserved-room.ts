import { FileSystemError } from "../host/file-system-error.ts";
import type { EngineContext } from "./base/context.ts";
import { TRAILER_BYTES } from "./base/internal-key.ts";
import type { EngineState } from "./engine-state.ts";
import type { HeldReads } from "./held-reads.ts";
import { type TableFile, totalSize } from "./table/table-file.ts";
import { type Compaction, compactionInputs } from "./version/compaction.ts";
import { MAX_STEP_OUTPUT_TABLES } from "./version/compaction-picker.ts";
import type { Version } from "./version/version.ts";
import type { WriteBatch } from "./write-batch.ts";

/** About what it takes to delete an entry, in the log and then in a table. */
const BYTES_PER_DELETION = 64;
/** About what a deletion takes in a compressed table besides its key, if keys are deleted in their order. */
const COMPRESSED_DELETION_BYTES = 4;
/** Steps leave more tables than they found, and the last page of a file is half empty on average. */
const UNUSED_BYTES_PER_TABLE = 2_048;
/** The reserve grows to this many tables at most, unless one step of a compaction needs more. */
const MAX_TABLES = 13;
/**
 * A larger write is not worth reserving twice. If its log meets a full disk, the database fails and must be reopened.
 */
const MAX_LOG_BYTES = 1 << 22;

/** What the reserve needs to know about the tables of a version, in bytes except for `entries`. */
interface TableSizes {
  readonly version: Version;
  readonly all: number;
  readonly entries: number;
  /** Tables with a deletion for each entry. */
  readonly deletions: number;
  /** The largest table that may have to move down, and the most that one step merges it with. */
  readonly upper: number;
  readonly lower: number;
}

/**
 * Decides how much room a database reserves: enough for one step of a compaction and for a deletion of each key, and at
 * most about its own size. Deletions need that room because nothing can be freed while an iterator is open.
 */
export class ReservedRoom {
  private readonly context: EngineContext;
  private readonly state: EngineState;
  private readonly reads: HeldReads;
  private counted: TableSizes | undefined;
  private isClosed = false;

  constructor(context: EngineContext, state: EngineState, reads: HeldReads) {
    this.context = context;
    this.state = state;
    this.reads = reads;
  }

  /**
   * The size at which deletions fill a memtable. On a full disk that is early, since a deletion takes several times as
   * much room in a log as in a table.
   */
  get memtableBytes(): number {
    const { reserve, options } = this.context;
    return reserve?.limitLog(options.writeBufferBytes) ?? options.writeBufferBytes;
  }

  /**
   * Whether the memtable is full of deletions, and further ones would take the room that a compaction needs. While an
   * iterator is open, that compaction would free nothing, and only take the room of the deletions.
   */
  get shouldFreeDeleted(): boolean {
    const { reserve } = this.context;
    if (reserve?.isShort !== true || this.state.memtable.size < this.memtableBytes) return false;
    return reserve.roomForTables < this.stepBytes(0) && !this.reads.hasIterators;
  }

  /**
   * Whether the reserve would suffice to recover, delete and compact after this batch.
   *
   * @param bytes of its whole group
   */
  covers(batch: WriteBatch, bytes = batch.byteLength): boolean {
    const { reserve } = this.context;
    if (reserve === undefined) return true;
    return reserve.want(this.wanted(bytes, batch.count), Math.min(bytes, MAX_LOG_BYTES));
  }

  /** Tells the reserve what the log is about to take. */
  beforeLogging(batch: WriteBatch): void {
    const { reserve } = this.context;
    if (reserve !== undefined) reserve.isLoggingTooMuch = batch.hasValues && batch.byteLength > MAX_LOG_BYTES;
  }

  /**
   * Keeps a compaction that nobody has asked for from using up the reserve, if readers would keep its inputs on the disk.
   * It is checked again when it has written its outputs, since it may itself be the first to meet the full disk.
   *
   * @throws FileSystemError ENOSPC
   */
  assertUsableFor(compaction: Compaction, stage: "picked" | "written"): void {
    const { reserve, directory } = this.context;
    if (reserve?.isShort !== true || compaction.reason === "manual") return;
    // After a flush, the compaction's own version is an older one that refers to the inputs.
    const isInOlderVersion =
      stage === "picked" && compactionInputs(compaction).some(({ references }) => references > 1);
    if (!isInOlderVersion && !this.reads.hasIterators) return;
    const full = new FileSystemError("ENOSPC", "pwrite", directory);
    full.message += ": the disk is full, and open iterators keep the old tables; close them";
    throw full;
  }

  /** Makes the reserve follow the size of the database, as far as the disk allows. */
  async adjust(): Promise<void> {
    const { reserve, options } = this.context;
    reserve?.want(this.wanted(0, 0));
    // While writes go on, the reserve would otherwise shrink after each flush, and be written again before the next.
    await reserve?.adjust(this.state.memtable.count > 0 ? 2 * options.writeBufferBytes : 0);
  }

  /** Gives up the room that the database does not need now. */
  async trim(): Promise<void> {
    this.context.reserve?.want(this.wanted(0, 0));
    await this.context.reserve?.trim();
  }

  /** Gives up the room that only an open database needs. */
  close(): Promise<void> {
    this.isClosed = true;
    return this.trim();
  }

  /** @param bytes and `count` describe the changes that are about to be written */
  private wanted(bytes: number, count: number): number {
    const { memtable, immutable } = this.state;
    const { tables } = this;
    const unflushed = this.unflushedBytes(bytes);
    const deletions = (count + memtable.count + (immutable?.count ?? 0) + tables.entries) * BYTES_PER_DELETION;
    // An entry needs room for its deletion or for its copy in a compaction, but not for both.
    const whileOpen = unflushed + Math.max(deletions, tables.all);
    // After closing, the recovery flushes and frees the logs before any deletion needs room.
    const everything = this.isClosed ? Math.max(deletions, unflushed + tables.all) : whileOpen;
    const { tableBytes } = this.context.options;
    // Small tables of the upper levels grow on their way down, even when the reserve no longer can.
    const grown = tables.upper > 0 ? 2 * MAX_STEP_OUTPUT_TABLES * tableBytes : 0;
    const step = Math.max(this.stepBytes(bytes), grown);
    const usual = step + tables.deletions + Math.ceil(tables.all / tableBytes) * UNUSED_BYTES_PER_TABLE;
    return Math.min(everything, usual, Math.max(step, MAX_TABLES * tableBytes));
  }

  private unflushedBytes(comingBytes: number): number {
    return comingBytes + this.state.memtable.size + (this.state.immutable?.size ?? 0);
  }

  /** The room for the largest flush or step of a compaction: see `CompactionPicker.pickSteps`. */
  private stepBytes(comingBytes: number): number {
    const { upper, lower } = this.tables;
    return Math.max(this.unflushedBytes(comingBytes), upper) + lower;
  }

  private get tables(): TableSizes {
    const version = this.state.versions.current;
    if (this.counted?.version === version) return this.counted;
    const { compression, levelCount, tableBytes } = this.context.options;
    const files = version.files();
    const overhead = COMPRESSED_DELETION_BYTES + (compression === "none" ? TRAILER_BYTES : 0);
    const deepest = Math.max(1, version.deepestLevel(undefined, undefined));
    const lower = Math.max(tableBytes, largestSize(version.levels.slice(1).flat()));
    this.counted = {
      version,
      all: totalSize(files),
      entries: files.reduce((sum, { entries }) => sum + entries, 0),
      deletions: files.reduce((sum, file) => sum + file.entries * (differingKeyBytes(file) + overhead), 0),
      upper: largestSize(version.levels.slice(0, deepest).flat()),
      lower: levelCount > 2 ? lower : totalSize(version.level(1)),
    };
    return this.counted;
  }
}

function largestSize(files: readonly TableFile[]): number {
  return files.reduce((largest, { size }) => Math.max(largest, size), 0);
}

/** Estimates how many bytes of a key a table must store, from its first and last key. */
function differingKeyBytes({ smallest, largest }: TableFile): number {
  const length = Math.max(smallest.userKey.length, largest.userKey.length);
  let shared = 0;
  while (shared < length && smallest.userKey[shared] === largest.userKey[shared]) shared++;
  return length - shared;
}
