import { ByteReader, copyRange, MalformedBytesError, putVarint } from "../../../engine/index.ts";
import { getFixed32, MAX_VARINT_BYTES, putFixed32 } from "../../../engine/base/coding.ts";
import { crc32c, maskCrc } from "../../../engine/base/crc32c.ts";
import { newBytes, partOf } from "../../../host/slab.ts";

/**
 * A frame carries messages from one node to another. Bytes 0-3 are a magic number and bytes 4-7 the masked CRC-32C of
 * the rest, which is a list of messages, each after its length. Every message contains its own version and cluster.
 */

/** Why bytes are not a valid frame. */
export type FrameFault = "foreign" | "corrupt";

const MAGIC = 0x54465246;
const CHECKSUM = 4;
const HEADER = 8;

export function encodeFrame(messages: readonly Uint8Array[]): Uint8Array {
  let room = HEADER;
  for (const message of messages) room += message.length + MAX_VARINT_BYTES;
  const bytes = newBytes(room);
  putFixed32(bytes, 0, MAGIC);
  let at = HEADER;
  for (const message of messages) {
    at = putVarint(bytes, at, message.length);
    copyRange(message, 0, message.length, bytes, at);
    at += message.length;
  }
  putFixed32(bytes, CHECKSUM, maskCrc(crc32c(bytes, HEADER, at)));
  return partOf(bytes, 0, at);
}

/** @returns the messages as parts of `bytes`, or the fault; a faulty frame has no usable messages */
export function decodeFrame(bytes: Uint8Array): readonly Uint8Array[] | FrameFault {
  if (bytes.length < HEADER || getFixed32(bytes, 0) !== MAGIC) return "foreign";
  if (getFixed32(bytes, CHECKSUM) !== maskCrc(crc32c(bytes, HEADER, bytes.length))) return "corrupt";
  const messages: Uint8Array[] = [];
  const reader = new ByteReader(bytes, HEADER);
  try {
    while (!reader.done) {
      const length = reader.varint();
      const start = reader.skip(length);
      messages.push(partOf(bytes, start, start + length));
    }
  } catch (error) {
    if (error instanceof MalformedBytesError) return "corrupt";
    throw error;
  }
  return messages;
}
