import type { FileHandle } from "../../host/file-system.ts";
import { BlockBuilder } from "./block-builder.ts";
import { BloomFilterBuilder } from "./bloom-filter.ts";
import { copyRange, NO_BYTES, withCapacity } from "../base/bytes.ts";
import { getFixed32, putFixed32, putVarint } from "../base/coding.ts";
import { CODECS, compressBlock, LENGTH_BYTES, UNCOMPRESSED } from "./compression.ts";
import type { EngineContext } from "../base/context.ts";
import { crc32c } from "../base/crc32c.ts";
import { writeFully } from "../base/file-io.ts";
import { tableName } from "../base/file-names.ts";
import type { Entry, InternalKey } from "../base/internal-key.ts";
import { boundBefore, compareInternalKeys, EntryType, MAX_SEQUENCE } from "../base/internal-key.ts";
import type { Pending } from "../base/maybe-promise.ts";
import type { CompressionMethod } from "../base/options.ts";
import type { RangeTombstone } from "./range-tombstones.ts";
import type { TableProperties } from "./table-file.ts";
import type { BlockHandle } from "./table-format.ts";
import { BLOCK_TRAILER_BYTES, blockChecksum, encodeFooter } from "./table-format.ts";

/** From this size on, a value is not copied into its block, and only "deflate" compresses it. */
const LARGE_VALUE_BYTES = 1 << 22;

const NO_BLOCK: BlockHandle = { offset: 0, size: 0 };

/** Writes a table. Takes entries in the order of their internal keys, and leaves a durable file. */
export class TableBuilder {
  readonly number: number;
  compression: CompressionMethod;
  private readonly context: EngineContext;
  private readonly handle: FileHandle;
  private readonly dataBlock: BlockBuilder;
  private readonly indexBlock = new BlockBuilder(1);
  private readonly filter: BloomFilterBuilder;

  /** Finished blocks that are not written yet, and where in the file they go. */
  private output: Uint8Array = NO_BYTES;
  private outputUsed = 0;
  private written = 0;

  /** A finished block that is indexed once the next block's first key is known, which allows a short separator. */
  private unindexed: BlockHandle | undefined;
  private unindexedChecksum = 0;
  private lastSequence = 0;
  private lastType: number = EntryType.VALUE;

  private entries_ = 0;
  private deletions = 0;
  private smallest: InternalKey | undefined;
  private readonly tombstones: RangeTombstone[] = [];
  private smallestSequence = MAX_SEQUENCE;
  private largestSequence = 0;

  /** @param handle a new, empty file, open for writing; the builder closes it */
  constructor(context: EngineContext, number: number, handle: FileHandle) {
    this.context = context;
    this.number = number;
    this.compression = context.options.compression;
    this.handle = handle;
    this.dataBlock = new BlockBuilder(context.options.blockRestartInterval);
    this.filter = new BloomFilterBuilder(context.options.bloomBitsPerKey);
  }

  /** Begins a table in a new file. */
  static async create(context: EngineContext, number: number): Promise<TableBuilder> {
    return new this(context, number, await context.create(context.path(tableName(number)), "table"));
  }

  /** Entries added. */
  get entries(): number {
    return this.entries_;
  }

  /** Size of the table so far, without index and filter. */
  get size(): number {
    return this.written + this.outputUsed + (this.dataBlock.empty ? 0 : this.dataBlock.size);
  }

  /** Adds a copy of an entry. Returns a promise when the caller must wait for the disk. */
  add(entry: Entry): Pending {
    const { keyData, keyStart, keyEnd, sequence, type } = entry;
    if (this.unindexed !== undefined) this.indexBefore(keyData, keyStart, keyEnd);
    this.context.show?.({ kind: "table-entry", table: this.number, entry });
    this.smallest ??= entry.copyInternalKey();
    const { valueData, valueStart, valueEnd } = entry;
    const isLarge = valueEnd - valueStart >= LARGE_VALUE_BYTES && this.compression !== "deflate";
    this.dataBlock.add(
      keyData,
      keyStart,
      keyEnd,
      sequence,
      type,
      isLarge ? undefined : valueData,
      valueStart,
      valueEnd,
    );
    this.filter.add(keyData, keyStart, keyEnd);
    this.entries_++;
    if (type === EntryType.DELETION) this.deletions++;
    if (sequence < this.smallestSequence) this.smallestSequence = sequence;
    if (sequence > this.largestSequence) this.largestSequence = sequence;
    this.lastSequence = sequence;
    this.lastType = type;
    this.context.cpu.charge(this.context.options.cpuCosts.tableEntry);
    if (isLarge) return this.endBlockWith(valueData.subarray(valueStart, valueEnd));
    if (this.dataBlock.size < this.context.options.blockBytes) return undefined;
    this.endDataBlock();
    return this.outputUsed < this.context.options.transferBytes ? undefined : this.writeOut();
  }

