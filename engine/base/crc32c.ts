import { createFolder, type Folder } from "./crc32c-folder.ts";

/**
 * CRC-32C (Castagnoli polynomial, RFC 3720 appendix B.4), the checksum of every log record and table block. Uses one
 * table for each byte of a step: eight bytes per step, or sixteen where a range is long enough to be read in words.
 * Even longer ranges are folded first, where the platform can do that.
 */

const POLYNOMIAL = 0x82f63b78;
const SLICES = 16;
/** Below this length, creating the view of words costs more than it saves. */
const LONG_RANGE = 512;
/** Below this length, copying the range to the folder costs more than folding saves. */
const FOLDED_RANGE = 1_536;

/** Tables of 256 words, one after the other. Never changed. */
const TABLE: Int32Array = (() => {
  const table = new Int32Array(SLICES * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    table[byte] = crc;
  }
  for (let slice = 1; slice < SLICES; slice++) {
    for (let byte = 0; byte < 256; byte++) {
      const shorter = table[(slice - 1) * 256 + byte] as number;
      table[slice * 256 + byte] = (shorter >>> 8) ^ (table[shorter & 0xff] as number);
    }
  }
  return table;
})();

const FOLDER = createFolder();

/** Whether this machine's words have the byte order that the checksum needs. */
const LITTLE_ENDIAN = new Uint8Array(Uint32Array.of(1).buffer)[0] === 1;

/**
 * Computes the checksum of `bytes[start, end)`.
 *
 * @param seed the checksum of the bytes before, to continue it
 * @returns unsigned 32 bits
 */
export function crc32c(bytes: Uint8Array, start: number, end: number, seed = 0): number {
  return end - start < FOLDED_RANGE || FOLDER === undefined
    ? overTables(bytes, start, end, seed)
    : folded(FOLDER, bytes, start, end, seed);
}

function folded({ memory, fold }: Folder, bytes: Uint8Array, start: number, end: number, seed: number): number {
  let checksum = seed;
  for (let from = start; from < end; from += memory.length) {
    const length = Math.min(memory.length, end - from);
    memory.set(bytes.subarray(from, from + length));
    if (length < FOLDED_RANGE) return overTables(memory, 0, length, checksum);
    // Folding expects a division that begins with nothing carried over.
    const carried = ~checksum;
    for (let i = 0; i < 4; i++) memory[i] = (memory[i] as number) ^ (carried >>> (i * 8));
    checksum = overTables(memory, fold(0, length), length, ~0);
  }
  return checksum;
}

function overTables(bytes: Uint8Array, start: number, end: number, seed: number): number {
  let crc = ~seed;
  let i = start;
  if (end - start >= LONG_RANGE && LITTLE_ENDIAN) {
    while (((bytes.byteOffset + i) & 3) !== 0) crc = step(crc, bytes[i++] as number);
    const words = new Int32Array(bytes.buffer, bytes.byteOffset + i, ((end - i) >>> 4) << 2);
    crc = overWords(words, crc);
    i += words.byteLength;
  }
  for (const last = end - 8; i <= last; i += 8) {
    const low =
      crc ^
      ((bytes[i] as number) |
        ((bytes[i + 1] as number) << 8) |
        ((bytes[i + 2] as number) << 16) |
        ((bytes[i + 3] as number) << 24));
    crc =
      (TABLE[1792 + (low & 0xff)] as number) ^
      (TABLE[1536 + ((low >>> 8) & 0xff)] as number) ^
      (TABLE[1280 + ((low >>> 16) & 0xff)] as number) ^
      (TABLE[1024 + (low >>> 24)] as number) ^
      (TABLE[768 + (bytes[i + 4] as number)] as number) ^
      (TABLE[512 + (bytes[i + 5] as number)] as number) ^
      (TABLE[256 + (bytes[i + 6] as number)] as number) ^
      (TABLE[bytes[i + 7] as number] as number);
  }
  for (; i < end; i++) crc = step(crc, bytes[i] as number);
  return ~crc >>> 0;
}

function step(crc: number, byte: number): number {
  return (TABLE[(crc ^ byte) & 0xff] as number) ^ (crc >>> 8);
}

/**
 * Processes all words, four at a time. The parts that do not depend on the previous step come first, and in a tree, so
 * that a processor can compute them at the same time as that step.
 */
function overWords(words: Int32Array, before: number): number {
  let crc = before;
  for (let i = 0; i < words.length; i += 4) {
    const later =
      tables(2048, words[i + 1] as number) ^ (tables(1024, words[i + 2] as number) ^ tables(0, words[i + 3] as number));
    crc = tables(3072, crc ^ (words[i] as number)) ^ later;
  }
  return crc;
}

/** Looks the four bytes of a word up in the four tables from `base` on. */
function tables(base: number, word: number): number {
  return (
    (TABLE[base + 768 + (word & 0xff)] as number) ^
    (TABLE[base + 512 + ((word >>> 8) & 0xff)] as number) ^
    ((TABLE[base + 256 + ((word >>> 16) & 0xff)] as number) ^ (TABLE[base + (word >>> 24)] as number))
  );
}

/** Continues a checksum with the eight little-endian bytes of a whole number below 2^53. */
export function crc32cNumber(value: number, seed: number): number {
  let crc = ~seed;
  let word = value >>> 0;
  for (let i = 0; i < 8; i++) {
    if (i === 4) word = Math.floor(value / 0x1_0000_0000);
    crc = (TABLE[(crc ^ word) & 0xff] as number) ^ (crc >>> 8);
    word >>>= 8;
  }
  return ~crc >>> 0;
}

/**
 * Masks a checksum for storage. It is rotated and shifted, because checksums over bytes that contain checksums are weak
 * (LevelDB, util/crc32c.h).
 */
export function maskCrc(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

/** Reverses {@link maskCrc}. */
export function unmaskCrc(masked: number): number {
  const rotated = (masked - 0xa282ead8) >>> 0;
  return ((rotated >>> 17) | (rotated << 15)) >>> 0;
}

/**
 * Finds the bit whose flip changes a checksum by `difference`. Checksums are linear, so the effect of a bit only
 * depends on its distance from the end.
 *
 * @param bytes the number of bytes in which to look
 * @param behind the number of bytes after those that the checksum also covers
 * @returns the bit, counted from the lowest of the first byte; undefined when no single bit explains the difference
 */
export function flippedBit(difference: number, bytes: number, behind: number): number | undefined {
  const wanted = difference | 0;
  const parts = Int32Array.from({ length: 8 }, (_, bit) => TABLE[1 << bit] as number);
  for (let byte = bytes + behind - 1; byte >= 0; byte--) {
    for (let bit = 0; bit < 8; bit++) {
      const part = parts[bit] as number;
      if (part === wanted && byte < bytes) return byte * 8 + bit;
      parts[bit] = (TABLE[part & 0xff] as number) ^ (part >>> 8);
    }
  }
  return undefined;
}
