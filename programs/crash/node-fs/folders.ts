/** Implements Node's functions for folders, such as `mkdir`, `rm`, `readdir` and `opendir`, on the simulated disk. */
import fs, { type Dirent } from "node:fs";
import { dirname, join } from "node:path";
import { direntOf } from "../disk/stats.ts";
import { codeOf, nodeError, systemError } from "../disk/system-error.ts";
import { encoded, modeOf, optionsOf } from "./arguments.ts";
import type { Context, Sequence } from "./sequence.ts";

/** Whether `throwIfNoEntry: false` also suppresses ENOTDIR. Versions of Node differ, so probe the running version. */
function coversPathBelowFile(look: typeof fs.statSync): boolean {
  try {
    return look("/dev/null/nothing", { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}

const BELOW_FILE_IS_MISSING: Readonly<Record<string, boolean>> = {
  stat: coversPathBelowFile(fs.statSync),
  lstat: coversPathBelowFile(fs.lstatSync),
};

const RMDIR_IS_RECURSIVE = Number.parseInt(process.versions.node, 10) < 25;

/** Returns undefined instead of throwing if there is no such file, as the option `throwIfNoEntry: false` does. */
export function unlessMissing<T>(look: () => T, syscall = ""): T | undefined {
  try {
    return look();
  } catch (error) {
    if (codeOf(error) === "ENOENT" || (BELOW_FILE_IS_MISSING[syscall] === true && codeOf(error) === "ENOTDIR"))
      return undefined;
    throw error;
  }
}

export function* mkdir(context: Context, path: string, given?: unknown): Sequence<string | undefined> {
  const options = typeof given === "object" ? optionsOf(given) : { mode: given as number };
  const mode = modeOf(options.mode, 0o777);
  if (options.recursive === true) return yield* makeFolders(context, path, mode);
  context.disk.mkdir(path, mode);
  return undefined;
}

/** Makes a folder and those above it. @returns the first that it made */
export function* makeFolders({ disk, style }: Context, path: string, mode?: number): Sequence<string | undefined> {
  let first: string | undefined;
  for (const missing = [path]; missing.length > 0;) {
    const next = missing.pop() as string;
    try {
      disk.mkdir(next, mode);
      first ??= next;
      yield;
    } catch (error) {
      const code = codeOf(error);
      if (code === "ENOENT") missing.push(next, dirname(next));
      else if (code !== "EEXIST") throw error;
      else if (disk.find(next)?.isDirectory() !== true) {
        // For a dangling symbolic link, Node throws the error of stat. Only its asynchronous functions report ENOTDIR
        // instead, if the link is a parent of the path.
        if (style === "sync" || missing.length === 0) disk.stat(next, "mkdir");
        throw systemError(missing.length === 0 ? "EEXIST" : "ENOTDIR", "mkdir", path);
      }
    }
  }
  return first;
}

/** Uses a counter instead of Node's random suffix, so that file names are the same in every run. */
export function mkdtemp({ disk }: Context, prefix: string): string {
  for (let number = 1; ; number++) {
    const path = `${prefix}${number.toString(36).padStart(6, "0")}`;
    if (disk.find(path, "lstat") !== undefined) continue;
    disk.mkdir(path, 0o700, "mkdtemp");
    return path;
  }
}

export function* rm(
  context: Context,
  path: string,
  options: { recursive?: boolean; force?: boolean } = {},
): Sequence<void> {
  const { disk, style } = context;
  const look = (): fs.Stats => disk.stat(path, "lstat");
  const found = options.force === true ? unlessMissing(look, style === "sync" ? "lstat" : undefined) : look();
  if (found === undefined) return;
  if (!found.isDirectory()) {
    disk.unlink(path);
    return;
  }
  if (options.recursive !== true) {
    const error = nodeError("ERR_FS_EISDIR", `Path is a directory: rm returned EISDIR (is a directory) ${path}`);
    throw Object.assign(error, { syscall: "rm", path });
  }
  for (const [name] of disk.list(path)) {
    yield* rm(context, `${path}/${name}`, { recursive: true, force: true });
    yield;
  }
  disk.rmdir(path);
}

export function* rmdir(context: Context, path: string, given?: unknown): Sequence<void> {
  const { recursive } = optionsOf(given);
  if (recursive !== undefined && !RMDIR_IS_RECURSIVE) {
    throw nodeError("ERR_INVALID_ARG_VALUE", "The property 'options.recursive' is no longer supported", TypeError);
  }
  if (recursive === true && context.disk.stat(path, "lstat").isDirectory()) yield* rm(context, path, { recursive });
  else context.disk.rmdir(path);
}

export function readdir({ disk }: Context, path: string, given?: unknown, syscall?: string): unknown[] {
  const { recursive, withFileTypes } = optionsOf(given);
  const found: unknown[] = [];
  const folders = [""];
  for (const folder of folders) {
    const parent = folder === "" ? path : join(path, folder);
    for (const [name, inode] of disk.list(parent, syscall)) {
      const below = join(folder, name);
      found.push(withFileTypes === true ? direntOf(encoded(name, given), inode, parent) : encoded(below, given));
      if (recursive === true && inode.type === "directory") folders.push(below);
    }
  }
  return found;
}

/** An open folder as `fs.opendir` returns it. It has the names of the moment at which it was opened. */
export class SimulatedDir {
  readonly path: string;
  private entries: Dirent[] | undefined;
  /** The number of asynchronous calls under way. */
  private pending = 0;

  constructor(context: Context, path: string, given?: unknown) {
    this.path = path;
    const options = { ...optionsOf(given), withFileTypes: true };
    const read =
      context.isReal === true ? fs.readdirSync(path, options as never) : readdir(context, path, options, "opendir");
    this.entries = read as Dirent[];
    // Node validates `bufferSize` only after it has opened the folder.
    const { bufferSize: size = 1 } = options;
    if (typeof size !== "number") throw nodeError("ERR_INVALID_ARG_TYPE", "bufferSize must be a number", TypeError);
    if (!Number.isInteger(size) || size < 1)
      throw nodeError("ERR_OUT_OF_RANGE", "bufferSize must be a whole number from 1", RangeError);
  }

  readSync(): Dirent | null {
    if (this.pending === 0) return this.next();
    throw nodeError("ERR_DIR_CONCURRENT_OPERATION", "An asynchronous call on this directory handle is under way");
  }

  closeSync(): void {
    this.readSync();
    this.entries = undefined;
  }

  read(callback?: Callback): Promise<Dirent | null> | undefined {
    return this.later(() => this.next(), callback);
  }

  close(callback?: Callback): Promise<void> | undefined {
    return this.later(() => {
      this.next();
      this.entries = undefined;
    }, callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  private next(): Dirent | null {
    if (this.entries === undefined) throw nodeError("ERR_DIR_CLOSED", "Directory handle was closed");
    return this.entries.shift() ?? null;
  }

  private later<T>(action: () => T, callback: Callback | undefined): Promise<T> | undefined {
    // queueMicrotask() throws Node's own ERR_INVALID_ARG_TYPE for a callback that is not a function.
    if (callback !== undefined && typeof callback !== "function") queueMicrotask(callback);
    this.pending++;
    const result = Promise.resolve().then(() => {
      this.pending--;
      return action();
    });
    if (callback === undefined) return result;
    result.then((value) => callback(null, value), callback);
    return undefined;
  }
}

type Callback = (error: unknown, result?: unknown) => void;
