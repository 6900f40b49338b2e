/**
 * The file system as a node sees it: one mount of a local or shared disk.
 *
 * It resembles the useful part of `node:fs/promises`. Paths are absolute within the mount ("/db/CURRENT") and separated
 * by "/". Every call may fail with a {@link FileSystemError}; unless its description says otherwise, a failed call may
 * have had any part of its effect. Nothing is durable until it is synced: a file's data and size by
 * {@link FileHandle.sync}, a directory's entries (creation, rename, link, unlink) by {@link FileSystem.syncDirectory}.
 */

/** Flags for {@link FileSystem.open}: one access mode and any of the others. The values are not those of POSIX. */
export const OpenFlag = {
  READ: 0x01,
  WRITE: 0x02,
  READ_WRITE: 0x03,
  /** Create the file if it does not exist. */
  CREATE: 0x04,
  /** With CREATE: fail with EEXIST if the path exists. */
  EXCLUSIVE: 0x08,
  /** Truncate the file to length 0. Needs write access. */
  TRUNCATE: 0x10,
  /** Append every write to the end of the file and ignore the position that the write gives. */
  APPEND: 0x20,
  /**
   * Bypass the page cache. Offsets, lengths and positions must be multiples of 512, otherwise calls fail with EINVAL.
   */
  DIRECT: 0x40,
} as const;

/** What a path refers to. */
export type FileType = "file" | "directory";

/** The attributes of a file or directory. */
export interface FileStat {
  readonly type: FileType;
  /** Bytes. 0 for a directory. */
  readonly size: number;
  /** Identifies the file on its disk as long as it has a name or an open handle. */
  readonly inode: number;
  /** Number of names (hard links) of the file. */
  readonly links: number;
  /**
   * Last change of the content, in microseconds since the Unix epoch, by the clock of the machine that has the disk.
   */
  readonly modified: number;
}

/** The capacity and the free space of a file system. */
export interface FileSystemStat {
  /** Bytes. */
  readonly totalBytes: number;
  /** Bytes. */
  readonly freeBytes: number;
}

/** The modes of `fallocate`. */
export interface AllocateMode {
  /** Whether the file keeps its size, although the range ends beyond it. */
  readonly keepsSize?: boolean;
  /** Both make the range read as zeros. "punch" frees its space instead of reserving it, and keeps the size. */
  readonly clears?: "zero" | "punch";
}

/**
 * An open file. Do not change a buffer that you passed to a call before the call completes; the simulation reports that
 * as an error.
 */
export interface FileHandle {
  /** The file's {@link FileStat.inode}. Only simulated disks have it. */
  readonly inode?: number;

  /**
   * Reads up to `length` bytes at `position` into `buffer`, starting at `offset`.
   *
   * @returns number of bytes read. It is 0 at the end of the file, and may be less than requested anywhere: call again
   *   for the rest
   */
  read(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number>;

  /**
   * Tries to read `length` bytes to the start of `buffer` without a promise. If it returns false, call {@link read}.
   */
  tryRead?(buffer: Uint8Array, length: number, position: number): boolean;

  /**
   * Writes `length` bytes of `buffer`, starting at `offset`, to `position`. A gap before it reads as zeros.
   *
   * @param onPlaced gets the position of the first byte, which an append decides. Only simulated disks call it
   * @returns number of bytes written; may be less than requested: call again for the rest
   */
  write(
    buffer: Uint8Array,
    offset: number,
    length: number,
    position: number,
    onPlaced?: (position: number) => void,
  ): Promise<number>;

  /**
   * Makes the file's data and metadata durable. If it fails, everything written since the last successful sync may be
   * lost.
   */
  sync(): Promise<void>;

  /** Makes the file's data durable, and the metadata that is needed to read it back (the size). */
  datasync(): Promise<void>;

  /**
   * Makes only the pages of a range durable, and the size that is needed to read them back, as a write with `O_DSYNC`
   * does. Only simulated local disks have it.
   */
  syncRange?(position: number, length: number): Promise<void>;

  /** Shortens the file to `length` bytes, or extends it with zeros, for which no space is reserved. */
  truncate(length: number): Promise<void>;

  /** Reserves the space of a range, like `fallocate`. Only simulated local disks have it. */
  allocate?(position: number, length: number, mode?: AllocateMode): Promise<void>;

  /** Sets or clears the flag APPEND, like `fcntl`. Only simulated disks have it. */
  setAppend?(appends: boolean): void;

  /** Sets or clears the flag DIRECT, like `fcntl`. Only simulated disks have it. */
  setDirect?(isDirect: boolean): void;

  /**
   * Locks the open file, like `flock`, but never waits. Closing the handle does not release the lock. Only simulated
   * disks have it.
   *
   * @param isRecord whether it is a lock of `fcntl`. As on Linux, those and the others exclude each other only on NFS
   * @throws FileSystemError EAGAIN if the file has a lock, unless both are shared
   */
  lock?(isShared: boolean, isRecord?: boolean): Promise<FileLock>;

  /**
   * Returns the file's size and other metadata.
   *
   * @param canFail with false, a plan's `disk-error` passes over this call on a local disk, as Linux answers `fstat`
   *   from its memory. Default true
   */
  stat(canFail?: boolean): Promise<FileStat>;

  /** Releases the handle, even if the call fails. On a network mount it also writes back cached data. */
  close(): Promise<void>;
}

/** An advisory lock. The system releases it when its owner dies. */
export interface FileLock {
  /** Whether the lock is known to be held. On a network mount, a lock can be lost without notice. */
  readonly held: boolean;
  release(): Promise<void>;
}

/** A change in a watched directory. */
export interface WatchEvent {
  /** "rename" if a name appeared, moved or vanished; "change" if content changed. */
  readonly type: "rename" | "change";
  /** The name, within the watched directory. */
  readonly name: string;
}

/** A watch on a directory, which reports changes until it is closed. */
export interface Watcher {
  close(): void;
}

/** Says which host alone may change a disk. */
export interface Reservation {
  /** Undefined if no host has reserved the disk; then every host may change it. */
  readonly holder: string | undefined;
  /** How often the disk has been reserved. */
  readonly generation: number;
}

/** The files and directories of one of a host's mounts. */
export interface FileSystem {
  /**
   * Whether waiting for a sync costs so much that a few more calls are worth it to avoid that. Simulated disks do not
   * say so, which keeps their runs as simple as they can be.
   */
  readonly syncsSlowly?: boolean;

