import { posix } from "node:path";
import type { Clock } from "../../host/clock.ts";
import { FileSystemError, type FileSystemErrorCode } from "../../host/file-system-error.ts";
import { OpenFlag, type AllocateMode, type FileHandle, type FileLock, type FileStat } from "../../host/file-system.ts";
import { FileBytes } from "../../sim/fs/file-bytes.ts";
import { lockNumberOf, LockTable } from "../../sim/fs/lock-table.ts";
import { ProgramStopped } from "../program.ts";
import { MAX_MEMORY_FILE, MEBIBYTE } from "./limits.ts";

export const NULL_DEVICE = "/dev/null";

/** Locks and mappings know a file by its inode, so these numbers must differ from those of a disk. */
const FIRST_INODE = 1 << 30;

interface MemoryInode {
  readonly stat: { -readonly [Field in keyof FileStat]: FileStat[Field] };
  /** Undefined for a directory and for the null device. */
  readonly bytes: FileBytes | undefined;
  /** Takes what is written, in place of `bytes`. */
  sink?: (bytes: Uint8Array) => void;
}

/**
 * The files of one process that do not lie on its disk. Their calls take no time, and no fault strikes them. Paths are
 * absolute and normalized. Methods throw a FileSystemError.
 */
export class MemoryFiles {
  readonly locks = new LockTable<object>();
  private readonly clock: Pick<Clock, "wall">;
  private readonly kept: Map<string, Uint8Array>;
  private readonly inodes = new Map<string, MemoryInode>();
  private nextInode = FIRST_INODE;

  /** @param kept the files that outlive the process, with their content */
  constructor(clock: Pick<Clock, "wall">, kept: Map<string, Uint8Array>, folders: readonly string[]) {
    this.clock = clock;
    this.kept = kept;
    for (const folder of [...folders, ...[NULL_DEVICE, ...kept.keys()].map((path) => posix.dirname(path))])
      for (let path = folder; !this.inodes.has(path); path = posix.dirname(path)) this.create(path, "directory");
    this.create(NULL_DEVICE, "file");
    for (const [path, content] of kept) this.write(this.create(path, "file", new FileBytes()), content, 0);
  }

  /** Adds a file that passes on what is written to it. Unlike the null device, it can be truncated and synced. */
  addSink(path: string, sink: (bytes: Uint8Array) => void): void {
    this.create(path, "file", new FileBytes()).sink = sink;
  }

  open(path: string, flags: number): FileHandle {
    if ((flags & OpenFlag.EXCLUSIVE) !== 0) this.requireFreeName("open", path);
    else if ((flags & OpenFlag.CREATE) !== 0 && !this.inodes.has(path)) this.requireFreeName("open", path);
    const inode =
      (flags & OpenFlag.CREATE) === 0 || this.inodes.has(path)
        ? this.find("open", path)
        : this.create(path, "file", new FileBytes());
    if (inode.stat.type === "directory") throw new FileSystemError("EISDIR", "open", path);
    if ((flags & OpenFlag.TRUNCATE) !== 0) this.resize(inode, 0);
    return new MemoryHandle(this, inode, path, flags);
  }

  stat(path: string): FileStat {
    return { ...this.find("stat", path).stat };
  }

  readdir(path: string): string[] {
    if (this.find("scandir", path).stat.type !== "directory") throw new FileSystemError("ENOTDIR", "scandir", path);
    const inside = this.listBelow(path).filter((each) => posix.dirname(each) === path);
    return inside.map((each) => posix.basename(each)).sort();
  }

  mkdir(path: string): void {
    this.requireFreeName("mkdir", path);
    this.create(path, "directory");
  }

  rmdir(path: string): void {
    if (this.readdir(path).length > 0) throw new FileSystemError("ENOTEMPTY", "rmdir", path);
    this.inodes.delete(path);
  }

  unlink(path: string): void {
    const { stat } = this.find("unlink", path);
    if (stat.type === "directory") throw new FileSystemError("EISDIR", "unlink", path);
    stat.links--;
    this.inodes.delete(path);
  }

  link(existing: string, created: string): void {
    const inode = this.find("link", existing);
    if (inode.stat.type === "directory") throw new FileSystemError("EPERM", "link", existing);
    this.requireFreeName("link", created);
    inode.stat.links++;
    this.inodes.set(created, inode);
    this.keep(inode);
  }

  rename(from: string, to: string): void {
    const inode = this.find("rename", from);
    if (this.inodes.get(to) === inode) return;
    if (to.startsWith(`${from}/`)) throw new FileSystemError("EINVAL", "rename", from);
    if (!this.inodes.has(to)) this.requireFreeName("rename", to);
    else if (inode.stat.type === "directory") this.rmdir(to);
    else this.unlink(to);
    for (const path of [from, ...this.listBelow(from)]) {
      this.inodes.set(to + path.slice(from.length), this.find("rename", path));
      this.inodes.delete(path);
    }
    this.keep(inode);
  }

