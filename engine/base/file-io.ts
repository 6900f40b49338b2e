import type { FileHandle, FileSystem } from "../../host/file-system.ts";
import { OpenFlag } from "../../host/file-system.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { joinPath } from "./file-names.ts";

/** Complete reads and writes on a file system whose calls may transfer less than asked. */

/**
 * Makes a caller's path absolute, without ".", ".." and needless slashes. All other code relies on that form.
 *
 * @throws TypeError for an empty path, which would otherwise mean the working directory
 */
export function normalizePath(fs: FileSystem, path: string): string {
  if (typeof path !== "string" || path === "") throw new TypeError("a path must be a string that is not empty");
  const names: string[] = [];
  for (const name of (path.startsWith("/") ? path : `${fs.workingDirectory ?? ""}/${path}`).split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return `/${names.join("/")}`;
}

/**
 * Reads until it has `length` bytes or the file ends. Only a read of zero bytes means the end; a short read does not.
 *
 * @returns bytes read; fewer than `length` only at the end of the file
 */
export async function readFully(
  handle: FileHandle,
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number,
): Promise<number> {
  let done = 0;
  while (done < length) {
    const count = await handle.read(buffer, offset + done, length - done, position + done);
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Writes all of `buffer[offset, offset + length)`, with as many calls as it takes. */
export async function writeFully(
  handle: FileHandle,
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number,
): Promise<void> {
  let done = await handle.write(buffer, offset, length, position);
  while (done < length) {
    done += await handle.write(buffer, offset + done, length - done, position + done);
  }
}

const FIRST_BUFFER_BYTES = 1 << 16;

/**
 * Reads at most `limit` bytes of a file. The buffer grows as needed, because a limit may be far above the default size.
 */
export async function readSmallFile(fs: FileSystem, path: string, limit: number): Promise<Uint8Array> {
  const handle = await fs.open(path, OpenFlag.READ);
  try {
    let buffer = new Uint8Array(Math.min(limit, FIRST_BUFFER_BYTES));
    for (let size = 0; ;) {
      size += await readFully(handle, buffer, size, buffer.length - size, size);
      if (size < buffer.length || size === limit) return buffer.slice(0, size);
      const larger = new Uint8Array(Math.min(limit, 2 * size));
      larger.set(buffer);
      buffer = larger;
    }
  } finally {
    await handle.close();
  }
}

export async function exists(fs: FileSystem, path: string): Promise<boolean> {
  try {
    await fs.stat(path);
    return true;
  } catch (error) {
    if (isFileSystemError(error, "ENOENT")) return false;
    throw error;
  }
}

/** Copies a file into a new one and syncs it. The caller syncs the directory. @param chunk bytes copied at once */
export async function copyFile(fs: FileSystem, from: string, to: string, chunk: number): Promise<void> {
  const source = await fs.open(from, OpenFlag.READ);
  try {
    const target = await fs.open(to, OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.EXCLUSIVE);
    try {
      const buffer = new Uint8Array(chunk);
      for (let position = 0; ;) {
        const count = await readFully(source, buffer, 0, chunk, position);
        if (count === 0) break;
        await writeFully(target, buffer, 0, count, position);
        position += count;
      }
      await target.sync();
    } finally {
      await target.close();
    }
  } finally {
    await source.close();
  }
}

/** Removes a directory with its files, as far as they exist: another task may be removing them too. */
export async function removeDirectory(fs: FileSystem, directory: string): Promise<void> {
  try {
    for (const name of await fs.readdir(directory)) await ifThere(fs.unlink(joinPath(directory, name)));
    await fs.rmdir(directory);
  } catch (error) {
    if (!isFileSystemError(error, "ENOENT")) throw error;
  }
}

/** Waits for a call. Returns undefined if its path does not exist. */
export async function ifThere<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (!isFileSystemError(error, "ENOENT")) throw error;
    return undefined;
  }
}
