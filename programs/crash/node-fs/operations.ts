import { PAGE_BYTES } from "../../../sim/fs/page.ts";
import { openFlags } from "../disk/open-flags.ts";
import type { Target } from "../disk/simulated-disk.ts";
import {
  bytesOf,
  encoded,
  modeOf,
  optionsOf,
  pathOf,
  positionOf,
  timeOf,
  transferOf,
  type FileOptions,
} from "./arguments.ts";
import { cp } from "./copy-tree.ts";
import { mkdir, mkdtemp, readdir, rm, rmdir, SimulatedDir, unlessMissing } from "./folders.ts";
import type { Context, Sequence } from "./sequence.ts";
import { unwatchFile, watch, watchFile } from "./watchers.ts";
import { copyFile, readFile, sync, truncate, writeFile } from "./whole-files.ts";

/** What statfs(2) calls EXT4_SUPER_MAGIC. */
const EXT4 = 0xef53;

function write({ disk }: Context, fd: number, ...data: [unknown, unknown?, unknown?, unknown?]): number {
  const [first, position, encoding] = data;
  // Also refuses what is neither text nor bytes.
  const whole = bytesOf(first, typeof encoding === "string" ? (encoding as FileOptions["encoding"]) : undefined);
  if (typeof first === "string") return disk.files.write(fd, whole, positionOf(position));
  const { bytes, position: at } = transferOf(...data);
  return disk.files.write(fd, bytes, at);
}

function* rename({ disk }: Context, from: string, to: string): Sequence<void> {
  for (let turn = 0; turn < disk.turns.rename; turn++) yield;
  disk.rename(from, to);
}

function readv({ disk }: Context, fd: number, buffers: readonly ArrayBufferView[], at?: unknown): number {
  let position = positionOf(at);
  let total = 0;
  for (const buffer of buffers) {
    const count = disk.files.read(fd, bytesOf(buffer), position);
    total += count;
    if (position !== undefined) position += count;
    if (count < buffer.byteLength) break;
  }
  return total;
}

function statfs({ disk }: Context, path: string, given?: unknown): object {
  const { totalBytes, freeBytes } = disk.statfs(path);
  const [blocks, free] = [totalBytes / PAGE_BYTES, freeBytes / PAGE_BYTES];
  const numbers = { type: EXT4, bsize: PAGE_BYTES, blocks, bfree: free, bavail: free, files: blocks, ffree: free };
  if (optionsOf(given).bigint !== true) return numbers;
  return Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, BigInt(value)]));
}

const stat = (syscall: string) => (context: Context, target: Target, given?: unknown) => {
  const { bigint, throwIfNoEntry } = optionsOf(given);
  const look = () => context.disk.stat(target, syscall, bigint);
  return throwIfNoEntry === false && context.style === "sync" ? unlessMissing(look, syscall) : look();
};

const chmod = (syscall: string) => (context: Context, target: Target, mode: number | string) =>
  context.disk.chmod(target, syscall, modeOf(mode, 0));

const chown = (syscall: string) => (context: Context, target: Target, uid: number, gid: number) =>
  context.disk.chown(target, syscall, uid, gid);

const utimes = (syscall: string) => (context: Context, target: Target, accessed: unknown, modified: unknown) =>
  context.disk.utimes(target, syscall, timeOf(accessed), timeOf(modified));

/**
 * The simulated implementations of `node:fs`, by name. For example, `rename` serves `fs.renameSync`, `fs.rename` and `fs.promises.rename`.
 * Paths are absolute. An operation that makes several system calls returns a generator; see sequence.ts.
 */
export const OPERATIONS: Readonly<Record<string, (context: Context, ...args: never[]) => unknown>> = {
  open: ({ disk }, path: string, flags?: unknown, mode?: number | string) =>
    disk.files.open(path, openFlags(flags), modeOf(mode, 0o666)),
  close: ({ disk }, fd: number) => disk.files.close(fd),
  read: ({ disk }, fd: number, ...range: unknown[]) => {
    const { bytes, position } = transferOf(...(range as [unknown]));
    return disk.files.read(fd, bytes, position);
  },
  write: (context, fd: number, ...data: unknown[]) => write(context, fd, ...(data as [unknown])),
  readv,
  // All buffers are written by a single system call.
  writev: ({ disk }, fd: number, buffers: readonly ArrayBufferView[], at?: unknown) =>
    disk.files.write(fd, Buffer.concat(buffers.map((buffer) => bytesOf(buffer))), positionOf(at)),
  ftruncate: ({ disk }, fd: number, size?: number) => disk.files.truncate(fd, Math.max(0, size ?? 0)),
  fsync: (context, fd: number) => sync(context, fd, "fsync"),
  fdatasync: (context, fd: number) => sync(context, fd, "fdatasync"),
  readFile,
  writeFile: (context, target: Target, data: unknown, options?: unknown) => writeFile(context, target, data, options),
  appendFile: (context, target: Target, data: unknown, options?: unknown) =>
    writeFile(context, target, data, options, "a"),
  truncate,
  copyFile,
  cp,
  rename,
  link: ({ disk }, existing: string, created: string) => disk.link(existing, created),
  symlink: ({ disk }, leadsTo: unknown, path: string) => disk.symlink(pathOf(leadsTo) ?? "", path),
  unlink: ({ disk }, path: string) => disk.unlink(path),
  mkdir,
  mkdtemp: (context, prefix: string, options?: unknown) => encoded(mkdtemp(context, prefix), options),
  mkdtempDisposable: mkdtemp,
  rmdir,
  rm,
  readdir: (context, path: string, options?: unknown) => readdir(context, path, options),
  opendir: (context, path: string, options?: unknown) => new SimulatedDir(context, path, options),
  readlink: ({ disk }, path: string, options?: unknown) => encoded(disk.readlink(path), options),
  realpath: ({ disk }, path: string, options?: unknown) => encoded(disk.realpath(path), options),
  access: ({ disk }, path: string, mode?: number) => disk.access(path, mode ?? 0),
  exists: ({ disk }, path: string) => disk.find(path) !== undefined,
  statfs,
  stat: stat("stat"),
  lstat: stat("lstat"),
  fstat: stat("fstat"),
  chmod: chmod("chmod"),
  lchmod: chmod("lchmod"),
  fchmod: chmod("fchmod"),
  chown: chown("chown"),
  lchown: chown("lchown"),
  fchown: chown("fchown"),
  utimes: utimes("utime"),
  lutimes: utimes("lutime"),
  futimes: utimes("futime"),
  watch,
  watchFile,
  unwatchFile,
};
