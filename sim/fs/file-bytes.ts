const NOTHING = new Uint8Array(0);

/**
 * The bytes of one file in a growing array. A copy shares the array until either of the two is written to, because the
 * crash explorer copies thousands of disks.
 *
 * With memfs's public functions instead, a whole simulated operation takes 33% to 75% longer (`npm run bench disk`).
 */
export class FileBytes {
  private content: Uint8Array = NOTHING;
  private length = 0;
  /** How many bytes are in the array. The rest are zeros, so that the 64 MB that etcd reserves for a log cost nothing. */
  private stored = 0;
  /** Whether another file uses the same array, so that this one must copy it before writing. */
  private shared = false;

  static from(content: Uint8Array): FileBytes {
    const bytes = new FileBytes();
    bytes.write(content, 0, content.length, 0);
    return bytes;
  }

  /** Uses the array itself until the first write, and never changes it. */
  static share(content: Uint8Array): FileBytes {
    const bytes = new FileBytes();
    bytes.content = content;
    bytes.length = content.length;
    bytes.stored = content.length;
    bytes.shared = true;
    return bytes;
  }

  /** Only zeros follow this position. */
  get endOfData(): number {
    return this.stored;
  }

  /** Returns a new file with the first `length` bytes of this one. */
  copy(length: number): FileBytes {
    const copied = new FileBytes();
    copied.content = this.content;
    copied.length = Math.min(length, this.length);
    copied.stored = Math.min(length, this.stored);
    copied.shared = true;
    this.shared = true;
    return copied;
  }

  /** Returns the number of bytes read, which is lower than `length` only at the end of the file. */
  read(buffer: Uint8Array, offset: number, length: number, position: number): number {
    const count = Math.min(length, this.length - position);
    if (count <= 0) return 0;
    const stored = Math.max(0, Math.min(count, this.stored - position));
    if (stored > 0) buffer.set(viewOf(this.content, position, stored), offset);
    if (stored < count) buffer.fill(0, offset + stored, offset + count);
    return count;
  }

  /** Writes bytes. If `position` is beyond the end of the file, the gap is filled with zeros. */
  write(buffer: Uint8Array, offset: number, length: number, position: number): void {
    const end = position + length;
    if (this.shared || end > this.stored) this.reserve(Math.max(this.stored, end), position);
    if (end > this.length) this.length = end;
    this.content.set(offset === 0 && length === buffer.length ? buffer : viewOf(buffer, offset, length), position);
  }

  /** Truncates the file, or extends it with zeros. */
  truncate(length: number): void {
    this.length = length;
    this.stored = Math.min(length, this.stored);
  }

  /** Empties the file and frees its memory. */
  clear(): void {
    this.content = NOTHING;
    this.length = 0;
    this.stored = 0;
    this.shared = false;
  }

  /**
   * Sets the number of stored bytes, which must not shrink, and gives the file an array of its own.
   *
   * @param written where the caller overwrites all that is new
   */
  private reserve(length: number, written: number): void {
    const { content, stored: before } = this;
    if (this.shared || length > content.length) {
      const room = length > content.length ? Math.max(length, before * 2, 512) : length;
      this.content = new Uint8Array(room);
      this.content.set(viewOf(content, 0, before));
      this.shared = false;
    } else if (written > before) {
      // The array may still hold bytes from before a truncation.
      content.fill(0, before, written);
    }
    this.stored = length;
  }
}

/** Does what `subarray` does, but faster: `subarray` first looks up which class to create. */
function viewOf(bytes: Uint8Array, start: number, length: number): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + start, length);
}
