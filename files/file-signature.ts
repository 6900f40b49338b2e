import type { Message } from "../host/text/message.ts";
import { text } from "../terminal/usage-error.ts";

/** The number of bytes at the beginning of a file that decide what it is. */
export const SIGNATURE_BYTES = 512;

/** The place of the signature of a tar archive. */
const TAR_AT = 257;

const archive = (format: string): Message => text("file-archive", { format });
const compressed = (format: string, command: string): Message => text("file-compressed", { format, command });
const binary = (format: string): Message => text("file-binary", { format });

/** Common formats that Faultline cannot read, by their first bytes as Latin-1. */
const SIGNATURES: readonly (readonly [signature: string, remedy: Message])[] = [
  ["PK\x03\x04", archive("zip")],
  ["PK\x05\x06", archive("zip")],
  ["7z\xbc\xaf\x27\x1c", archive("7z")],
  ["Rar!\x1a\x07", archive("RAR")],
  ["\xfd7zXZ\x00", compressed("xz", "xz -dc")],
  ["\x28\xb5\x2f\xfd", compressed("zstd", "zstd -dc")],
  ["BZh", compressed("bzip2", "bzip2 -dc")],
  ["\x04\x22\x4d\x18", compressed("lz4", "lz4 -dc")],
  ["JEPSEN", text("file-jepsen")],
  // Older versions of Jepsen write test.fressian, which begins with a map of more than four fields.
  ["\xc0\xec", text("file-jepsen")],
  ["SQLite format 3\0", binary("SQLite")],
  ["PAR1", binary("Parquet")],
  ["ARROW1", binary("Arrow")],
  ["Obj\x01", binary("Avro")],
];

/**
 * A download may compress a compressed file again. Without a limit, an archive that contains itself would never end.
 */
export const MAX_GZIP_LAYERS = 4;

export function isGzip(beginning: Uint8Array): boolean {
  return beginning[0] === 0x1f && beginning[1] === 0x8b;
}

/** Returns what to provide instead of a file that begins like this, or undefined if it may be text. */
export function unreadableFormat(beginning: Uint8Array): Message | undefined {
  const latin1 = Buffer.from(beginning.subarray(0, SIGNATURE_BYTES)).toString("latin1");
  if (latin1.startsWith("ustar", TAR_AT)) return archive("tar");
  return SIGNATURES.find(([signature]) => latin1.startsWith(signature))?.[1];
}