  /** Adds a range delete. Add them in the order of their first keys, the newest first for equal keys. */
  addRangeDeletion(tombstone: RangeTombstone): void {
    this.tombstones.push(tombstone);
    const { from, to, sequence } = tombstone;
    this.context.show?.({ kind: "table-range-deletion", table: this.number, from, to, sequence });
    if (sequence < this.smallestSequence) this.smallestSequence = sequence;
    if (sequence > this.largestSequence) this.largestSequence = sequence;
    this.context.cpu.charge(this.context.options.cpuCosts.tableEntry);
  }

  /**
   * Completes the table, which needs at least one entry or range delete, and syncs it. The caller syncs the directory.
   */
  async finish(): Promise<TableProperties> {
    const { smallest, largest } = this.bounds();
    if (!this.dataBlock.empty) this.endDataBlock();
    if (this.unindexed !== undefined) this.index(this.dataBlock.lastKey, this.lastSequence, this.lastType);
    const specialStart = this.outputUsed;
    const rangeDeletions = this.tombstones.length === 0 ? NO_BLOCK : this.appendBlock(this.rangeDeletionBlock());
    const filter = this.filter.finish();
    const filterHandle = filter.length === 0 ? NO_BLOCK : this.appendBlock(filter);
    const indexHandle = this.appendBlock(this.indexBlock.finish());
    const checksum = this.context.standalone ? crc32c(this.output, specialStart, this.outputUsed) : undefined;
    this.append(
      encodeFooter({
        index: indexHandle,
        filter: filterHandle,
        rangeDeletions,
        tableNumber: this.number,
      }),
    );
    await this.writeOut();
    await this.syncFile();
    await this.closeFile();
    const table = {
      number: this.number,
      size: this.written,
      entries: this.entries_,
      deletions: this.deletions,
      rangeDeletions: this.tombstones.length,
      smallest,
      largest,
      smallestSequence: this.smallestSequence,
      largestSequence: this.largestSequence,
      checksum,
    };
    this.context.show?.({ kind: "table", table });
    return table;
  }

  /**
   * Closes the file after a failure; the next open of the database deletes it. Never rejects, so that the first failure
   * is the one reported.
   */
  async abandon(): Promise<void> {
    await this.handle.close().catch(() => undefined);
  }

  /** Makes the file durable. Without this sync, a power loss can take entries whose log is already deleted. */
  protected syncFile(): Promise<void> {
    return this.handle.sync();
  }

  /** Closes the file. A network mount may write back only now, so an error here is a failed write. */
  protected closeFile(): Promise<void> {
    return this.handle.close();
  }

  /** Finds the smallest and largest key, including those of range deletes. */
  private bounds(): { readonly smallest: InternalKey; readonly largest: InternalKey } {
    let { smallest } = this;
    let largest: InternalKey | undefined;
    if (smallest !== undefined) {
      const userKey = this.dataBlock.lastKey.slice();
      largest = { userKey, sequence: this.lastSequence, type: this.lastType as EntryType };
    }
    for (const { from, to, sequence } of this.tombstones) {
      const first: InternalKey = { userKey: from, sequence, type: EntryType.RANGE_DELETION };
      const last = boundBefore(to);
      if (smallest === undefined || compareInternalKeys(first, smallest) < 0) smallest = first;
      if (largest === undefined || compareInternalKeys(last, largest) > 0) largest = last;
    }
    if (smallest === undefined || largest === undefined) throw new TypeError("a table without entries was finished");
    return { smallest, largest };
  }

  private rangeDeletionBlock(): Uint8Array {
    const block = new BlockBuilder(1);
    for (const { from, to, sequence } of this.tombstones) {
      block.add(from, 0, from.length, sequence, EntryType.RANGE_DELETION, to, 0, to.length);
    }
    return block.finish();
  }

  private endDataBlock(): void {
    this.awaitIndex(this.appendBlock(this.dataBlock.finish()));
  }

  /** Keeps what the index needs of the data block whose trailer ends the output, and begins the next block. */
  private awaitIndex(block: BlockHandle): void {
    this.unindexed = block;
    this.unindexedChecksum = getFixed32(this.output, this.outputUsed - 4);
    this.dataBlock.reset();
  }

