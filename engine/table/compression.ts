import { deflateSync, inflateSync } from "fflate/browser";
import { NO_BYTES } from "../base/bytes.ts";
import { getFixed32, MalformedBytesError } from "../base/coding.ts";
import type { CompressionMethod } from "../base/options.ts";
import { decodeSnappy } from "./snappy-decoder.ts";
import { encodeSnappy } from "./snappy-encoder.ts";

/**
 * The byte after a block says how the block is stored. It has this value if the block is not compressed, and otherwise
 * the {@link Codec.type}. A compressed block has its original length in four bytes, and then the output of the codec.
 */
export const UNCOMPRESSED = 0;
export const LENGTH_BYTES = 4;

/** One method of compression. */
export interface Codec {
  readonly type: number;
  /** The approximate cost of compressing or decompressing a byte, relative to copying and checking it. */
  readonly effort: number;
  /** Larger blocks are not compressed, so a larger length is damage. */
  readonly maxBytes: number;
  /** The result must not depend on earlier calls, or a seed would not repeat. The next call may overwrite it. */
  readonly compress: (block: Uint8Array) => Uint8Array;
  /** May throw, or return another length, if the bytes are malformed. @param room see {@link decompressBlock} */
  readonly decompress: (compressed: Uint8Array, length: number, room: Uint8Array) => Uint8Array;
}

/** Raw deflate (RFC 1951). */
const DEFLATE: Codec = {
  type: 1,
  effort: 10,
  maxBytes: 1 << 30,
  // Fast rather than small. `mem` is set because the library would otherwise derive it from a logarithm, which may
  // differ between machines.
  compress: (block) => deflateSync(block, { level: 3, mem: 2 }),
  // One byte more than expected, so that a longer block is noticed.
  decompress: (compressed, length) => inflateSync(compressed, { out: new Uint8Array(length + 1) }),
};

/** Raw Snappy, without frames. */
const SNAPPY: Codec = {
  type: 2,
  effort: 2,
  maxBytes: 1 << 23,
  compress: encodeSnappy,
  decompress: (compressed, length, room) =>
    decodeSnappy(compressed, length <= room.length ? room.subarray(0, length) : new Uint8Array(length)),
};

/** The codec of each value of the option `compression`. */
export const CODECS = {
  none: undefined,
  deflate: DEFLATE,
  snappy: SNAPPY,
} as const satisfies Record<CompressionMethod, Codec | undefined>;

/** Finds the codec for the byte after a block. */
export function codecOfType(type: number | undefined): Codec | undefined {
  return type === CODECS.snappy.type ? CODECS.snappy : type === CODECS.deflate.type ? CODECS.deflate : undefined;
}

/** Compresses a block, without its length; undefined when that saves less than an eighth. Copy the result at once. */
export function compressBlock(codec: Codec, block: Uint8Array): Uint8Array | undefined {
  if (block.length > codec.maxBytes) return undefined;
  const compressed = codec.compress(block);
  const limit = block.length - block.length / 8 - LENGTH_BYTES;
  return compressed.length <= limit ? compressed : undefined;
}

/**
 * Decompresses the block at `[start, end)` of `bytes`, which begins with its length.
 *
 * @param room a buffer that the result may be a view of; a new one costs about as much as decompressing into it
 * @throws MalformedBytesError
 */
export function decompressBlock(
  codec: Codec,
  bytes: Uint8Array,
  start: number,
  end: number,
  room = NO_BYTES,
): Uint8Array {
  if (end - start < LENGTH_BYTES) throw new MalformedBytesError("a compressed block has no length");
  const length = getFixed32(bytes, start);
  if (length > codec.maxBytes) throw new MalformedBytesError("a compressed block's length makes no sense");
  let block: Uint8Array;
  try {
    block = codec.decompress(bytes.subarray(start + LENGTH_BYTES, end), length, room);
  } catch (error) {
    throw new MalformedBytesError("a compressed block cannot be read", { cause: error });
  }
  if (block.length !== length) throw new MalformedBytesError("a compressed block has another length than it says");
  return block;
}
