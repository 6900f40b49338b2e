import { getFixed32 } from "../base/coding.ts";
import { crc32c } from "../base/crc32c.ts";
import { getTrailerSequence, isEntryType, TRAILER_BYTES } from "../base/internal-key.ts";
import { Block } from "../table/block.ts";
import { codecOfType, decompressBlock, LENGTH_BYTES, UNCOMPRESSED } from "../table/compression.ts";
import type { TableFile } from "../table/table-file.ts";
import { BLOCK_TRAILER_BYTES, blockChecksum, type BlockHandle, type Footer } from "../table/table-format.ts";
import { TableIndex } from "../table/table-index.ts";
import { ignoreDamage, type Pace } from "./damaged-files.ts";

/** The longest block that a search finds right after damage. */
const SEARCH_BYTES = 1 << 18;
/**
 * In some data, nearly every byte could begin a block. So that a search takes linear time, its failed attempts may read
 * only this many bytes for each byte that it has passed, and at first as many for each byte of the table.
 */
const EFFORT = 2;

/** Finds the intact blocks of entries and of range deletes in the bytes of a table. */
export class IntactBlocks {
  private readonly bytes: Uint8Array;
  private readonly name: string;
  private readonly number: number;
  private readonly recorded: TableFile | undefined;

  /** @param recorded what the manifest says about the table, if anything */
  constructor(bytes: Uint8Array, name: string, number: number, recorded: TableFile | undefined) {
    this.recorded = recorded;
    this.bytes = bytes;
    this.name = name;
    this.number = number;
  }

  /** Lists the blocks that the index names, with undefined for a damaged one. Returns undefined without an index. */
  list(footer: Footer): Iterable<Block | undefined> | undefined {
    const block = this.read(footer.index);
    return block && this.readListed(new TableIndex(block), footer);
  }

  private *readListed(index: TableIndex, { rangeDeletions }: Footer): Generator<Block | undefined> {
    for (let i = 0; i < index.blockCount; i++)
      yield this.read({ offset: index.offset(i), size: index.size(i) }, index.checksum(i));
    if (rangeDeletions.size > 0) yield this.read(rangeDeletions);
  }

  /** Computes the checksum by which a manifest knows the table; undefined if the blocks that it covers are damaged. */
  identify({ rangeDeletions, filter, index }: Footer): number | undefined {
    const handles = [rangeDeletions, filter, index].filter(({ size }) => size > 0);
    if (!handles.every((handle) => this.isIntact(handle))) return undefined;
    return crc32c(this.bytes, (handles[0] ?? index).offset, index.offset + index.size + BLOCK_TRAILER_BYTES);
  }

  /**
   * Finds the blocks by their checksums, with undefined for each gap between them.
   *
   * @param indexEnd where the index ends, which would otherwise pass for a block of entries
   */
  async *search(indexEnd: number, pace: Pace): AsyncGenerator<Block | undefined> {
    const limit = Math.min(this.bytes.length, indexEnd - 1);
    // Attempts that rest on a weak sign must not use up the effort of the others.
    const spent = { likely: 0, possible: 0 };
    for (let offset = 0, expected = 0; offset < limit;) {
      const isExpected = offset === expected;
      const isEntry = this.beginsEntry(offset);
      const sign = isExpected || isEntry || this.beginsSnappy(offset) ? "likely" : "possible";
      // A compressed block begins with its original length, and is shorter than that.
      const stated = isEntry ? Infinity : getFixed32(this.bytes, offset) + BLOCK_TRAILER_BYTES;
      const longest = Math.min(stated, limit - offset, isExpected ? Infinity : SEARCH_BYTES);
      const allowed = EFFORT * (SEARCH_BYTES + limit + offset) - spent[sign];
      const reach = sign === "likely" || stated < SEARCH_BYTES ? Math.min(longest, allowed) : 0;
      const size = this.measure(offset, offset + reach);
      if (size === undefined) {
        if (isExpected) yield undefined;
        spent[sign] += reach;
        offset++;
      } else {
        yield this.read({ offset, size });
        offset = expected = offset + size + BLOCK_TRAILER_BYTES;
      }
      const pending = pace(size ?? reach + 1);
      if (pending !== undefined) await pending;
    }
  }

  /** Finds the size of the block at `offset`, if one is there and its trailer ends by `reach`. */
  private measure(offset: number, reach: number): number | undefined {
    const { bytes } = this;
    let [checked, before] = [offset, 0];
    for (let end = offset + TRAILER_BYTES; end + BLOCK_TRAILER_BYTES <= reach; end++) {
      if (!this.mayEnd(end)) continue;
      before = crc32c(bytes, checked, end, before);
      checked = end;
      if (getFixed32(bytes, end + 1) === blockChecksum(bytes, end, end, this.number, offset, before))
        return end - offset;
    }
    return undefined;
  }

  /** A block that is not compressed begins with a key of the table that shares nothing with an earlier one. */
  private beginsEntry(at: number): boolean {
    const { bytes, recorded } = this;
    if (bytes[at] !== 0) return false;
    const [keyLength, valueAt] = readVarint(bytes, at + 1);
    const [, keyAt] = readVarint(bytes, valueAt);
    const trailerAt = keyAt + keyLength - TRAILER_BYTES;
    if (keyLength < TRAILER_BYTES || !isEntryType(bytes[trailerAt] ?? Infinity)) return false;
    const [key, sequence] = [bytes.subarray(keyAt, trailerAt), getTrailerSequence(bytes, trailerAt)];
    return (
      sequence > 0 && (recorded === undefined || (sequence <= recorded.largestSequence && recorded.mayContain(key)))
    );
  }

  /** Snappy repeats the block's original length. */
  private beginsSnappy(at: number): boolean {
    const length = getFixed32(this.bytes, at);
    return length > TRAILER_BYTES && readVarint(this.bytes, at + LENGTH_BYTES)[0] === length;
  }

  /** A block that is not compressed ends with its restart points, of which the first is 0, and with their count. */
  private mayEnd(at: number): boolean {
    const { bytes } = this;
    if (bytes[at] !== UNCOMPRESSED) return codecOfType(bytes[at]) !== undefined;
    const count = getFixed32(bytes, at - 4);
    return count > 0 && 4 * count + 4 <= at && getFixed32(bytes, at - 4 - 4 * count) === 0;
  }

  /** @param indexed the checksum that the index has for the block */
  private isIntact({ offset, size }: BlockHandle, indexed?: number): boolean {
    const stored = getFixed32(this.bytes, offset + size + 1);
    return (
      stored === (indexed ?? stored) && stored === blockChecksum(this.bytes, offset, offset + size, this.number, offset)
    );
  }

  private read(handle: BlockHandle, indexed?: number): Block | undefined {
    if (!this.isIntact(handle, indexed)) return undefined;
    const { bytes } = this;
    const { offset } = handle;
    const end = offset + handle.size;
    const codec = codecOfType(bytes[end]);
    try {
      const content = codec === undefined ? bytes.subarray(offset, end) : decompressBlock(codec, bytes, offset, end);
      return new Block(content, this.name, offset);
    } catch (error) {
      // A search also finds a compressed filter.
      return ignoreDamage(error);
    }
  }
}

/** Returns a varint of up to five bytes, and where it ends. Unlike a ByteReader, it does not throw, which would be slow. */
function readVarint(bytes: Uint8Array, start: number): [value: number, end: number] {
  let [value, at] = [0, start];
  for (let scale = 1; at < start + 5; scale *= 0x80) {
    const byte = bytes[at++] ?? 0;
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) break;
  }
  return [value, at];
}
