import type { FileHandle } from "../../host/file-system.ts";
import { Block } from "./block.ts";
import { type BlockCache, type BlockSlots, LENT_BYTES } from "./block-cache.ts";
import { BlockCursor } from "./block-cursor.ts";
import { bloomHash, bloomMayContain } from "./bloom-filter.ts";
import { NO_BYTES, ownBytes } from "../base/bytes.ts";
import { getFixed32, MalformedBytesError } from "../base/coding.ts";
import { codecOfType, decompressBlock, UNCOMPRESSED } from "./compression.ts";
import type { EngineContext } from "../base/context.ts";
import { crc32c } from "../base/crc32c.ts";
import { CorruptionError, UnsupportedFormatError } from "../base/errors.ts";
import { readFully } from "../base/file-io.ts";
import { Entry, EntryType } from "../base/internal-key.ts";
import type { LookupResult } from "../base/internal-key.ts";
import type { MaybePromise } from "../base/maybe-promise.ts";
import { type RangeTombstone, RangeTombstones } from "./range-tombstones.ts";
import type { TableFile } from "./table-file.ts";
import type { BlockHandle, Footer } from "./table-format.ts";
import { BLOCK_TRAILER_BYTES, blockChecksum, decodeFooter, FOOTER_BYTES } from "./table-format.ts";
import { TableIndex } from "./table-index.ts";

/** How much of a table's end is read when it is opened. For a small table, that is everything needed. */
const TAIL_BYTES = 8_192;

const FOREIGN = "it is not the table that the manifest names, but one of another database or copy";

/** An open table. Its index and filter are in memory; its blocks come from the cache or the disk. */
export class Table {
  readonly file: TableFile;
  /** When the table was last used, as the {@link TableCache} counts. */
  lastUse = 0;
  private readonly context: EngineContext;
  /** The name of the file, which each block would otherwise format again. */
  private readonly name: string;
  private readonly handle: FileHandle;
  private readonly cache: BlockCache;
  private readonly slots: BlockSlots = [];
  private index_: TableIndex | undefined;
  private filter: Uint8Array = NO_BYTES;
  /** Their block, until somebody needs them. Arranging thousands of them takes long. */
  private rangeDeletions_: RangeTombstones | Block = RangeTombstones.NONE;
  private footer: Footer | undefined;
  private tableNumber = 0;
  /** Shared by all gets, which is safe because each search runs without awaiting. */
  private readonly entry = new Entry(NO_BYTES);
  private readonly cursor = new BlockCursor(this.entry);
  private pins = 0;
  private whenUnpinned: (() => void) | undefined;

  /** @param handle open for reading; the table closes it */
  constructor(context: EngineContext, file: TableFile, handle: FileHandle, cache: BlockCache) {
    this.context = context;
    this.file = file;
    this.name = file.name;
    this.handle = handle;
    this.cache = cache;
  }

  /**
   * Reads footer, index and filter. Call it once, before anything else.
   *
   * @throws CorruptionError, UnsupportedFormatError
   */
  async load(): Promise<void> {
    const { size, name } = this.file;
    if (size < FOOTER_BYTES) throw new CorruptionError(name, 0, "the table is shorter than its footer");
    const tailLength = Math.min(size, TAIL_BYTES);
    const tail = new Uint8Array(tailLength);
    const tailOffset = size - tailLength;
    const count = await readFully(this.handle, tail, 0, tailLength, tailOffset);
    if (count < tailLength)
      throw new CorruptionError(name, tailOffset + count, `the file is shorter than ${size} bytes`);
    const footer = decodeFooter(tail, tailLength - FOOTER_BYTES, name, size - FOOTER_BYTES);
    if (footer.tableNumber !== this.file.number) {
      throw new CorruptionError(name, size - FOOTER_BYTES, `the file holds table ${footer.tableNumber}`);
    }
    this.tableNumber = footer.tableNumber;
    this.footer = footer;
    const stored = new Map<BlockHandle, Uint8Array>();
    const read = (handle: BlockHandle): Promise<Uint8Array> => this.readSpecial(handle, tail, tailOffset, stored);
    this.index_ = new TableIndex(new Block(await read(footer.index), name, footer.index.offset));
    if (footer.rangeDeletions.size > 0) {
      const bytes = await read(footer.rangeDeletions);
      this.rangeDeletions_ = new Block(bytes, name, footer.rangeDeletions.offset);
    }
    if (footer.filter.size > 0) this.filter = await read(footer.filter);
    if (this.file.checksum === undefined) return;
    const blocks = this.specialBlocks().map((handle) => stored.get(handle) ?? NO_BYTES);
    const checksum = blocks.reduce((before, bytes) => crc32c(bytes, 0, bytes.length, before), 0);
    if (checksum !== this.file.checksum) throw new CorruptionError(name, undefined, FOREIGN);
  }

