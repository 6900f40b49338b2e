import { close, fdatasync, fstat, fsync, ftruncate, read, readSync, write, writeSync, type BigIntStats } from "node:fs";
import { isTransfer } from "../file-arguments.ts";
import { FileSystemError } from "../file-system-error.ts";
import { OpenFlag, type FileHandle, type FileStat } from "../file-system.ts";
import { never, type Lifetime } from "./lifetime.ts";
import { translateError } from "./node-error.ts";

/** The strictest memory alignment that a disk may require, in bytes. */
const PAGE = 4096;

/** Allocators align memory to at least this, in bytes, so only multiples of it have to be tried. */
const ALIGNMENT_STEP = 8;

const ALIGNMENT_ATTEMPTS = PAGE / ALIGNMENT_STEP;

type Transfer = (
  fd: number,
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number | null,
  done: (error: NodeJS.ErrnoException | null, bytes: number) => void,
) => void;

type BlockingTransfer = (
  fd: number,
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number | null,
) => number;

/**
 * A file opened on the real disk.
 *
 * Small buffered transfers run synchronously on the caller's thread. If the page cache can answer them, they take
 * microseconds, while a round trip to the thread pool takes ten times as long. The price is that a read from the disk,
 * or a write that the kernel throttles, blocks the whole process. Syncs, large transfers and direct transfers use the
 * thread pool.
 */
export class NodeFileHandle implements FileHandle {
  private readonly fd: number;
  private readonly path: string;
  private readonly lifetime: Lifetime;
  private readonly append: boolean;
  private readonly direct: boolean;
  private readonly blockingBytes: number;
  private readonly forget: () => void;
  private readonly freeBuffers: DirectBuffer[] = [];
  private closed = false;
  private underway = 0;
  private onIdle: (() => void) | undefined;

  /**
   * @param fd an open descriptor, which this handle will close
   * @param path relative to the mount, for messages
   * @param blockingBytes buffered transfers up to this size run on the caller's thread
   */
  constructor(fd: number, path: string, flags: number, lifetime: Lifetime, blockingBytes: number) {
    this.fd = fd;
    this.path = path;
    this.lifetime = lifetime;
    this.append = (flags & OpenFlag.APPEND) !== 0;
    this.direct = (flags & OpenFlag.DIRECT) !== 0;
    this.blockingBytes = this.direct ? -1 : blockingBytes;
    this.forget = lifetime.hold(() => this.closeDescriptor());
  }

  read(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    if (!isTransfer(buffer, offset, length, position, this.direct)) return this.refuse("EINVAL", "pread");
    if (length <= this.blockingBytes) return this.transferNow("pread", readSync, buffer, offset, length, position);
    if (this.direct) return this.readDirect(buffer, offset, length, position);
    return this.transfer("pread", read, buffer, offset, length, position);
  }

  tryRead(buffer: Uint8Array, length: number, position: number): boolean {
    if (length > this.blockingBytes || this.closed || this.lifetime.ended) return false;
    try {
      return position >= 0 && readSync(this.fd, buffer, 0, length, position) === length;
    } catch {
      // The caller repeats the call with read(), which reports the error.
      return false;
    }
  }

  write(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    if (!isTransfer(buffer, offset, length, position, this.direct)) return this.refuse("EINVAL", "pwrite");
    // For files opened for appending, only Linux ignores the position. Without a position, every system appends.
    const at = this.append ? null : position;
    if (length <= this.blockingBytes) return this.transferNow("pwrite", writeSync, buffer, offset, length, at);
    if (this.direct) return this.writeDirect(buffer, offset, length, at);
    return this.transfer("pwrite", write, buffer, offset, length, at);
  }

  sync(): Promise<void> {
    return this.call<void>("fsync", (done) => fsync(this.fd, done));
  }

  datasync(): Promise<void> {
    return this.call<void>("fdatasync", (done) => fdatasync(this.fd, done));
  }

  truncate(length: number): Promise<void> {
    // Node would treat a negative length as 0.
    if (!Number.isSafeInteger(length) || length < 0) return this.refuse("EINVAL", "ftruncate");
    return this.call<void>("ftruncate", (done) => ftruncate(this.fd, length, done));
  }

  async stat(): Promise<FileStat> {
    return toFileStat(await this.call<BigIntStats>("fstat", (done) => fstat(this.fd, { bigint: true }, done)));
  }

  close(): Promise<void> {
    if (this.closed) return this.refuse("EBADF", "close");
    return this.lifetime.during(async () => {
      this.forget();
      try {
        await this.closeDescriptor();
      } catch (error) {
        throw translateError(error, "close", this.path);
      }
    });
  }

