import { deflateSync, inflateSync } from "fflate/browser";
import { snappyCompressor, snappyUncompressor } from "hysnappy";
import { getFixed32, MalformedBytesError } from "../base/coding.ts";
import type { CompressionMethod } from "../base/options.ts";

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
  /** Undefined where the platform has no WebAssembly, or does not allow it. Blocks are then stored as they are. */
  readonly functions: CodecFunctions | undefined;
}

interface CodecFunctions {
  readonly compress: (block: Uint8Array) => Uint8Array;
  /** May throw, or return another length, if the bytes are malformed. */
  readonly decompress: (compressed: Uint8Array, length: number) => Uint8Array;
}

const DEFLATE_FUNCTIONS: CodecFunctions = {
  // Fast rather than small. `mem` is set because the library would otherwise derive it from a logarithm, which may
  // differ between machines.
  compress: (block) => deflateSync(block, { level: 3, mem: 2 }),
  // One byte more than expected, so that a longer block is noticed.
  decompress: (compressed, length) => inflateSync(compressed, { out: new Uint8Array(length + 1) }),
};

/** Instantiates the WebAssembly of Snappy, whose results do not depend on earlier calls. */
function createSnappy(): CodecFunctions | undefined {
  try {
    return { compress: snappyCompressor(), decompress: snappyUncompressor() };
  } catch {
    return undefined;
  }
}

/** The codec of each value of the option `compression`. */
export const CODECS = {
  none: undefined,
  /** Raw deflate (RFC 1951). */
  deflate: { type: 1, effort: 10, maxBytes: 1 << 30, functions: DEFLATE_FUNCTIONS },
  /** Raw Snappy, without frames. The limit is low because the memory of WebAssembly never shrinks. */
  snappy: { type: 2, effort: 2, maxBytes: 1 << 23, functions: createSnappy() },
} as const satisfies Record<CompressionMethod, Codec | undefined>;

/** Finds the codec for the byte after a block. */
export function codecOfType(type: number | undefined): Codec | undefined {
  return type === CODECS.snappy.type ? CODECS.snappy : type === CODECS.deflate.type ? CODECS.deflate : undefined;
}

/** Compresses a block, without its length; undefined when that saves less than an eighth. */
export function compressBlock(codec: Codec, block: Uint8Array): Uint8Array | undefined {
  if (block.length > codec.maxBytes) return undefined;
  const compressed = codec.functions?.compress(block);
  const limit = block.length - block.length / 8 - LENGTH_BYTES;
  return compressed !== undefined && compressed.length <= limit ? compressed : undefined;
}

/**
 * Decompresses the block at `[start, end)` of `bytes`, which begins with its length, into a new array.
 *
 * @throws MalformedBytesError
 */
export function decompressBlock(codec: Codec, bytes: Uint8Array, start: number, end: number): Uint8Array {
  const { functions } = codec;
  if (functions === undefined) throw new TypeError("a table with Snappy needs WebAssembly, which is turned off");
  if (end - start < LENGTH_BYTES) throw new MalformedBytesError("a compressed block has no length");
  const length = getFixed32(bytes, start);
  if (length > codec.maxBytes) throw new MalformedBytesError("a compressed block's length makes no sense");
  let block: Uint8Array;
  try {
    block = functions.decompress(bytes.subarray(start + LENGTH_BYTES, end), length);
  } catch (error) {
    throw new MalformedBytesError("a compressed block cannot be read", { cause: error });
  }
  if (block.length !== length) throw new MalformedBytesError("a compressed block has another length than it says");
  return block;
}
