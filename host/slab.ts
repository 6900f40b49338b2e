/**
 * JavaScript engines store arrays of up to this size without a separate buffer. All others need one, and creating a
 * buffer takes several times as long as filling it.
 */
export const SMALL_BYTES = 64;
/** Longer byte strings get their own buffer. */
const LARGE_BYTES = 1_024;
const SLAB_BYTES = 8_192;

/**
 * Packs short byte strings into shared buffers. As with Node's own buffers, a slab stays in memory as long as any of
 * its strings is in use.
 */
export class Slab {
  private slab: ArrayBuffer | undefined;
  private used = 0;

  /** Does the same as `new Uint8Array(length)`. */
  take(length: number): Uint8Array {
    if (length <= SMALL_BYTES || length > LARGE_BYTES) return new Uint8Array(length);
    if (this.slab === undefined || this.used + length > SLAB_BYTES) {
      this.slab = new ArrayBuffer(SLAB_BYTES);
      this.used = 0;
    }
    const start = this.used;
    this.used += length;
    return new Uint8Array(this.slab, start, length);
  }

  /** Returns a copy of `source[start, end)`. */
  copy(source: Uint8Array, start: number, end: number): Uint8Array {
    const length = end - start;
    // The slice() of a subclass need not copy: that of Node's Buffer returns a view.
    const isPlain = source.constructor === Uint8Array;
    if (isPlain && (length <= SMALL_BYTES || length > LARGE_BYTES)) return source.slice(start, end);
    const bytes = this.take(length);
    bytes.set(length === source.length ? source : source.subarray(start, end));
    return bytes;
  }
}

/** Serves code without a slab of its own. Its users cannot affect each other, because no part is used twice. */
const common = new Slab();

/** Does the same as `new Uint8Array(length)`, but faster for short byte strings. */
export function newBytes(length: number): Uint8Array {
  return common.take(length);
}

/** Does the same as `source.slice(start, end)`, but faster for short byte strings. */
export function copyOfBytes(source: Uint8Array, start: number, end: number): Uint8Array {
  return common.copy(source, start, end);
}

/** Returns a part of bytes that will not change: a view, or a copy if that is faster. */
export function partOf(bytes: Uint8Array, start: number, end = bytes.length): Uint8Array {
  // A view of a small array would first give it a buffer.
  return bytes.length <= SMALL_BYTES ? bytes.slice(start, end) : bytes.subarray(start, end);
}
