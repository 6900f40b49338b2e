import fs, { constants } from "node:fs";
import { dirname, join } from "node:path";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import { openFlags } from "../disk/open-flags.ts";
import { codeOf, systemError } from "../disk/system-error.ts";
import { bytesOf, modeOf, optionsOf, positionOf, transferOf, type FileOptions } from "./arguments.ts";

/** A function of Node that makes several system calls, and pauses between them. */
export type Sequence<T = unknown> = Generator<undefined, T>;

/** Node writes files in pieces of at most this many bytes. */
const MAX_BYTES = 524_288;

type Target = string | number;

function* writeFile(disk: SimulatedDisk, target: Target, data: unknown, given: unknown, flag = "w"): Sequence<void> {
  const options = optionsOf(given);
  const bytes = bytesOf(data, options.encoding);
  const flags = openFlags(options.flag ?? flag);
  const fd = typeof target === "number" ? target : disk.open(target, flags, modeOf(options.mode, 0o666));
  try {
    yield;
    for (let at = 0; at < bytes.length;) {
      at += disk.write(fd, bytes.subarray(at, at + MAX_BYTES));
      yield;
    }
    if (options.flush === true) {
      disk.sync(fd, "fsync");
      yield;
    }
  } finally {
    if (typeof target !== "number") disk.close(fd);
  }
}

function readFile(disk: SimulatedDisk, target: Target, given: unknown): unknown {
  if (typeof target !== "number") return disk.files.readFileSync(target, given as string);
  const pieces: Uint8Array[] = [];
  for (;;) {
    const piece = Buffer.alloc(65_536);
    const count = disk.read(target, piece);
    if (count === 0) break;
    pieces.push(piece.subarray(0, count));
  }
  const { encoding } = optionsOf(given);
  const whole = Buffer.concat(pieces);
  return typeof encoding === "string" && encoding !== "buffer" ? whole.toString(encoding) : whole;
}

function* truncate(disk: SimulatedDisk, path: string, size = 0): Sequence<void> {
  const fd = disk.open(path, openFlags("r+"));
  try {
    yield;
    disk.truncate(fd, size);
  } finally {
    disk.close(fd);
  }
}

/** The source may be on the real disk: Node's own functions, once replaced, read from either. */
function* copyFile(disk: SimulatedDisk, from: string, to: string, mode = 0): Sequence<void> {
  const content = fs.readFileSync(from);
  const flag = (mode & constants.COPYFILE_EXCL) === 0 ? "w" : "wx";
  yield* writeFile(disk, to, content, { flag, mode: fs.statSync(from).mode & 0o777 });
}

interface CopyOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly errorOnExist?: boolean;
  readonly dereference?: boolean;
  readonly filter?: (from: string, to: string) => unknown;
}

function* cp(disk: SimulatedDisk, from: string, to: string, options: CopyOptions = {}): Sequence<void> {
  if (options.filter !== undefined && options.filter(from, to) === false) return;
  const source = options.dereference === true ? fs.statSync(from) : fs.lstatSync(from);
  const there = disk.files.existsSync(to);
  if (source.isDirectory()) {
    if (options.recursive !== true) throw systemError("EISDIR", "cp", from, to);
    if (!there) {
      disk.mkdir(to);
      yield;
    }
    for (const name of fs.readdirSync(from)) yield* cp(disk, join(from, name), join(to, name), options);
    return;
  }
  if (there && options.force === false) {
    if (options.errorOnExist === true) throw systemError("EEXIST", "cp", from, to);
    return;
  }
  if (source.isSymbolicLink()) {
    if (there) disk.unlink(to);
    disk.symlink(fs.readlinkSync(from), to);
  } else {
    yield* copyFile(disk, from, to);
  }
}

function* mkdir(disk: SimulatedDisk, path: string, given?: unknown): Sequence<string | undefined> {
  const options: { recursive?: boolean; mode?: number | string } =
    typeof given === "object" && given !== null ? given : { mode: given as number };
  const mode = modeOf(options.mode, 0o777);
  if (options.recursive !== true) {
    disk.mkdir(path, mode);
    return undefined;
  }
  const missing: string[] = [];
  for (let at = path; !disk.files.existsSync(at); at = dirname(at)) missing.unshift(at);
  if (missing.length === 0 && !disk.files.statSync(path).isDirectory()) throw systemError("EEXIST", "mkdir", path);
  for (const each of missing) {
    try {
      disk.mkdir(each, mode);
    } catch (error) {
      // Another call may have made the folder in the meantime, or a link leads nowhere.
      if (codeOf(error) !== "EEXIST" || !disk.files.statSync(each).isDirectory()) throw error;
    }
    yield;
  }
  return missing[0];
}

/** Real names are random. These are not, so that runs can be compared. */
function mkdtemp(disk: SimulatedDisk, prefix: string): string {
  for (let number = 1; ; number++) {
    const path = `${prefix}${number.toString(36).padStart(6, "0")}`;
    if (disk.files.existsSync(path)) continue;
    disk.mkdir(path, 0o700);
    return path;
  }
}