  get index(): TableIndex {
    return this.index_ as TableIndex;
  }

  get rangeDeletions(): RangeTombstones {
    if (this.rangeDeletions_ instanceof Block) this.rangeDeletions_ = readRangeDeletions(this.rangeDeletions_);
    return this.rangeDeletions_;
  }

  /** Where the blocks after the data blocks are, in the order in which they are stored. */
  specialBlocks(): readonly BlockHandle[] {
    return this.footer === undefined ? [] : [this.footer.rangeDeletions, this.footer.filter, this.footer.index];
  }

  /** Whether the table may have `key`, as far as the filter tells. */
  mayContain(key: Uint8Array): boolean {
    return bloomMayContain(this.filter, key);
  }

  /** Looks `key` up as of `sequence`. The value is a copy. @param hash the key's {@link bloomHash} */
  get(key: Uint8Array, sequence: number, hash = bloomHash(key, 0, key.length)): MaybePromise<LookupResult> {
    const { rangeDeletions } = this;
    const cover = rangeDeletions.empty ? 0 : rangeDeletions.cover(key, 0, key.length, sequence);
    const nothing = cover > 0 ? null : undefined;
    if (!bloomMayContain(this.filter, key, hash)) {
      this.context.counters.filterDenials++;
      return nothing;
    }
    const index = this.index.find(key, sequence);
    if (index === this.index.blockCount) return nothing;
    const block = this.cachedBlock(index) ?? this.tryReadBlock(index);
    if (block !== undefined) return this.search(block, key, sequence, cover);
    return this.readBlock(index).then((read) => this.search(read, key, sequence, cover));
  }

  /** Returns a block if it is in memory. */
  cachedBlock(index: number): Block | undefined {
    const block = this.cache.get(this.slots, index);
    if (block !== undefined) this.context.counters.blockCacheHits++;
    return block;
  }

  /** Reads a block from the disk and keeps it in memory. */
  async readBlock(index: number): Promise<Block> {
    const offset = this.index.offset(index);
    const length = this.index.size(index) + BLOCK_TRAILER_BYTES;
    const bytes = new Uint8Array(length);
    // The block must not enter the cache after the table has left it.
    this.pin();
    let block: Block;
    try {
      await this.readExactly(bytes, offset);
      block = this.checkedBlock(bytes, index, 0);
      this.cache.put(this.slots, index, block);
    } finally {
      this.unpin();
    }
    this.countMiss(length);
    return block;
  }

  /** Reads a block if the host can do that without a promise. The block is only valid until the next such read. */
  private tryReadBlock(index: number): Block | undefined {
    const length = this.index.size(index) + BLOCK_TRAILER_BYTES;
    if (this.handle.tryRead === undefined || length > LENT_BYTES) return undefined;
    const { lent, lentContent } = this.cache;
    if (!this.handle.tryRead(lent, length, this.index.offset(index))) return undefined;
    const block = this.checkedBlock(lent, index, 0, lentContent);
    if (this.cache.admits(block)) {
      this.cache.put(this.slots, index, new Block(block.bytes.slice(), block.file, block.offset));
    }
    this.countMiss(length);
    return block;
  }

  private countMiss(length: number): void {
    this.context.counters.blockCacheMisses++;
    this.context.counters.blockBytesRead += length;
    this.context.cpu.charge(length * this.context.options.cpuCosts.byte);
  }

  /** Reads `bytes.length` bytes at `offset`. @throws CorruptionError when the file ends before */
  async readExactly(bytes: Uint8Array, offset: number): Promise<void> {
    this.pin();
    let count: number;
    try {
      count = await readFully(this.handle, bytes, 0, bytes.length, offset);
    } finally {
      this.unpin();
    }
    if (count < bytes.length) {
      throw new CorruptionError(this.file.name, offset + count, "the file ends in the middle of a block");
    }
  }

