import { TRUNCATION, type DataEntry } from "../../../../sim/fs/data-entry.ts";
import type { FileInode } from "../../../../sim/fs/inode.ts";
import type { ByteRange } from "../../../../sim/fs/page.ts";
import { MEBIBYTE } from "../../../process/limits.ts";
import { O } from "../../abi/flags.ts";
import { has } from "../../abi/words.ts";
import { ignoreFailure } from "../../descriptors/descriptor-table.ts";
import type { TreeFile } from "../../descriptors/tree-file.ts";
import type { Task } from "../task.ts";
import { PAGE_BYTES, pageUp } from "./layout.ts";
import type { SharedMemory } from "./shared-memory.ts";

/** A file is loaded in pieces of this size, so that a small mapping of a large file is cheap. */
const CHUNK_BYTES = MEBIBYTE;

/** The copy of a file in the shared memory, which all its mappings show. It passes changes on in both directions. */
export class MappedFile {
  readonly inode: FileInode;
  /** Where the first byte of the file lies in the shared memory. */
  readonly offset: number;
  /** The size of the copy. The memory after its last page holds zeros. */
  size: number;
  /** The number of calls of mmap whose mappings still exist. */
  users = 0;
  /** The pages whose stores the file does not have yet, by their positions, with what they held before. */
  readonly dirtyPages = new Map<number, Uint8Array>();
  private readonly memory: SharedMemory;
  private readonly unloadedChunks = new Set<number>();

  constructor(inode: FileInode, memory: SharedMemory) {
    this.inode = inode;
    this.memory = memory;
    this.offset = memory.reserveForFile();
    this.size = inode.size;
    const end = Math.min(inode.size, inode.unsynced.findEndOfData());
    for (let position = 0; position < end; position += CHUNK_BYTES) this.unloadedChunks.add(position);
  }

  /** Call this before a range is mapped. @param file absent if the caller has read the disk already */
  *load({ from, to }: ByteRange, file?: TreeFile): Task {
    for (const position of this.unloadedChunks) {
      if (position >= to || position + CHUNK_BYTES <= from) continue;
      // Like the readahead of Linux, this takes the disk's time and meets its damage, but reports no error.
      if (file !== undefined && !has(file.flags, O.DIRECT))
        yield* ignoreFailure(file.call("read", CHUNK_BYTES, position));
      if (this.unloadedChunks.delete(position))
        this.memory.copy(this.offset + position, this.read(position, CHUNK_BYTES));
    }
  }

  /** Applies a write or a truncation of the file to the copy. */
  showChange({ position, length, sizeAfter }: DataEntry): void {
    if (sizeAfter !== this.size) this.resize(sizeAfter);
    if (length !== TRUNCATION) this.memory.copy(this.offset + position, this.read(position, length));
  }

  markDirty({ from, to }: ByteRange): void {
    const { dirtyPages, memory, offset } = this;
    for (let position = from; position < to; position += PAGE_BYTES)
      if (!dirtyPages.has(position)) dirtyPages.set(position, memory.read(offset + position, PAGE_BYTES));
  }

  /** Turns each run of dirty pages into one unsynced write. */
  writeStores(writer: TreeFile): void {
    for (const { from, to } of joinPages(this.dirtyPages)) {
      if (from >= this.size) break;
      const bytes = this.memory.read(this.offset + from, Math.min(to, this.size) - from);
      // A file in memory may have been written since its pages became dirty.
      const changed = writer.isOnLocalDisk ? this.trimUnchanged(bytes, from) : { from: 0, to: bytes.length };
      writer.writeMapped(bytes.subarray(changed.from, changed.to), from + changed.from);
    }
    this.dirtyPages.clear();
  }

  /**
   * Leaves out the unchanged bytes at both ends of some pages, so that a story finds a value in the write that added it.
   * A page without a change stays whole, because storing the same bytes again repairs it after a failed sync.
   */
  private trimUnchanged(bytes: Uint8Array, position: number): ByteRange {
    const lastStart = pageUp(bytes.length) - PAGE_BYTES;
    const firstPage = this.dirtyPages.get(position) as Uint8Array;
    const lastPage = this.dirtyPages.get(position + lastStart) as Uint8Array;
    const first = bytes.subarray(0, PAGE_BYTES).findIndex((byte, at) => byte !== firstPage[at]);
    const last = bytes.subarray(lastStart).findLastIndex((byte, at) => byte !== lastPage[at]);
    return { from: Math.max(0, first), to: last < 0 ? bytes.length : lastStart + last + 1 };
  }

  /** What was stored beyond the end of the file does not become a part of it when it grows. */
  private resize(size: number): void {
    const kept = Math.min(size, this.size);
    const length = pageUp(this.size) - kept;
    // Clearing frees memory, but needs a round trip to a real process.
    if (length >= PAGE_BYTES) this.memory.clear(this.offset + kept, length);
    else this.memory.copy(this.offset + kept, new Uint8Array(length));
    this.size = size;
  }

  /** Reads the file itself, at most to its end. */
  private read(position: number, length: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.inode.size - position)));
    this.inode.unsynced.read(bytes, 0, bytes.length, position);
    return bytes;
  }
}

function joinPages(positions: ReadonlyMap<number, unknown>): ByteRange[] {
  return [...positions.keys()]
    .filter((from) => !positions.has(from - PAGE_BYTES))
    .sort((a, b) => a - b)
    .map((from) => {
      let to = from;
      while (positions.has(to)) to += PAGE_BYTES;
      return { from, to };
    });
}
