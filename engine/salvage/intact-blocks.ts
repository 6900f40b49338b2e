import { getFixed32 } from "../base/coding.ts";
import { crc32c } from "../base/crc32c.ts";
import { TRAILER_BYTES } from "../base/internal-key.ts";
import { Block } from "../table/block.ts";
import { codecOfType, decompressBlock, UNCOMPRESSED } from "../table/compression.ts";
import { BLOCK_TRAILER_BYTES, blockChecksum, type BlockHandle, type Footer } from "../table/table-format.ts";
import { TableIndex } from "../table/table-index.ts";
import { ignoreDamage } from "./damaged-files.ts";

/** The longest block that a search finds right after damage. Each place where a block may begin costs this much. */
const SEARCH_BYTES = 1 << 18;

/** Finds the intact blocks of entries and of range deletes in the bytes of a table. */
export class IntactBlocks {
  private readonly bytes: Uint8Array;
  private readonly name: string;
  private readonly number: number;

  constructor(bytes: Uint8Array, name: string, number: number) {
    this.bytes = bytes;
    this.name = name;
    this.number = number;
  }

  /** Lists the blocks that the index names, with undefined for a damaged one. Returns undefined without an index. */
  list(footer: Footer): (Block | undefined)[] | undefined {
    const block = this.read(footer.index);
    if (block === undefined) return undefined;
    const index = new TableIndex(block);
    const blocks = Array.from({ length: index.blockCount }, (_, i) =>
      this.read({ offset: index.offset(i), size: index.size(i) }, index.checksum(i)),
    );
    return footer.rangeDeletions.size > 0 ? [...blocks, this.read(footer.rangeDeletions)] : blocks;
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
  search(indexEnd: number): (Block | undefined)[] {
    const blocks: (Block | undefined)[] = [];
    const limit = Math.min(this.bytes.length, indexEnd - 1);
    for (let offset = 0, expected = 0; offset < limit;) {
      const isExpected = offset === expected;
      const reach = isExpected ? limit : this.mayBegin(offset) ? Math.min(limit, offset + SEARCH_BYTES) : offset;
      const size = this.measure(offset, reach);
      if (size === undefined) {
        if (isExpected) blocks.push(undefined);
        offset++;
      } else {
        blocks.push(this.read({ offset, size }));
        offset = expected = offset + size + BLOCK_TRAILER_BYTES;
      }
    }
    return blocks;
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

  /** A compressed block begins with its length, and any other with a key that shares nothing with an earlier one. */
  private mayBegin(at: number): boolean {
    const length = getFixed32(this.bytes, at);
    const isCompressed = length > TRAILER_BYTES && length < SEARCH_BYTES;
    return isCompressed || (this.bytes[at] === 0 && (this.bytes[at + 1] as number) >= TRAILER_BYTES);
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