  /** Ends the data block with the value of its last entry, which goes to the file without a copy in memory. */
  private async endBlockWith(value: Uint8Array): Promise<void> {
    const entryBytes = this.dataBlock.entryBytes;
    const block = this.dataBlock.finish();
    const offset = this.written + this.outputUsed;
    this.append(block.subarray(0, entryBytes));
    await this.writeOut();
    await this.write(value, value.length);
    this.append(block.subarray(entryBytes), BLOCK_TRAILER_BYTES);
    const end = this.outputUsed;
    const before = crc32c(value, 0, value.length, crc32c(block, 0, entryBytes));
    this.output[end] = UNCOMPRESSED;
    putFixed32(this.output, end + 1, blockChecksum(this.output, 0, end, this.number, offset, before));
    this.outputUsed = end + BLOCK_TRAILER_BYTES;
    this.awaitIndex({ offset, size: block.length + value.length });
  }

  /** Indexes the finished block by the shortest key between its last key and the next block's first. */
  private indexBefore(keyData: Uint8Array, keyStart: number, keyEnd: number): void {
    const last = this.dataBlock.lastKey;
    const limit = Math.min(last.length, keyEnd - keyStart);
    let shared = 0;
    while (shared < limit && last[shared] === keyData[keyStart + shared]) shared++;
    if (shared < limit && (last[shared] as number) + 1 < (keyData[keyStart + shared] as number)) {
      const separator = last.slice(0, shared + 1);
      separator[shared] = (separator[shared] as number) + 1;
      this.index(separator, MAX_SEQUENCE, EntryType.VALUE);
      return;
    }
    this.index(last, this.lastSequence, this.lastType);
  }

  private index(separator: Uint8Array, sequence: number, type: number): void {
    const handle = this.unindexed as BlockHandle;
    const value = new Uint8Array(20);
    let end = putVarint(value, putVarint(value, 0, handle.offset), handle.size);
    if (this.context.standalone) {
      putFixed32(value, end, this.unindexedChecksum);
      end += 4;
    }
    this.indexBlock.add(separator, 0, separator.length, sequence, type, value, 0, end);
    this.unindexed = undefined;
  }

  /** Appends a block and its trailer, compressed if that is wanted and saves enough. */
  private appendBlock(block: Uint8Array): BlockHandle {
    const { cpu, options } = this.context;
    const codec = CODECS[this.compression];
    if (codec === undefined) return this.store(block, UNCOMPRESSED);
    cpu.charge(block.length * options.cpuCosts.byte * codec.effort);
    const compressed = compressBlock(codec, block);
    return compressed === undefined
      ? this.store(block, UNCOMPRESSED)
      : this.store(compressed, codec.type, block.length);
  }

  /** @param originalLength only for a compressed block */
  private store(block: Uint8Array, compression: number, originalLength?: number): BlockHandle {
    const start = this.outputUsed;
    if (originalLength !== undefined) {
      this.append(NO_BYTES, LENGTH_BYTES);
      putFixed32(this.output, start, originalLength);
      this.outputUsed += LENGTH_BYTES;
    }
    this.append(block, BLOCK_TRAILER_BYTES);
    const end = this.outputUsed;
    const handle: BlockHandle = { offset: this.written + start, size: end - start };
    this.output[end] = compression;
    putFixed32(this.output, end + 1, blockChecksum(this.output, start, end, this.number, handle.offset));
    this.outputUsed = end + BLOCK_TRAILER_BYTES;
    return handle;
  }

  private append(bytes: Uint8Array, room = 0): void {
    this.output = withCapacity(this.output, this.outputUsed, this.outputUsed + bytes.length + room);
    copyRange(bytes, 0, bytes.length, this.output, this.outputUsed);
    this.outputUsed += bytes.length;
  }

  private writeOut(): Promise<void> {
    const length = this.outputUsed;
    this.outputUsed = 0;
    return this.write(this.output, length);
  }

  private async write(bytes: Uint8Array, length: number): Promise<void> {
    // Most outputs end a little beyond `transferBytes`. A host may treat larger transfers differently: on a real
    // machine, each of them waits for another thread.
    const { transferBytes, cpuCosts } = this.context.options;
    for (let from = 0; from < length; from += transferBytes) {
      await writeFully(this.handle, bytes, from, Math.min(transferBytes, length - from), this.written + from);
    }
    this.written += length;
    this.context.cpu.charge(length * cpuCosts.byte);
    await this.context.cpu.pay();
  }
}