  /**
   * Closes the descriptor once no operation uses it. Otherwise its number could be reused for another file while a
   * write still waits for a thread, and that write would go to the wrong file.
   */
  private async closeDescriptor(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    if (this.underway > 0) await new Promise<void>((resolve) => (this.onIdle = resolve));
    await new Promise<void>((resolve, reject) => {
      close(this.fd, (error) => {
        if (error) reject(error);
        else resolve();
      });
    });
  }

  private async readDirect(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    const direct = this.takeBuffer(length);
    try {
      const bytes = await this.transferDirect("pread", read, direct, length, position);
      buffer.set(direct.view(bytes), offset);
      return bytes;
    } finally {
      this.freeBuffers.push(direct);
    }
  }

  private async writeDirect(buffer: Uint8Array, offset: number, length: number, at: number | null): Promise<number> {
    const direct = this.takeBuffer(length);
    const bytes = buffer.subarray(offset, offset + length);
    try {
      return await this.transferDirect("pwrite", write, direct, length, at, bytes);
    } finally {
      this.freeBuffers.push(direct);
    }
  }

  private async transferDirect(
    syscall: string,
    transfer: Transfer,
    direct: DirectBuffer,
    length: number,
    position: number | null,
    content?: Uint8Array,
  ): Promise<number> {
    for (;;) {
      const view = direct.view(length);
      if (content !== undefined) view.set(content);
      try {
        return await this.transfer(syscall, transfer, view, 0, length, position);
      } catch (error) {
        const misplaced = error instanceof FileSystemError && error.code === "EINVAL" && direct.next();
        if (!misplaced) throw error;
      }
    }
  }

  /** Returns a buffer that no other transfer is using. */
  private takeBuffer(length: number): DirectBuffer {
    const free = this.freeBuffers.pop();
    return free !== undefined && free.capacity >= length ? free : new DirectBuffer(length);
  }

  private transferNow(
    syscall: string,
    transfer: BlockingTransfer,
    buffer: Uint8Array,
    offset: number,
    length: number,
    position: number | null,
  ): Promise<number> {
    if (this.lifetime.ended) return never();
    if (this.closed) return this.refuse("EBADF", syscall);
    try {
      return Promise.resolve(transfer(this.fd, buffer, offset, length, position));
    } catch (error) {
      return Promise.reject(translateError(error, syscall, this.path));
    }
  }

  private transfer(
    syscall: string,
    transfer: Transfer,
    buffer: Uint8Array,
    offset: number,
    length: number,
    position: number | null,
  ): Promise<number> {
    return this.call<number>(syscall, (done) => transfer(this.fd, buffer, offset, length, position, done));
  }

  private call<T>(
    syscall: string,
    start: (done: (error: NodeJS.ErrnoException | null, value: T) => void) => void,
  ): Promise<T> {
    if (this.lifetime.ended) return never();
    if (this.closed) return this.refuse("EBADF", syscall);
    this.underway++;
    return new Promise((resolve, reject) => {
      start((error, value) => {
        if (--this.underway === 0) this.onIdle?.();
        if (this.lifetime.ended) return;
        if (error) reject(translateError(error, syscall, this.path));
        else resolve(value);
      });
    });
  }

  private refuse<T>(code: "EBADF" | "EINVAL", syscall: string): Promise<T> {
    if (this.lifetime.ended) return never();
    return Promise.reject(new FileSystemError(this.closed ? "EBADF" : code, syscall, this.path));
  }
}

/**
 * Converts an inode number to a JavaScript number. Larger numbers lose their high bits, which overlay file systems use
 * for the number of the layer.
 */
export function toInode(inode: bigint): number {
  return Number(BigInt.asUintN(53, inode));
}

export function toFileStat(stats: BigIntStats): FileStat {
  const directory = stats.isDirectory();
  return {
    type: directory ? "directory" : "file",
    size: directory ? 0 : Number(stats.size),
    inode: toInode(stats.ino),
    links: Number(stats.nlink),
    modified: Number(stats.mtimeNs / 1000n),
  };
}

/**
 * Memory for transfers that bypass the page cache. The kernel rejects buffers that are not aligned, and JavaScript
 * cannot see addresses. So the right offset is found by trying, once per allocation.
 */
class DirectBuffer {
  /** Bytes. */
  readonly capacity: number;
  private readonly memory: Uint8Array;
  private attempt = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
    this.memory = new Uint8Array(capacity + PAGE);
  }

  /** Returns the first `length` bytes at the offset that is being tried. */
  view(length: number): Uint8Array {
    // First guess: the allocator maps large blocks in whole pages and puts a header of 16 bytes in front.
    const start = (PAGE - 16 + this.attempt * ALIGNMENT_STEP) % PAGE;
    return this.memory.subarray(start, start + length);
  }

  /** Moves to the next offset. Returns false when all were tried; the first is next then. */
  next(): boolean {
    this.attempt = (this.attempt + 1) % ALIGNMENT_ATTEMPTS;
    return this.attempt !== 0;
  }
}
