import { closeSync, mkdtempSync, openSync, readSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { text, UsageError } from "../terminal/usage-error.ts";

export const MEBIBYTE = 1_048_576;

/**
 * Files that are read whole have at most this much text. A longer one would exceed the length of a JavaScript string.
 */
export const MAX_MEBIBYTES = 256;

/** The paths of the copies, by the path of the pipe as typed. */
const copies = new Map<string, string>();

/**
 * Returns the path at which a user's file can be read several times, also by worker threads. A pipe can be read only
 * once, so its content is copied to a temporary file, which is removed when the process exits.
 *
 * @param word the path as typed, or "-" for standard input
 */
export function readablePath(word: string): string {
  const path = resolve(word);
  if (word !== "-" && !isPipe(path)) return path;
  const known = copies.get(word);
  if (known !== undefined) return known;
  const bytes = readBytes(word);
  const folder = mkdtempSync(join(tmpdir(), "faultline-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const copy = join(folder, "pipe");
  writeFileSync(copy, bytes);
  copies.set(word, copy);
  return copy;
}

/** Converts a path that is relative to `file` into a path that is valid from the working directory. */
export function pathBeside(file: string, word: string): string {
  const joined = isAbsolute(word) ? word : join(dirname(file), word);
  return isAbsolute(joined) || /^\.\.[/\\]/.test(joined) ? joined : `./${joined}`;
}

function isPipe(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !found.isFile() && !found.isDirectory();
}

/** Refuses a file that is too large before any of it is read. @throws UsageError */
export function requireSize(path: string, mebibytes: number): void {
  if (path !== "-" && statSync(path).size > mebibytes * MEBIBYTE) {
    throw new UsageError(text("file-too-large", { most: mebibytes }));
  }
}

/** Reads to the end rather than to the file's size, because a pipe has none. @throws UsageError if it is too large */
export function readBytes(path: string): Uint8Array {
  requireSize(path, MAX_MEBIBYTES);
  const file = path === "-" ? 0 : openSync(path, "r");
  const pieces: Uint8Array[] = [];
  try {
    for (let size = 0; ;) {
      const piece = Buffer.allocUnsafe(MEBIBYTE);
      const read = readPiece(file, piece);
      if (read === 0) return Buffer.concat(pieces);
      pieces.push(piece.subarray(0, read));
      size += read;
      if (size > MAX_MEBIBYTES * MEBIBYTE) throw new UsageError(text("file-too-large", { most: MAX_MEBIBYTES }));
    }
  } finally {
    if (file !== 0) closeSync(file);
  }
}

/** Reads a chunk and retries on EAGAIN, because standard input may be a non-blocking pipe. */
function readPiece(file: number, piece: Uint8Array): number {
  for (;;) {
    try {
      return readSync(file, piece);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
  }
}
