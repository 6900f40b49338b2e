import { constants } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import type { WriteFate } from "../../../sim/fs/data-entry.ts";
import { Errno } from "../../../sim/fs/errno.ts";
import { FileBytes } from "../../../sim/fs/file-bytes.ts";
import type { AnyInode, DirectoryInode, FileInode } from "../../../sim/fs/inode.ts";
import { openAsMemfs } from "../../../sim/fs/open-as-memfs.ts";
import { PAGE_BYTES, pagesOf } from "../../../sim/fs/page.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import type { DiskCall, Strike } from "./disk-call.ts";
import { mayRead, mayWrite } from "./open-flags.ts";
import { systemError } from "./system-error.ts";
import type { World } from "./world.ts";

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_SYNC, O_TRUNC } = constants;

/** A path with more symbolic links than this is taken for a loop, as in Linux. */
const MAX_LINKS = 40;

/** The target of a path, after following all symbolic links. */
interface Place {
  readonly path: string;
  readonly directory: DirectoryInode;
  readonly name: string;
  /** The file or directory with this name, if there is one. */
  readonly inode: AnyInode | undefined;
}

interface OpenFile {
  readonly inode: AnyInode;
  /** The path when the file was opened. */
  readonly path: string;
  readonly flags: number;
  position: number;
}

/**
 * The files that a library works on, kept twice: memfs answers the calls that read, and a {@link Volume} knows which changes
 * have reached the disk. Each method that changes something is one system call, and changes both or none.
 */
export class SimulatedDisk {
  /** Answers calls that only read. */
  readonly files: ReturnType<typeof openAsMemfs>;
  readonly volume: Volume;
  readonly world: World;
  /** Called after each call that changed the disk. */
  onCall: ((call: DiskCall) => void) | undefined;
  /** Called before each call that would change the disk. Returns the fault that strikes it, if any. */
  strikes: ((call: DiskCall) => Strike | undefined) | undefined;
  /** Counts everything that may decide what a power loss leaves. */
  changes = 0;
  private readonly opened = new Map<number, OpenFile>();

  /** @param volume the content, which the disk takes over */
  constructor(world: World, volume: Volume) {
    this.world = world;
    this.volume = volume;
    this.files = openAsMemfs(volume, world.links);
  }

  /** Returns the content as it is now, including what is not synced. */
  snapshot(): Volume {
    return copyVolume(this.volume, this.world.kernel);
  }

  // Open files

