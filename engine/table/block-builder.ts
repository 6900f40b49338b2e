import { copyRange, NO_BYTES, withCapacity } from "../base/bytes.ts";
import { putFixed32, putVarint } from "../base/coding.ts";
import { putTrailer, TRAILER_BYTES } from "../base/internal-key.ts";

/**
 * Encodes entries as a block (LevelDB, table/block_builder.cc).
 *
 * Each entry has the number of bytes shared with the previous key, the number not shared, the value's length (all
 * varints), the rest of the key, and the value. Every few entries, at a restart point, the key is stored in full, so
 * that a reader can search among these. The offsets of the restart points and their count end the block, in four bytes
 * each. Keys are stored internal keys.
 */
export class BlockBuilder {
  private readonly restartInterval: number;
  private buffer: Uint8Array = NO_BYTES;
  private used = 0;
  private restarts: number[] = [];
  private sinceRestart = 0;
  private count_ = 0;
  /** The last key, in stored form. The next key overwrites only the bytes in which it differs. */
  private last: Uint8Array = NO_BYTES;
  private lastLength = 0;
  private readonly trailer = new Uint8Array(TRAILER_BYTES);

  /** @param restartInterval entries from one restart point to the next, at least 1 */
  constructor(restartInterval: number) {
    this.restartInterval = restartInterval;
  }

  get empty(): boolean {
    return this.count_ === 0;
  }

  /** Size of the block if it were finished now. */
  get size(): number {
    return this.used + (this.restarts.length + 1) * 4;
  }

  /** The user key of the last entry, also after {@link reset}: a view that is good until the next entry is added. */
  get lastKey(): Uint8Array {
    return this.last.subarray(0, this.lastLength - TRAILER_BYTES);
  }

  /** Size of the entries, which begin the block. */
  get entryBytes(): number {
    return this.used;
  }

  /**
   * Adds an entry; entries come in the order of their internal keys. The ranges are copied.
   *
   * @param valueData undefined for the last entry, if the caller inserts its value at {@link entryBytes} of the block
   */
  add(
    keyData: Uint8Array,
    keyStart: number,
    keyEnd: number,
    sequence: number,
    type: number,
    valueData: Uint8Array | undefined,
    valueStart: number,
    valueEnd: number,
  ): void {
    const userLength = keyEnd - keyStart;
    const keyLength = userLength + TRAILER_BYTES;
    const { trailer } = this;
    const key = (this.last = withCapacity(this.last, this.lastLength, keyLength));

    let shared = 0;
    if (this.restarts.length === 0 || this.sinceRestart === this.restartInterval) {
      this.restarts.push(this.used);
      this.sinceRestart = 0;
    } else {
      const limit = Math.min(userLength, this.lastLength);
      while (shared < limit && key[shared] === keyData[keyStart + shared]) shared++;
      if (shared === userLength) {
        putTrailer(trailer, 0, sequence, type);
        const end = Math.min(keyLength, this.lastLength);
        while (shared < end && key[shared] === trailer[shared - userLength]) shared++;
      }
    }
    if (shared < userLength) copyRange(keyData, keyStart + shared, keyEnd, key, shared);
    putTrailer(key, userLength, sequence, type);

    const valueLength = valueEnd - valueStart;
    const copied = valueData === undefined ? 0 : valueLength;
    // With room for the restart points, or finishing a block with a large value would copy it again.
    this.buffer = withCapacity(this.buffer, this.used, this.size + 15 + keyLength - shared + copied);
    const buffer = this.buffer;
    let at = putVarint(buffer, this.used, shared);
    at = putVarint(buffer, at, keyLength - shared);
    at = putVarint(buffer, at, valueLength);
    copyRange(key, shared, keyLength, buffer, at);
    at += keyLength - shared;
    if (valueData !== undefined) copyRange(valueData, valueStart, valueEnd, buffer, at);
    this.used = at + copied;

    this.lastLength = keyLength;
    this.sinceRestart++;
    this.count_++;
  }

  /** Completes the block. @returns a view that is good until {@link reset} */
  finish(): Uint8Array {
    if (this.restarts.length === 0) this.restarts.push(0);
    const size = this.size;
    this.buffer = withCapacity(this.buffer, this.used, size);
    let at = this.used;
    for (const restart of this.restarts) {
      putFixed32(this.buffer, at, restart);
      at += 4;
    }
    putFixed32(this.buffer, at, this.restarts.length);
    return this.buffer.subarray(0, size);
  }

  /** Begins the next block. */
  reset(): void {
    this.used = 0;
    this.restarts = [];
    this.sinceRestart = 0;
    this.count_ = 0;
  }
}
