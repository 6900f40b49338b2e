import { ByteReader, MalformedBytesError } from "../base/coding.ts";

/** The kinds of Snappy's elements, in the two lowest bits of their first byte. The fourth is a copy from far back. */
export const LITERAL = 0;
export const NEAR_COPY = 1;
export const COPY = 2;
/** A literal up to this length has its length in its first byte. */
export const SHORT_LITERAL = 60;
export const WORD = 4;

/**
 * Decodes raw Snappy into all of `target`, and returns that.
 *
 * @throws MalformedBytesError also if the content has another length than `target`
 */
export function decodeSnappy(bytes: Uint8Array, target: Uint8Array): Uint8Array {
  const header = new ByteReader(bytes);
  if (header.varint() !== target.length) throw new MalformedBytesError("a block of Snappy states another length");
  const input = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const output = new DataView(target.buffer, target.byteOffset, target.length);
  let at = header.position;
  let written = 0;
  // A DataView refuses each access outside its range, so no element needs a check of its own for that.
  try {
    while (at < bytes.length) {
      const tag = input.getUint8(at++);
      const kind = tag & 3;
      let length = (tag >>> 2) + 1;
      if (kind === LITERAL) {
        if (length > SHORT_LITERAL) {
          const count = length - SHORT_LITERAL;
          length = littleEndian(input, at, count) + 1;
          at += count;
        }
        copyBytes(input, at, output, written, length, true);
        at += length;
      } else {
        let distance: number;
        if (kind === NEAR_COPY) {
          length = ((tag >>> 2) & 7) + 4;
          distance = ((tag >>> 5) << 8) | input.getUint8(at++);
        } else {
          distance = kind === COPY ? input.getUint16(at, true) : input.getUint32(at, true);
          at += kind === COPY ? 2 : 4;
        }
        if (distance === 0) throw new RangeError("a copy has no distance");
        copyBytes(output, written - distance, output, written, length, distance >= WORD);
      }
      written += length;
    }
  } catch (error) {
    throw new MalformedBytesError("an element of Snappy reaches outside its block", { cause: error });
  }
  if (written < target.length) throw new MalformedBytesError("a block of Snappy ends too early");
  return target;
}

function littleEndian(view: DataView, at: number, count: number): number {
  let value = 0;
  for (let i = count - 1; i >= 0; i--) value = value * 256 + view.getUint8(at + i);
  return value;
}

/** Copies forwards. @param inWords false if a word of the source overlaps its own copy, which repeats a short pattern */
export function copyBytes(
  source: DataView,
  from: number,
  target: DataView,
  to: number,
  length: number,
  inWords: boolean,
): void {
  let i = 0;
  if (inWords) {
    for (; i + 4 * WORD <= length; i += 4 * WORD) {
      target.setInt32(to + i, source.getInt32(from + i, true), true);
      target.setInt32(to + i + 4, source.getInt32(from + i + 4, true), true);
      target.setInt32(to + i + 8, source.getInt32(from + i + 8, true), true);
      target.setInt32(to + i + 12, source.getInt32(from + i + 12, true), true);
    }
    for (; i + WORD <= length; i += WORD) target.setInt32(to + i, source.getInt32(from + i, true), true);
  }
  for (; i < length; i++) target.setUint8(to + i, source.getUint8(from + i));
}
