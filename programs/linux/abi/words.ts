/** Words of 64 bits as numbers, which are much quicker than bigints. Addresses have 47 bits, so they are exact. */

const HALF = 2 ** 32;
const LARGEST_UPPER = 2 ** 20;

/**
 * Reads a signed word. One beyond 52 bits stays huge and keeps its lower half, because a register that passes an `int`
 * may have anything in its upper half.
 */
export function getWord(bytes: Buffer, at: number): number {
  return joinHalves(bytes.readInt32LE(at), bytes.readInt32LE(at + 4));
}

export function joinHalves(lower: number, upper: number): number {
  return (upper === 0 ? 0 : Math.max(-LARGEST_UPPER, Math.min(upper, LARGEST_UPPER)) * HALF) + (lower >>> 0);
}

/** Typed arrays cut the result to 32 bits. */
export function upperHalfOf(value: number): number {
  return (value - (value >>> 0)) / HALF;
}

export function setWord(bytes: Buffer, at: number, value: number): void {
  setInt(bytes, at, value);
  setInt(bytes, at + 4, upperHalfOf(value));
}

export function packWords(...values: (number | bigint)[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let index = 0; index < values.length; index++) {
    const value = values[index] as number | bigint;
    if (typeof value === "bigint") bytes.writeBigUInt64LE(BigInt.asUintN(64, value), 8 * index);
    else setWord(bytes, 8 * index, value);
  }
  return bytes;
}

export function packInts(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let index = 0; index < values.length; index++) setInt(bytes, 4 * index, values[index] as number);
  return bytes;
}

/** The checks of Buffer's own method take several times as long as this. */
function setInt(bytes: Buffer, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}

/** Splits an array of structs. */
export function splitRecords(bytes: Buffer, size: number): Buffer[] {
  return Array.from({ length: Math.floor(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
}

/** Returns an argument of the type `int`. */
export function int(value: number): number {
  return value | 0;
}

export function has(flags: number, bits: number): boolean {
  return (flags & bits) !== 0;
}
