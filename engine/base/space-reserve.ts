import { type FileHandle, type FileSystem, OpenFlag } from "../../host/file-system.ts";
import { FileSystemError, isFileSystemError } from "../../host/file-system-error.ts";
import { Mutex } from "./mutex.ts";

export const RESERVE_NAME = "faultline.reserve";

/** Room for a manifest, CURRENT and a short log, in whole blocks. Tables may use only half of it. */
const BASE_BYTES = 1 << 16;
/** The least that is given up at once. */
const MIN_RELEASE_BYTES = 1 << 14;
const CHUNK_BYTES = 1 << 17;

/** What a write is for. That decides how much of the reserve it may use. */
export type SpaceUse = "table" | "log" | "manifest";

/**
 * Disk space that a database holds in a file without meaning, and gives up when the disk is full. An LSM tree needs
 * room to make room: a deletion is a write, and a compaction writes its outputs before it deletes its inputs.
 */
export class SpaceReserve {
  /** Whether the log takes more values than were reserved for. They must leave the room that deletions need. */
  isLoggingTooMuch = false;
  private readonly fs: FileSystem;
  private readonly path: string;
  private readonly onFull: (error: FileSystemError) => void;
  private readonly mutex = new Mutex();
  private handle: FileHandle | undefined;
  private isOpen = false;
  private hasMetFullDisk = false;
  private size = 0;
  private forTables = 0;
  private forValues = 0;

  /** @param onFull called when the disk is full, also if no caller notices */
  constructor(fs: FileSystem, path: string, onFull: (error: FileSystemError) => void) {
    this.onFull = (error) => {
      this.hasMetFullDisk = true;
      onFull(error);
    };
    this.fs = fs;
    this.path = path;
  }

  /** Whether a full disk keeps the reserve smaller than it should be. */
  get isShort(): boolean {
    return this.hasMetFullDisk && this.size < this.wanted;
  }

  /** What flushes and compactions may use. */
  get roomForTables(): number {
    return this.size - this.floor;
  }

  /** Lowers the size at which a log or manifest is replaced, if two logs and a manifest must fit into the reserve. */
  limitLog(bytes: number): number {
    return this.isShort ? Math.min(bytes, this.floor / 3) : bytes;
  }

  /** Takes over what an earlier instance has reserved. The caller holds the database's lock. */
  async open(): Promise<void> {
    this.isOpen = true;
    try {
      this.handle = await this.fs.open(this.path, OpenFlag.WRITE);
      this.size = (await this.handle.stat()).size;
    } catch (error) {
      if (!isFileSystemError(error, "ENOENT")) throw error;
    }
  }

  /**
   * Sets how much room flushes and compactions shall find.
   *
   * @param forValues room for the log of the next write, so that a full disk refuses the one after it, and not the log
   * @returns whether that much is reserved
   */
  want(forTables: number, forValues = 0): boolean {
    this.forTables = forTables;
    this.forValues = forValues;
    return this.size >= this.wanted;
  }

  /** Reserves what is wanted. @throws FileSystemError ENOSPC if the disk does not have that much */
  fill(): Promise<void> {
    return this.mutex.run(async () => {
      const { wanted } = this;
      try {
        if (this.size >= wanted) return;
        await this.growTo(wanted + this.slack);
        this.hasMetFullDisk = false;
      } catch (error) {
        if (!isFileSystemError(error, "ENOSPC")) throw error;
        this.onFull(error);
        if (this.size >= wanted) return;
        const full = new FileSystemError("ENOSPC", error.syscall, this.path);
        full.message += ": the disk is full; free some space, or delete keys and call compactRange()";
        throw full;
      }
    });
  }

  /** Gives up what is clearly more than is wanted. @param soonWanted more bytes that need not be given up */
  trim(soonWanted = 0): Promise<void> {
    return this.mutex.run(async () => {
      if (this.size > this.wanted + soonWanted + 2 * this.slack) await this.shrinkTo(this.wanted);
    });
  }

  /** Comes as close to what is wanted as the disk allows. @param soonWanted see {@link trim} */
  async adjust(soonWanted: number): Promise<void> {
    await this.trim(soonWanted);
    try {
      await this.fill();
    } catch (error) {
      if (!isFileSystemError(error, "ENOSPC")) throw error;
    }
  }

  /** Opens a file whose creation and writes use the reserve when the disk is full. */
  async openFile(path: string, flags: number, use: SpaceUse): Promise<FileHandle> {
    const handle = await this.withRoom(() => this.fs.open(path, flags), 0, use === "log" ? "manifest" : use);
    return {
      write: (buffer, offset, length, position) =>
        this.withRoom(() => handle.write(buffer, offset, length, position), length, use),
      read: (...given) => handle.read(...given),
      sync: () => handle.sync(),
      datasync: () => handle.datasync(),
      truncate: (length) => handle.truncate(length),
      stat: () => handle.stat(),
      close: () => handle.close(),
    };
  }

  close(): Promise<void> {
    this.isOpen = false;
    return this.mutex.run(async () => {
      const { handle } = this;
      this.handle = undefined;
      await handle?.close();
    });
  }

  /** What tables must leave, so that a compaction that cannot fit does not make the log or the manifest fail. */
  private get floor(): number {
    return BASE_BYTES / 2 + Math.ceil(this.forTables / 8) + this.forValues;
  }

  private get wanted(): number {
    return this.floor + BASE_BYTES / 2 + this.forTables;
  }

  /** How much more than is wanted the file grows by, so that not every write has to extend it. */
  private get slack(): number {
    return Math.min(Math.ceil(this.wanted / 16), 4 * CHUNK_BYTES);
  }

  /**
   * Repeats a call with more and more of the reserve given up. Unlike a failed sync, a refused write can be repeated.
   */
  private withRoom<T>(call: () => Promise<T>, bytes: number, use: SpaceUse): Promise<T> {
    return call().catch((first: unknown) => {
      if (!isFileSystemError(first, "ENOSPC")) throw first;
      this.onFull(first);
      // Under the mutex, so that the reserve does not grow back before the call gets the space.
      return this.mutex.run(async () => {
        const isTooMuch = use === "log" && this.isLoggingTooMuch;
        const kept = use === "table" ? this.floor : isTooMuch ? this.floor + this.forTables : 0;
        for (;;) {
          if (this.size > kept)
            await this.shrinkTo(Math.max(kept, this.size - Math.max(bytes >>> 3, MIN_RELEASE_BYTES)));
          try {
            return await call();
          } catch (error) {
            if (!isFileSystemError(error, "ENOSPC") || this.size <= kept) throw error;
          }
        }
      });
    });
  }

  private async shrinkTo(size: number): Promise<void> {
    await this.handle?.truncate(size);
    this.size = size;
  }

  private async growTo(size: number): Promise<void> {
    if (!this.isOpen) return;
    this.handle ??= await this.fs.open(this.path, OpenFlag.WRITE | OpenFlag.CREATE);
    // A file system that compresses would store zeros in no space at all.
    const words = new Int32Array(Math.ceil(Math.min(CHUNK_BYTES, size - this.size) / 4));
    const noise = new Uint8Array(words.buffer);
    let state = this.size | 1;
    while (this.size < size) {
      for (let i = 0; i < words.length; i++) {
        state ^= state << 13;
        state ^= state >>> 17;
        words[i] = state ^= state << 5;
      }
      this.size += await this.handle.write(noise, 0, Math.min(noise.length, size - this.size), this.size);
    }
  }
}