  /**
   * Checks the block at `start` of `bytes` against its checksum and returns it.
   *
   * @param room a buffer into which the block may be decompressed
   * @throws CorruptionError
   */
  checkedBlock(bytes: Uint8Array, index: number, start: number, room?: Uint8Array): Block {
    const offset = this.index.offset(index);
    const end = start + this.index.size(index);
    const content = this.content(bytes, start, end, offset, room);
    const indexed = this.index.checksum(index);
    if (indexed !== undefined && !this.acceptsChecksum(getFixed32(bytes, end + 1), indexed)) {
      throw new CorruptionError(this.name, offset, FOREIGN);
    }
    return new Block(content, this.name, offset);
  }

  /** Keeps the file open until {@link unpin}. */
  pin(): void {
    this.pins++;
  }

  unpin(): void {
    this.pins--;
    if (this.pins === 0 && this.whenUnpinned !== undefined) this.whenUnpinned();
  }

  /** Waits until nobody uses the table, then closes its file and drops its blocks. */
  async close(): Promise<void> {
    if (this.pins > 0) {
      await new Promise<void>((resolve) => {
        this.whenUnpinned = resolve;
      });
    }
    this.cache.drop(this.slots);
    await this.handle.close();
  }

  /** Whether a block with this checksum is accepted. */
  protected acceptsChecksum(stored: number, computed: number): boolean {
    return stored === computed;
  }

  /** @param cover the sequence number of the newest range delete that covers the key, or 0 */
  private search(block: Block, key: Uint8Array, sequence: number, cover: number): LookupResult {
    const { cursor, entry } = this;
    cursor.open(block);
    cursor.seek(key, sequence);
    if (!cursor.valid || entry.compareUserKey(key) !== 0) {
      if (this.filter.length > 0) this.context.counters.filterFalsePositives++;
      return cover > 0 ? null : undefined;
    }
    return entry.type === EntryType.DELETION || entry.sequence < cover
      ? null
      : ownBytes(entry.valueData, entry.valueStart, entry.valueEnd);
  }

  /**
   * Returns the content of an index, filter or range delete block, from the tail if that has all of it.
   *
   * @param stored gets the block as it is in the file
   */
  private async readSpecial(
    handle: BlockHandle,
    tail: Uint8Array,
    tailOffset: number,
    stored: Map<BlockHandle, Uint8Array>,
  ): Promise<Uint8Array> {
    const length = handle.size + BLOCK_TRAILER_BYTES;
    const bytes = new Uint8Array(length);
    stored.set(handle, bytes);
    if (handle.offset >= tailOffset) {
      bytes.set(tail.subarray(handle.offset - tailOffset, handle.offset - tailOffset + length));
    } else {
      await this.readExactly(bytes, handle.offset);
    }
    return this.content(bytes, 0, handle.size, handle.offset);
  }

  /**
   * Checks and decompresses the block stored at `[start, end)` of `bytes`, which its trailer follows.
   *
   * @throws CorruptionError
   */
  private content(bytes: Uint8Array, start: number, end: number, offset: number, room?: Uint8Array): Uint8Array {
    const { name } = this;
    const computed = blockChecksum(bytes, start, end, this.tableNumber, offset);
    if (!this.acceptsChecksum(getFixed32(bytes, end + 1), computed)) {
      throw new CorruptionError(name, offset, "a block's checksum does not match");
    }
    if (bytes[end] === UNCOMPRESSED) return bytes.subarray(start, end);
    const codec = codecOfType(bytes[end]);
    if (codec === undefined) {
      throw new UnsupportedFormatError(name, `compression ${bytes[end]}`, "none, snappy and deflate");
    }
    try {
      const content = decompressBlock(codec, bytes, start, end, room);
      this.context.cpu.charge(content.length * this.context.options.cpuCosts.byte * codec.effort);
      return content;
    } catch (error) {
      if (!(error instanceof MalformedBytesError)) throw error;
      throw new CorruptionError(name, offset, error.message, { cause: error });
    }
  }
}

function readRangeDeletions(block: Block): RangeTombstones {
  const entry = new Entry(NO_BYTES);
  const cursor = new BlockCursor(entry);
  const tombstones: RangeTombstone[] = [];
  cursor.open(block);
  for (cursor.first(); cursor.valid; cursor.next()) {
    if (entry.type !== EntryType.RANGE_DELETION) throw block.corruption("an entry is no range delete");
    tombstones.push({ from: entry.copyKey(), to: entry.copyValue(), sequence: entry.sequence });
  }
  return new RangeTombstones(tombstones);
}