  write(inode: MemoryInode, bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return;
    if (inode.sink !== undefined) return inode.sink(bytes);
    this.resize(inode, Math.max(inode.stat.size, position + bytes.length));
    inode.bytes?.write(bytes, 0, bytes.length, position);
  }

  resize({ stat, bytes }: MemoryInode, size: number): void {
    if (bytes === undefined) return;
    if (size > MAX_MEMORY_FILE)
      throw new ProgramStopped(
        `wrote a file of more than ${MAX_MEMORY_FILE / MEBIBYTE} MiB outside its disk; keep its data at the mount point`,
      );
    bytes.truncate(size);
    stat.size = size;
    stat.modified = this.clock.wall();
  }

  /** Passes the content on to the next process, if the file has a kept name. So no crash leaves half a change. */
  keep(inode: MemoryInode): void {
    for (const path of this.kept.keys()) {
      if (this.inodes.get(path) !== inode) continue;
      const content = new Uint8Array(inode.stat.size);
      inode.bytes?.read(content, 0, content.length, 0);
      this.kept.set(path, content);
    }
  }

  private create(path: string, type: FileStat["type"], bytes?: FileBytes): MemoryInode {
    const inode = { stat: { type, size: 0, inode: this.nextInode++, links: 1, modified: this.clock.wall() }, bytes };
    this.inodes.set(path, inode);
    return inode;
  }

  private find(call: string, path: string): MemoryInode {
    const inode = this.inodes.get(path);
    if (inode !== undefined) return inode;
    this.requireFreeName(call, path);
    throw new FileSystemError("ENOENT", call, path);
  }

  private requireFreeName(call: string, path: string): void {
    if (this.inodes.has(path)) throw new FileSystemError("EEXIST", call, path);
    if (this.find(call, posix.dirname(path)).stat.type !== "directory")
      throw new FileSystemError("ENOTDIR", call, path);
  }

  private listBelow(folder: string): string[] {
    return [...this.inodes.keys()].filter((path) => path !== folder && path.startsWith(posix.join(folder, "/")));
  }
}

/** Turns the result or the error of a function into a promise. */
export function promise<Value>(work: () => Value): Promise<Value> {
  return new Promise((resolve) => resolve(work()));
}

/** An open file of {@link MemoryFiles}. */
export class MemoryHandle implements FileHandle {
  readonly inode: number;
  private readonly files: MemoryFiles;
  private readonly file: MemoryInode;
  private readonly path: string;
  private readonly flags: number;
  private appends: boolean;

  constructor(files: MemoryFiles, file: MemoryInode, path: string, flags: number) {
    this.inode = file.stat.inode;
    this.files = files;
    this.file = file;
    this.path = path;
    this.flags = flags;
    this.appends = (flags & OpenFlag.APPEND) !== 0;
  }

  read(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    if ((this.flags & OpenFlag.READ) === 0) return this.refuse("EBADF", "pread");
    return Promise.resolve(this.file.bytes?.read(buffer, offset, length, position) ?? 0);
  }

  write(
    buffer: Uint8Array,
    offset: number,
    length: number,
    position: number,
    onPlaced?: (position: number) => void,
  ): Promise<number> {
    if ((this.flags & OpenFlag.WRITE) === 0) return this.refuse("EBADF", "pwrite");
    const { files, file } = this;
    return promise(() => {
      const at = this.appends ? file.stat.size : position;
      files.write(file, buffer.subarray(offset, offset + length), at);
      onPlaced?.(at);
      return length;
    });
  }

  sync(): Promise<void> {
    return this.file.bytes === undefined ? this.refuse("EINVAL", "fsync") : Promise.resolve();
  }

  datasync(): Promise<void> {
    return this.sync();
  }

  truncate(length: number): Promise<void> {
    if ((this.flags & OpenFlag.WRITE) === 0 || this.file.bytes === undefined) return this.refuse("EINVAL", "ftruncate");
    return promise(() => this.files.resize(this.file, length));
  }

  allocate(position: number, length: number, { keepsSize, clears }: AllocateMode = {}): Promise<void> {
    const { size } = this.file.stat;
    if (clears && position < size)
      this.files.write(this.file, new Uint8Array(Math.min(length, size - position)), position);
    return this.truncate(keepsSize === true ? size : Math.max(size, position + length));
  }

  setAppend(appends: boolean): void {
    this.appends = appends;
  }

  lock(isShared: boolean, isRecord = false): Promise<FileLock> {
    const { locks } = this.files;
    const number = lockNumberOf(this.inode, isRecord);
    const lock = { held: true, release: (): Promise<void> => promise(() => locks.release(number, lock)) };
    return locks.take(number, lock, isShared) ? Promise.resolve(lock) : this.refuse("EAGAIN", "flock");
  }

  stat(): Promise<FileStat> {
    return Promise.resolve({ ...this.file.stat });
  }

  close(): Promise<void> {
    if ((this.flags & OpenFlag.WRITE) !== 0) this.files.keep(this.file);
    return Promise.resolve();
  }

  private refuse(code: FileSystemErrorCode, call: string): Promise<never> {
    return Promise.reject(new FileSystemError(code, call, this.path));
  }
}
