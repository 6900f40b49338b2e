/**
 * Memory for copies of written data. Copies are packed into large blocks, called slabs, to avoid allocating an array
 * for each.
 */

const SLAB_BYTES = 256 * 1024;
/** Most disks of a short run never need more, and clearing a whole slab for each would take as long as many events. */
const FIRST_SLAB_BYTES = 8 * 1024;
const LARGEST_PACKED = 64 * 1024;
const KEPT_FREE = 16;

/** The Buffer of Node.js, whose `compare` is native code. */
interface NativeBuffer extends Uint8Array {
  compare(other: Uint8Array, start: number, end: number, ownStart: number, ownEnd: number): number;
}

declare const Buffer: { from(bytes: ArrayBufferLike): NativeBuffer } | undefined;

const native = typeof Buffer === "undefined" ? undefined : Buffer;

/** Returns a Buffer that shares the bytes; undefined if the platform has none. */
function nativeView(bytes: Uint8Array): NativeBuffer | undefined {
  return native?.from(bytes.buffer);
}

export class Slab {
  readonly bytes: Uint8Array;
  readonly native: NativeBuffer | undefined;
  /** The number of copies in use. */
  users = 0;

  constructor(size: number) {
    this.bytes = new Uint8Array(size);
    this.native = nativeView(this.bytes);
  }
}

/** Allocates space in slabs, and reuses a slab once all its copies are released. */
export class SlabPool {
  private current = new Slab(FIRST_SLAB_BYTES);
  private used = 0;
  private readonly free: Slab[] = [];

  /** The position at which the latest {@link copy} begins in its slab. */
  start = 0;

  /**
   * Copies a range of a buffer. The copy begins at {@link start} of the returned slab and stays valid until
   * {@link release}.
   */
  copy(buffer: Uint8Array, offset: number, length: number): Slab {
    const slab = this.place(length);
    if (offset === 0 && length === buffer.length) slab.bytes.set(buffer, this.start);
    else slab.bytes.set(buffer.subarray(offset, offset + length), this.start);
    slab.users++;
    return slab;
  }

  /** Releases one copy. */
  release(slab: Slab): void {
    if (
      --slab.users === 0 &&
      slab !== this.current &&
      slab.bytes.length === SLAB_BYTES &&
      this.free.length < KEPT_FREE
    ) {
      this.free.push(slab);
    }
  }

  private place(length: number): Slab {
    if (length > LARGEST_PACKED) {
      this.start = 0;
      return new Slab(length);
    }
    const { users, bytes } = this.current;
    if (this.used + length > bytes.length) {
      // Start over in the full slab if none of its copies is in use.
      if (users > 0 || length > bytes.length) this.current = this.free.pop() ?? new Slab(SLAB_BYTES);
      this.used = 0;
    } else if (users === 0) {
      this.used = 0;
    }
    this.start = this.used;
    this.used += length;
    return this.current;
  }
}

/** Whether a range of a buffer still equals its copy. */
export function sameBytes(slab: Slab, start: number, buffer: Uint8Array, offset: number, length: number): boolean {
  const { bytes, native } = slab;
  if (native !== undefined) return native.compare(buffer, offset, offset + length, start, start + length) === 0;
  for (let index = 0; index < length; index++) {
    if (bytes[start + index] !== buffer[offset + index]) return false;
  }
  return true;
}
