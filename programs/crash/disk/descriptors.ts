import { constants } from "node:fs";
import type { WriteFate } from "../../../sim/fs/data-entry.ts";
import { Errno } from "../../../sim/fs/errno.ts";
import type { AnyInode, FileInode } from "../../../sim/fs/inode.ts";
import { PAGE_BYTES, pagesOf } from "../../../sim/fs/page.ts";
import { NamedStream } from "../../../sim/random.ts";
import { inodeAt, targetOf, type ResolvedPath } from "../../files/resolve-path.ts";
import { Access, masked, permits, settleModes } from "./attributes.ts";
import { mayRead, mayWrite, syncsWrites } from "./open-flags.ts";
import { stamp, type SystemCalls } from "./system-calls.ts";
import { systemCall } from "./system-error.ts";

const MIN_CUTS = 8;

const { O_APPEND, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_TRUNC } = constants;

/** The lowest simulated file descriptor. Real descriptors never get this high, so the two kinds cannot collide. */
export const MIN_DESCRIPTOR = 2 ** 30;

export interface OpenFile {
  readonly inode: AnyInode;
  /** The path when the file was opened. */
  readonly path: string;
  readonly flags: number;
  position: number;
}

/** Simulates the system calls on file descriptors, such as open, read, write, fsync and close, with the errors that Linux gives. */
export class Descriptors {
  private readonly calls: SystemCalls;
  protected readonly opened = new Map<number, OpenFile>();

  constructor(calls: SystemCalls) {
    this.calls = calls;
  }

  /** @throws Error EBADF */
  get(fd: number, syscall: string): OpenFile {
    return systemCall(syscall, [], () => {
      const file = this.opened.get(fd);
      if (file === undefined) throw new Errno("EBADF");
      return file;
    });
  }

  /** Whether `fd` still refers to `file`. A descriptor is reused after it has been closed. */
  isOpen(fd: number, file: OpenFile): boolean {
    return this.opened.get(fd) === file;
  }

  open(path: string, flags: number, mode = 0o666): number {
    const { calls } = this;
    const creates = (flags & O_CREAT) !== 0;
    const exclusive = creates && (flags & O_EXCL) !== 0;
    return systemCall("open", [path], () => {
      if (creates && calls.resolve(path, false).wantsFolder) throw new Errno("EISDIR");
      const place = calls.resolve(path, !exclusive && (flags & O_NOFOLLOW) === 0);
      if (place.inode !== undefined && exclusive) throw new Errno("EEXIST");
      const inode = place.inode === undefined && creates ? this.create(place, mode) : this.find(place, flags);
      // Use the lowest free descriptor, as POSIX does, so that a use after close can hit another file.
      let fd = MIN_DESCRIPTOR;
      while (this.opened.has(fd)) fd++;
      calls.volumeOf(inode).hold(inode);
      this.opened.set(fd, { inode, path: place.path, flags, position: 0 });
      return fd;
    });
  }

  close(fd: number): void {
    const { inode, flags, path } = this.get(fd, "close");
    const { calls } = this;
    const volume = calls.volumeOf(inode);
    // The number is free again even if the call fails.
    this.opened.delete(fd);
    if (inode.type === "directory" || !mayWrite(flags)) {
      volume.letGo(inode);
      return;
    }
    const release = (): void => volume.letGo(inode);
    // Some file systems, such as NFS, report a failed write-back here (close(2)).
    const failed = (): void => {
      volume.misplaceFile(inode, inode.unsynced.end, lostOnTheWay(inode));
      release();
    };
    systemCall("close", [], () => calls.perform({ kind: "close", path }, release, failed));
  }

  /** Closes all files, as the system does for a process that has ended. */
  closeAll(): void {
    for (const fd of [...this.opened.keys()]) this.close(fd);
  }

  /** @param position undefined to continue where the last call ended */
  read(fd: number, buffer: Uint8Array, position?: number): number {
    const file = this.get(fd, "read");
    const { inode, flags } = file;
    return systemCall("read", [], () => {
      if (!mayRead(flags)) throw new Errno("EBADF");
      if (inode.type === "directory") throw new Errno("EISDIR");
      const at = position ?? file.position;
      // A read at the end of the file needs no disk access, so no fault can hit it.
      if (at >= inode.size || buffer.length === 0) return 0;
      const count = this.readAt(file, inode, buffer, at);
      if (position === undefined) file.position += count;
      return count;
    });
  }

  /** @returns the number of bytes written, which can be fewer than given */
  write(fd: number, buffer: Uint8Array, position?: number): number {
    const file = this.get(fd, "write");
    const { inode, flags } = file;
    return systemCall("write", [], () => {
      if (!mayWrite(flags) || inode.type === "directory") throw new Errno("EBADF");
      if (buffer.length === 0) return 0;
      const at = (flags & O_APPEND) === 0 ? (position ?? file.position) : inode.size;
      const count = this.writeAt(file, inode, buffer, at);
      if (position === undefined) file.position = at + count;
      return count;
    });
  }

  truncate(fd: number, size: number): void {
    const { inode, flags, path } = this.get(fd, "ftruncate");
    systemCall("ftruncate", [], () => {
      if (!mayWrite(flags) || inode.type === "directory") throw new Errno("EINVAL");
      this.resize(inode, path, size);
    });
  }

