import { type FileHandle, OpenFlag } from "../../host/file-system.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import type { EngineContext } from "../base/context.ts";
import { CorruptionError } from "../base/errors.ts";
import { readFully } from "../base/file-io.ts";
import type { Pending } from "../base/maybe-promise.ts";

/**
 * A range of keys that a salvage could not restore with certainty. A key in it may be missing, have an older value, or
 * be back after its deletion. An iterator takes `gte` and `lte` as they are; without them, the range has all keys.
 */
export interface LostRange {
  /** The name of the file that held the lost data. */
  readonly file: string;
  /** A foreign file belongs to another database. An unclosed log may lack its end, because nothing says where that was. */
  readonly cause: "missing" | "damaged" | "foreign" | "unclosed";
  readonly gte?: Uint8Array;
  readonly lte?: Uint8Array;
}

/** Counts the bytes that a salvage has worked through. It lets the event loop run from time to time, and throws to stop the salvage. */
export type Pace = (bytes: number) => Pending;

const SECTOR_BYTES = 4_096;

/** Reads a whole file, with zeros for the sectors that the disk cannot read. Returns undefined if it is missing. */
export async function readDamagedFile(context: EngineContext, name: string): Promise<Uint8Array | undefined> {
  let handle: FileHandle | undefined;
  try {
    handle = await context.fs.open(context.path(name), OpenFlag.READ);
    const bytes = new Uint8Array((await handle.stat()).size);
    await readSectors(handle, bytes, 0, bytes.length);
    return bytes;
  } catch (error) {
    if (isFileSystemError(error, "ENOENT") || isFileSystemError(error, "EISDIR")) return undefined;
    throw error;
  } finally {
    await handle?.close();
  }
}

async function readSectors(handle: FileHandle, bytes: Uint8Array, start: number, end: number): Promise<void> {
  try {
    await readFully(handle, bytes, start, end - start, start);
  } catch (error) {
    if (!isFileSystemError(error, "EIO")) throw error;
    if (end - start <= SECTOR_BYTES) return;
    const middle = start + Math.ceil((end - start) / SECTOR_BYTES / 2) * SECTOR_BYTES;
    await readSectors(handle, bytes, start, middle);
    await readSectors(handle, bytes, middle, end);
  }
}

/** Lets the readers of logs and manifests read what {@link readDamagedFile} has returned. */
export function readerOf(bytes: Uint8Array): FileHandle {
  const handle: Pick<FileHandle, "read"> = {
    read(buffer, offset, length, position) {
      const part = bytes.subarray(position, position + length);
      buffer.set(part, offset);
      return Promise.resolve(part.length);
    },
  };
  return handle as FileHandle;
}

/** Returns undefined for an error that damage has caused, and throws any other. */
export function ignoreDamage(error: unknown): undefined {
  if (error instanceof CorruptionError || isFileSystemError(error, "EIO")) return undefined;
  throw error;
}