  /** The process's working directory. Only a mount of a real machine's whole file system has it. */
  readonly workingDirectory?: string | undefined;

  /**
   * @param flags bits of {@link OpenFlag}
   * @throws FileSystemError ENOENT, EEXIST, EISDIR, ENOTDIR, ENOSPC, EINVAL (contradictory flags), ESTALE
   */
  open(path: string, flags: number): Promise<FileHandle>;

  /** Moves a name and replaces the destination atomically. Durable only after both directories are synced. */
  rename(from: string, to: string): Promise<void>;

  /** Gives the file at `existing` a second name. @throws FileSystemError EEXIST, ENOENT, EPERM (for a directory) */
  link(existing: string, created: string): Promise<void>;

  /**
   * Copies a file to a new one and syncs that. Where the file system can, the two share their blocks until one is
   * written. Only real disks have it.
   */
  clone?(existing: string, created: string): Promise<void>;

  /** Resolves the symbolic links in a path that exists. Only real disks have it. */
  realPath?(path: string): Promise<string>;

  /** Removes a name. On a local disk, open handles continue to work. */
  unlink(path: string): Promise<void>;

  /** Returns the names in a directory, sorted by code unit. */
  readdir(path: string): Promise<string[]>;

  mkdir(path: string): Promise<void>;

  /** @throws FileSystemError ENOTEMPTY, ENOENT, ENOTDIR */
  rmdir(path: string): Promise<void>;

  stat(path: string): Promise<FileStat>;

  /** Tries to do the same without a promise. If it returns undefined, call {@link stat}. */
  tryStat?(path: string): FileStat | undefined;

  statfs(): Promise<FileSystemStat>;

  /** Makes a directory's entries durable. Without it, a crash may undo the creation, renaming or removal of a name. */
  syncDirectory(path: string): Promise<void>;

  /**
   * Calls `listener` for changes in a directory that this machine makes. Changes by other machines are not reported.
   */
  watch(path: string, listener: (event: WatchEvent) => void): Watcher;

  /**
   * Takes an exclusive lock on the file at `path`, which it creates if needed. Never waits.
   *
   * @throws FileSystemError EAGAIN if the lock is taken, also by this node itself; ENOLCK if locks are unavailable
   */
  lock(path: string): Promise<FileLock>;

  /**
   * Reserves the whole disk for this host and takes it from its current holder. From then on the disk's server refuses
   * all changes by other hosts with EACCES, including those under way, and releases their locks. This is what a SCSI-3
   * persistent reservation does with "preempt and abort", or a server that fences a client. The reservation survives
   * this host and a power loss of the server. The method is missing if the disk cannot do this.
   *
   * @param generation of the reservation to replace, so that a late request changes nothing
   * @throws FileSystemError EAGAIN if another host has replaced that reservation in the meantime
   */
  reserve?(generation: number): Promise<void>;

  /** Asks the server who holds the reservation. */
  reservation?(): Promise<Reservation>;
}