  open(path: string, flags: number, mode = 0o666): number {
    const exclusive = (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0;
    const place = this.place("open", path, !exclusive && (flags & O_NOFOLLOW) === 0);
    const { inode } = place;
    if (inode === undefined && (flags & O_CREAT) === 0) throw systemError("ENOENT", "open", path);
    if (inode !== undefined && exclusive) throw systemError("EEXIST", "open", path);
    if (inode !== undefined && this.isLink(inode)) throw systemError("ELOOP", "open", path);
    if (inode?.type === "directory" && (mayWrite(flags) || (flags & O_CREAT) !== 0)) {
      throw systemError("EISDIR", "open", path);
    }
    if (inode?.type === "file" && (flags & O_DIRECTORY) !== 0) throw systemError("ENOTDIR", "open", path);
    const open = (found: AnyInode): number => {
      const fd = this.files.openSync(place.path, flags & ~(O_EXCL | O_APPEND | O_DIRECTORY), mode);
      this.volume.hold(found);
      this.opened.set(fd, { inode: found, path: place.path, flags, position: 0 });
      return fd;
    };
    if (inode === undefined) {
      return this.change({ kind: "create", path: place.path }, "open", path, () =>
        open(this.volume.create(place.directory, place.name)),
      );
    }
    if (inode.type === "directory" || (flags & O_TRUNC) === 0 || inode.size === 0) return open(inode);
    return this.change({ kind: "truncate", path: place.path, size: 0 }, "open", path, () => {
      this.volume.truncate(inode, 0);
      return open(inode);
    });
  }

  close(fd: number): void {
    const { inode } = this.file(fd, "close");
    this.files.closeSync(fd);
    this.opened.delete(fd);
    if (inode.type === "file") {
      const before = inode.unsynced.rewrites;
      this.volume.close(inode);
      if (inode.unsynced.rewrites !== before) this.changes++;
    } else this.volume.letGo(inode);
  }

  /** @param position undefined to continue where the last call ended */
  read(fd: number, buffer: Uint8Array, position?: number): number {
    const file = this.file(fd, "read");
    if (!mayRead(file.flags)) throw systemError("EBADF", "read");
    if (file.inode.type === "directory") throw systemError("EISDIR", "read");
    const count =
      buffer.length === 0 ? 0 : this.files.readSync(fd, buffer, 0, buffer.length, position ?? file.position);
    if (position === undefined) file.position += count;
    return count;
  }

  /** @returns the number of bytes written, which can be fewer than given */
  write(fd: number, buffer: Uint8Array, position?: number): number {
    const file = this.file(fd, "write");
    const { inode, flags } = file;
    if (!mayWrite(flags) || inode.type === "directory") throw systemError("EBADF", "write");
    if (buffer.length === 0) return 0;
    const at = (flags & O_APPEND) === 0 ? (position ?? file.position) : inode.size;
    const bytes = buffer.length;
    const allocated = Math.max(0, Math.min(bytes, pagesOf(inode.size) * PAGE_BYTES - at));
    const call = { kind: "write", path: file.path, position: at, bytes, allocated } as const;
    return this.change(call, "write", undefined, (max) => {
      const { volume } = this;
      const length = Math.min(buffer.length, max);
      const slab = volume.slabs.copy(buffer, 0, length);
      const count = volume.write(inode, slab, volume.slabs.start, length, at, false);
      this.files.writeSync(fd, buffer, 0, count, at);
      if (position === undefined) file.position = at + count;
      if ((flags & (O_SYNC | O_DSYNC)) !== 0) volume.syncFile(inode, inode.unsynced.end, volume.order);
      this.stamp(inode);
      return count;
    });
  }

  truncate(fd: number, size: number): void {
    const { inode, flags, path } = this.file(fd, "ftruncate");
    if (!mayWrite(flags) || inode.type === "directory") throw systemError("EINVAL", "ftruncate");
    if (size === inode.size) return;
    this.change({ kind: "truncate", path, size }, "ftruncate", undefined, () => {
      this.volume.truncate(inode, size);
      this.files.ftruncateSync(fd, size);
      this.stamp(inode);
    });
  }

  sync(fd: number, syscall: "fsync" | "fdatasync"): void {
    const { inode, path } = this.file(fd, syscall);
    const { volume } = this;
    try {
      this.change({ kind: "sync", path }, syscall, undefined, () => {
        if (inode.type === "directory") volume.syncDirectory(inode, volume.order);
        else volume.syncFile(inode, inode.unsynced.end, volume.order);
      });
    } catch (error) {
      // Linux reports a failed write-back only once and then considers the data written, so a second sync succeeds
      // without writing it.
      if (inode.type === "file") volume.misplaceFile(inode, inode.unsynced.end, new LostOnTheWay(inode));
      throw error;
    }
  }

  /** Returns the size of an open file. */
  sizeOf(fd: number): number {
    const { inode } = this.file(fd, "fstat");
    return inode.type === "file" ? inode.size : 0;
  }

  // Names

  rename(from: string, to: string): void {
    const source = this.place("rename", from, false, to);
    const target = this.place("rename", to, false, from);
    const { inode } = source;
    if (inode === undefined) throw systemError("ENOENT", "rename", from, to);
    if (inode === target.inode) return;
    const call = { kind: "rename", path: source.path, to: target.path } as const;
    this.change(
      call,
      "rename",
      from,
      () => {
        this.volume.rename(source.directory, source.name, target.directory, target.name);
        // memfs would rename the target of a link instead of the link, and would keep the name of the replaced file.
        if (target.inode !== undefined) this.files.rmSync(target.path, { recursive: true });
        if (!this.isLink(inode)) this.files.renameSync(source.path, target.path);
        else {
          this.files.symlinkSync(String(this.files.readlinkSync(source.path)), target.path);
          this.files.unlinkSync(source.path);
        }
        this.stamp(source.directory, target.directory);
      },
      to,
    );
  }

  link(existing: string, created: string): void {
    const source = this.place("link", existing, false, created);
    const { inode } = source;
    if (inode === undefined) throw systemError("ENOENT", "link", existing, created);
    const target = this.place("link", created, false, existing);
    this.change(
      { kind: "link", path: source.path, to: target.path },
      "link",
      existing,
      () => {
        this.volume.link(inode, target.directory, target.name);
        this.files.linkSync(source.path, target.path);
        this.stamp(target.directory);
      },
      created,
    );
  }

  /** @param leadsTo the content of the link, which need not be the path of a file */
  symlink(leadsTo: string, path: string): void {
    const { directory, name, path: created } = this.place("symlink", path, false, leadsTo);
    this.change(
      { kind: "symlink", path: leadsTo, to: created },
      "symlink",
      leadsTo,
      () => {
        // A file system keeps a short link in its inode, which reaches the disk with the name.
        const text = new TextEncoder().encode(leadsTo);
        const bytes = new FileBytes();
        bytes.write(text, 0, text.length, 0);
        this.world.links.add(this.volume.createFrom(directory, name, bytes, text.length).number);
        this.files.symlinkSync(leadsTo, created);
        this.stamp(directory);
      },
      path,
    );
  }

  unlink(path: string): void {
    const { path: removed, directory, name } = this.place("unlink", path, false);
    this.change({ kind: "unlink", path: removed }, "unlink", path, () => {
      this.volume.unlink(directory, name);
      this.files.unlinkSync(removed);
      this.stamp(directory);
    });
  }

  mkdir(path: string, mode = 0o777): void {
    const { path: created, directory, name, inode } = this.place("mkdir", path, false);
    if (inode !== undefined) throw systemError("EEXIST", "mkdir", path);
    this.change({ kind: "mkdir", path: created }, "mkdir", path, () => {
      this.stamp(directory, this.volume.mkdir(directory, name));
      this.files.mkdirSync(created, { mode });
    });
  }

  rmdir(path: string): void {
    const { path: removed, directory, name } = this.place("rmdir", path, false);
    this.change({ kind: "rmdir", path: removed }, "rmdir", path, () => {
      this.volume.rmdir(directory, name);
      this.files.rmdirSync(removed);
      this.stamp(directory);
    });
  }

  private file(fd: number, syscall: string): OpenFile {
    const file = this.opened.get(fd);
    if (file === undefined) throw systemError("EBADF", syscall);
    return file;
  }

  private isLink(inode: AnyInode): boolean {
    return this.world.links.has(inode.number);
  }

  /** Files keep the times of the machine, by which some libraries recognize stale locks. */
  private stamp(...inodes: readonly AnyInode[]): void {
    for (const inode of inodes) inode.modified = Date.now() * 1_000;
  }

  /** Resolves a path. @param follow whether to follow a symbolic link at its end too */
  private place(syscall: string, path: string, follow: boolean, other?: string): Place {
    const { files, volume } = this;
    try {
      let at = path;
      for (let hops = 0; hops <= MAX_LINKS; hops++) {
        // Without symbolic links, every path is already a real path. Looking it up would take most of the time.
        const parent = this.world.links.size === 0 ? dirname(at) : String(files.realpathSync(dirname(at)));
        const directory = volume.resolveDirectory(parent);
        const name = basename(at);
        const inode = volume.find(directory, name);
        const found = join(parent, name);
        if (!follow || inode === undefined || !this.isLink(inode)) return { path: found, directory, name, inode };
        at = resolve(parent, String(files.readlinkSync(found)));
      }
    } catch (error) {
      throw systemError(codeOfFailure(error), syscall, path, other);
    }
    throw systemError("ELOOP", syscall, path, other);
  }

  /** Performs a system call unless a fault strikes it. @param action receives the most bytes that a write may take */
  private change<T>(
    call: DiskCall,
    syscall: string,
    path: string | undefined,
    action: (max: number) => T,
    destination?: string,
  ): T {
    const strike = this.strikes?.(call);
    if (strike !== undefined && "error" in strike) throw systemError(strike.error, syscall, path, destination);
    let result: T;
    try {
      result = action(strike?.most ?? Infinity);
    } catch (error) {
      if (error instanceof Errno) throw systemError(error.code, syscall, path, destination);
      throw error;
    }
    this.changes++;
    this.onCall?.(call);
    return result;
  }
}

/** The fate of data that the system considers written although it never reached the disk. */
class LostOnTheWay implements WriteFate {
  private readonly file: FileInode;

  constructor(file: FileInode) {
    this.file = file;
  }

  applyTo(...[image, entry]: Parameters<WriteFate["applyTo"]>): void {
    image.lose(entry, "lost-write", this.file.number, 0);
  }
}

function codeOfFailure(error: unknown): string {
  if (error instanceof Errno) return error.code;
  const { code } = error as { code?: string };
  if (code === undefined) throw error;
  return code;
}
