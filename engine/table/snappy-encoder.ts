import { putVarint } from "../base/coding.ts";
import { COPY, copyBytes, LITERAL, NEAR_COPY, SHORT_LITERAL, WORD } from "./snappy-decoder.ts";

const MAX_DISTANCE = 0xff_ff;
const MAX_COPY = 64;
const MAX_NEAR_DISTANCE = 0x7_ff;
const MAX_NEAR_COPY = 11;
const HASH_BITS = 14;

/* oxlint-disable determinism/syntax -- no call reads what an earlier one has left in these buffers */
/** For each hash of a word, the position at which it was last seen. Each block clears it first. */
const positions = new Int32Array(1 << HASH_BITS);
/** Holds the output of ordinary blocks, because a new buffer for each would take a fifth of the time. */
const scratch = new Uint8Array(1 << 16);
const scratchView = new DataView(scratch.buffer);
/* oxlint-enable determinism/syntax */

/**
 * Encodes a block of up to 16 MiB as raw Snappy. The result depends on nothing but the block, so a seed gives the same
 * tables. It equals that of a new instance of `hysnappy`, which the tests use as their reference.
 *
 * @returns bytes that the next call may overwrite
 */
export function encodeSnappy(block: Uint8Array): Uint8Array {
  const { length } = block;
  const worstLength = 32 + length + Math.floor(length / 6);
  const bytes = worstLength <= scratch.length ? scratch : new Uint8Array(worstLength);
  const output = bytes === scratch ? scratchView : new DataView(bytes.buffer);
  const input = new DataView(block.buffer, block.byteOffset, length);
  positions.fill(0);
  let written = putVarint(bytes, 0, length);
  let encoded = 0;
  for (let at = findMatch(input, 1, length); at + WORD <= length; at = findMatch(input, at, length)) {
    const hash = hashWord(input.getInt32(at, true));
    const distance = at - (positions[hash] as number);
    positions[hash] = at;
    const end = findEndOfMatch(input, at + WORD, distance, length);
    if (encoded < at) written = putLiteral(output, written, input, encoded, at - encoded);
    written = putCopies(output, written, distance, end - at);
    // The search skips the match. Remembering a word near its end finds more matches later.
    if (end - at > WORD && end + WORD <= length) positions[hashWord(input.getInt32(end - 2, true))] = end - 2;
    encoded = at = end;
  }
  if (encoded < length) written = putLiteral(output, written, input, encoded, length - encoded);
  return bytes.subarray(0, written);
}

function hashWord(word: number): number {
  return Math.imul(word, 0x1e_35_a7_bd) >>> (32 - HASH_BITS);
}

/** Returns the first position from `from` on whose word is in the table, and enters the words before it. */
function findMatch(input: DataView, from: number, length: number): number {
  const table = positions;
  let at = from;
  for (const last = length - WORD; at <= last; at++) {
    const word = input.getInt32(at, true);
    const hash = hashWord(word);
    const earlier = table[hash] as number;
    if (input.getInt32(earlier, true) === word && at - earlier <= MAX_DISTANCE) break;
    table[hash] = at;
  }
  return at;
}

/** Returns the first position from `from` on whose byte differs from the one that lies `distance` before it. */
function findEndOfMatch(input: DataView, from: number, distance: number, length: number): number {
  let at = from;
  for (; at + WORD <= length; at += WORD) {
    const difference = input.getInt32(at, true) ^ input.getInt32(at - distance, true);
    if (difference !== 0) return at + ((31 - Math.clz32(difference & -difference)) >>> 3);
  }
  while (at < length && input.getUint8(at) === input.getUint8(at - distance)) at++;
  return at;
}

/** @returns the position after the element */
function putLiteral(output: DataView, position: number, input: DataView, from: number, length: number): number {
  const count = length <= SHORT_LITERAL ? 0 : length < 256 ? 1 : length <= 65_536 ? 2 : 3;
  output.setUint8(position, ((count === 0 ? length - 1 : SHORT_LITERAL - 1 + count) << 2) | LITERAL);
  // The literal overwrites the bytes of this word that its length does not need.
  if (count > 0) output.setUint32(position + 1, length - 1, true);
  copyBytes(input, from, output, position + 1 + count, length, true);
  return position + 1 + count + length;
}

/** @returns the position after the elements */
function putCopies(output: DataView, position: number, distance: number, length: number): number {
  let at = position;
  for (let left = length; left > 0; left -= MAX_COPY) {
    if (left >= WORD && left <= MAX_NEAR_COPY && distance <= MAX_NEAR_DISTANCE) {
      output.setUint8(at, ((distance >>> 8) << 5) | ((left - WORD) << 2) | NEAR_COPY);
      output.setUint8(at + 1, distance);
      return at + 2;
    }
    output.setUint8(at, ((Math.min(left, MAX_COPY) - 1) << 2) | COPY);
    output.setUint16(at + 1, distance, true);
    at += 3;
  }
  return at;
}