  /**
   * Begins a sync, which covers only the data written so far.
   *
   * @returns a function that completes the sync. The data is not durable before that function is called.
   */
  beginSync(fd: number, syscall: "fsync" | "fdatasync"): () => void {
    const { inode, path } = this.get(fd, syscall);
    const { volume } = this.calls;
    const { order } = volume;
    const end = inode.type === "file" ? inode.unsynced.end : 0;
    volume.hold(inode);
    const sync = (): void => {
      if (inode.type === "directory") volume.syncDirectory(inode, order);
      else volume.syncFile(inode, end, order);
      // ext4 commits its whole journal, with the modes of all files.
      settleModes(volume.options.crashModel === "ordered" ? volume.inodes.values() : [inode]);
    };
    // Linux reports a failed write-back only once and then considers the data written, so a second sync succeeds
    // without writing it.
    const failed = (): void => {
      if (inode.type === "file") volume.misplaceFile(inode, end, lostOnTheWay(inode));
    };
    return () => {
      try {
        systemCall(syscall, [], () => this.calls.perform({ kind: "sync", path }, sync, failed));
      } finally {
        volume.letGo(inode);
      }
    };
  }

  protected readAt({ path }: OpenFile, inode: FileInode, buffer: Uint8Array, position: number): number {
    const { calls } = this;
    return calls.perform({ kind: "read", path }, () => calls.volume.read(inode, buffer, 0, buffer.length, position));
  }

  protected writeAt({ path, flags }: OpenFile, inode: FileInode, buffer: Uint8Array, position: number): number {
    const bytes = buffer.length;
    const allocated = Math.max(0, Math.min(bytes, pagesOf(inode.size) * PAGE_BYTES - position));
    return this.calls.perform({ kind: "write", path, position, bytes, allocated }, (max) => {
      const count = this.writePages(inode, buffer.subarray(0, Math.min(bytes, max)), position);
      if (!syncsWrites(flags)) return count;
      // Such a write is durable when it returns, but a crash during the call can still tear it.
      const { volume, observer } = this.calls;
      observer?.during(count, true);
      volume.syncFile(inode, inode.unsynced.end, volume.order, inode.unsynced.findPartialRange(position, count));
      return count;
    });
  }

  private create({ directory, name, path, wantsFolder }: ResolvedPath, mode: number): FileInode {
    if (wantsFolder) throw new Errno("EISDIR");
    if (!permits(directory, Access.WRITE)) throw new Errno("EACCES");
    return this.calls.perform({ kind: "create", path }, () => {
      const file = this.calls.volumeOf(directory).create(directory, name, { mode: masked(mode) });
      stamp(file, directory);
      return file;
    });
  }

  /** Returns an existing file or folder that may be opened like this, and empties it if the flags say so. */
  protected find(place: ResolvedPath, flags: number): AnyInode {
    const inode = inodeAt(place);
    const empties = (flags & O_TRUNC) !== 0;
    const writes = mayWrite(flags) || empties;
    if (inode.type === "file" && (flags & O_DIRECTORY) !== 0) throw new Errno("ENOTDIR");
    if (targetOf(inode) !== undefined) throw new Errno("ELOOP");
    if (inode.type === "directory" && (writes || (flags & O_CREAT) !== 0)) throw new Errno("EISDIR");
    if (!permits(inode, (mayRead(flags) ? Access.READ : 0) | (writes ? Access.WRITE : 0))) throw new Errno("EACCES");
    if (inode.type === "directory") return inode;
    if (empties && inode.size > 0) this.resize(inode, place.path, 0);
    else this.calls.perform({ kind: "open", path: place.path }, () => undefined);
    return inode;
  }

  private resize(file: FileInode, path: string, size: number): void {
    if (size === file.size) return;
    this.calls.perform({ kind: "truncate", path, size }, () => {
      this.calls.volumeOf(file).truncate(file, size);
      stamp(file);
    });
  }

  /** Splits a write at page boundaries, so that a crash can keep only a prefix of the data. */
  private writePages(file: FileInode, bytes: Uint8Array, position: number): number {
    const { volume, world, observer } = this.calls;
    const { cuts, isSample } = pageCuts(position, bytes.length, world.cutBudget);
    world.hasSampledCuts ||= isSample;
    let done = 0;
    for (const end of [...cuts, bytes.length]) {
      if (done > 0) observer?.during(done, false);
      const slab = volume.slabs.copy(bytes, done, end - done);
      done += volume.write(file, slab, volume.slabs.start, end - done, position + done, false);
      stamp(file);
      if (done < end) break;
    }
    return done;
  }
}

/** The fate of data that the system considers written although it never reached the disk. */
function lostOnTheWay({ number }: FileInode): WriteFate {
  return {
    applyTo(image, entry) {
      image.lose(entry, "lost-write", number, 0);
    },
  };
}

/**
 * Returns the lengths to which a crash may cut a write. Linux copies a write page by page and gives up between two
 * pages if the process is killed, and it writes pages back in batches that end anywhere.
 *
 * Each cut costs time in proportion to the write, so a long write gets a sample that includes the first and the last.
 *
 * @param budget the most that the number of cuts times the length of the write may be
 */
function pageCuts(position: number, length: number, budget: number): { cuts: number[]; isSample: boolean } {
  const first = PAGE_BYTES - (position % PAGE_BYTES);
  const count = Math.max(0, Math.ceil((length - first) / PAGE_BYTES));
  const wanted = Math.max(MIN_CUTS, Math.floor(budget / length));
  const isSample = count > wanted;
  const pages = new Set(isSample ? [0, count - 1] : Array.from({ length: count }, (_, page) => page));
  if (isSample) {
    const random = new NamedStream(`crash-test/cuts/${position}/${length}`);
    while (pages.size < wanted) pages.add(random.below(count));
  }
  return { cuts: [...pages].sort((a, b) => a - b).map((page) => first + page * PAGE_BYTES), isSample };
}