function* rm(
  disk: SimulatedDisk,
  path: string,
  options: { recursive?: boolean; force?: boolean } = {},
): Sequence<void> {
  const found = disk.files.lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) {
    if (options.force === true) return;
    throw systemError("ENOENT", "rm", path);
  }
  if (!found.isDirectory()) {
    disk.unlink(path);
    return;
  }
  if (options.recursive !== true) {
    throw Object.assign(new Error(`Path is a directory: rm returned EISDIR (is a directory) ${path}`), {
      code: "ERR_FS_EISDIR",
      syscall: "rm",
      path,
    });
  }
  yield* removeFolder(disk, path);
}

function* removeFolder(disk: SimulatedDisk, path: string): Sequence<void> {
  for (const name of disk.files.readdirSync(path) as readonly string[]) {
    yield* rm(disk, join(path, name), { recursive: true, force: true });
    yield;
  }
  disk.rmdir(path);
}

function writev(disk: SimulatedDisk, fd: number, buffers: readonly ArrayBufferView[], at?: unknown): number {
  // One call takes all buffers.
  const whole = Buffer.concat(buffers.map((buffer) => bytesOf(buffer)));
  return disk.write(fd, whole, positionOf(at));
}

function readv(disk: SimulatedDisk, fd: number, buffers: readonly ArrayBufferView[], at?: unknown): number {
  let position = positionOf(at);
  let total = 0;
  for (const buffer of buffers) {
    const count = disk.read(fd, bytesOf(buffer), position);
    total += count;
    if (position !== undefined) position += count;
    if (count < buffer.byteLength) break;
  }
  return total;
}

/** An operation that memfs performs, because it does not change the disk. */
function byMemfs(
  name: string,
  own = `${name}Sync`,
): [string, (disk: SimulatedDisk, ...args: readonly unknown[]) => unknown] {
  return [
    name,
    ({ files }, ...args) => {
      const functions = files as unknown as Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;
      return functions[own]?.(...args);
    },
  ];
}

/**
 * Node's functions by name. Each operation serves the synchronous function and those with callbacks and promises. Paths
 * are absolute. Between the system calls of a {@link Sequence}, other operations may run, and the power may fail.
 */
export const OPERATIONS = {
  open: (disk: SimulatedDisk, path: string, flags?: unknown, mode?: number | string) =>
    disk.open(path, openFlags(flags), modeOf(mode, 0o666)),
  close: (disk: SimulatedDisk, fd: number) => {
    disk.close(fd);
  },
  read: (disk: SimulatedDisk, fd: number, ...range: [unknown]) => {
    const { bytes, position } = transferOf(...range);
    return disk.read(fd, bytes, position);
  },
  write: (disk: SimulatedDisk, fd: number, ...data: [unknown, unknown?, unknown?, unknown?]) => {
    const [text, position, encoding] = data;
    if (typeof text === "string") {
      return disk.write(fd, bytesOf(text, encoding as FileOptions["encoding"]), positionOf(position));
    }
    const { bytes, position: at } = transferOf(...data);
    return disk.write(fd, bytes, at);
  },
  readv,
  writev,
  ftruncate: (disk: SimulatedDisk, fd: number, size = 0) => {
    disk.truncate(fd, size);
  },
  fsync: (disk: SimulatedDisk, fd: number) => {
    disk.sync(fd, "fsync");
  },
  fdatasync: (disk: SimulatedDisk, fd: number) => {
    disk.sync(fd, "fdatasync");
  },
  readFile,
  writeFile: (disk: SimulatedDisk, target: Target, data: unknown, options?: unknown) =>
    writeFile(disk, target, data, options),
  appendFile: (disk: SimulatedDisk, target: Target, data: unknown, options?: unknown) =>
    writeFile(disk, target, data, options, "a"),
  truncate,
  copyFile,
  cp,
  rename: (disk: SimulatedDisk, from: string, to: string) => {
    disk.rename(from, to);
  },
  link: (disk: SimulatedDisk, existing: string, created: string) => {
    disk.link(existing, created);
  },
  symlink: (disk: SimulatedDisk, leadsTo: string, path: string) => {
    disk.symlink(leadsTo, path);
  },
  unlink: (disk: SimulatedDisk, path: string) => {
    disk.unlink(path);
  },
  mkdir,
  mkdtemp,
  rmdir: (disk: SimulatedDisk, path: string, options?: { recursive?: boolean }) =>
    options?.recursive === true ? removeFolder(disk, path) : disk.rmdir(path),
  rm,
  ...Object.fromEntries(
    ["access", "exists", "fstat", "lstat", "opendir", "readdir", "readlink", "realpath", "stat", "statfs"].map((name) =>
      byMemfs(name),
    ),
  ),
  ...Object.fromEntries(
    ["chmod", "chown", "fchmod", "fchown", "futimes", "lchmod", "lchown", "lutimes", "utimes"].map((name) =>
      byMemfs(name),
    ),
  ),
  ...Object.fromEntries(["watch", "watchFile", "unwatchFile"].map((name) => byMemfs(name, name))),
} as const;
