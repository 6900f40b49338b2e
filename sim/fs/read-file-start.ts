import type { FileInode } from "./inode.ts";
import type { Volume } from "./volume.ts";

/** A sparse file can be far larger than the memory of the real machine. */
const MAX_BYTES = 64 * 2 ** 20;

/** Returns the content of a file up to a limit, with its unsynced changes. This has no effect on the run. */
export function readFileStart(volume: Volume, file: FileInode): Uint8Array {
  const bytes = new Uint8Array(Math.min(file.size, MAX_BYTES));
  volume.read(file, bytes, 0, bytes.length, 0);
  return bytes;
}
