import { MILLISECOND } from "../../../host/time.ts";
import { LocalFileHandle } from "../../../sim/fs/local-file-handle.ts";
import type { TreeEntry } from "../../process/file-tree.ts";
import type { OpenFiles } from "../../process/open-files.ts";
import { fail } from "../abi/errors.ts";
import type { DirectoryEntry, FileStatus } from "../abi/file-status.ts";
import { FLOCK, O, SEEK } from "../abi/flags.ts";
import { has } from "../abi/words.ts";
import { toDescriptorFlags } from "../kernel/files/open-flags.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Process } from "../kernel/process.ts";
import { tolerate, waitUninterruptibly, type Task } from "../kernel/task.ts";
import { Description, type Transfer } from "./description.ts";
import { ignoreFailure } from "./descriptor-table.ts";

/** A call that waits for a lock asks again after a time that doubles, as a client of NFS version 4 does. */
const LOCK_RETRY = { first: MILLISECOND, longest: 256 * MILLISECOND } as const;

/** The arguments of a method of OpenFiles that follow the descriptor. */
type ArgumentsOf<Method extends keyof OpenFiles> =
  Parameters<OpenFiles[Method]> extends [number, ...infer Rest] ? Rest : never;

/** A file or directory that the simulator holds open, on the disk or in memory. */
export class TreeFile extends Description {
  override readonly entry: TreeEntry;
  override readonly isSeekable = true;
  private readonly handle: number;
  private inode: number | undefined;
  private callsUnderWay = 0;
  private isPositionInUse = false;
  private isClosed = false;

  constructor(kernel: LinuxKernel, handle: number, entry: TreeEntry, flags: number) {
    super(kernel, has(flags, O.PATH) ? flags : flags | O.LARGEFILE);
    this.handle = handle;
    this.entry = entry;
  }

  override get path(): string {
    return this.kernel.files.tree.pathOf(this.entry);
  }

  get isOnLocalDisk(): boolean {
    return this.kernel.files.opened.handleOf(this.handle) instanceof LocalFileHandle;
  }

  /** Calls a method of OpenFiles on this file. */
  *call<Method extends keyof OpenFiles>(
    method: Method,
    ...args: ArgumentsOf<Method>
  ): Task<Awaited<ReturnType<OpenFiles[Method]>>> {
    // The simulator may have given the handle to another file.
    if (this.isClosed) fail("EBADF");
    if (method === "read" || method === "sync" || method === "syncRange") this.kernel.refusals.noteWork();
    if (method === "read") this.kernel.mappedFiles.flush(this.entry.inode);
    this.callsUnderWay++;
    try {
      return yield* this.kernel.files.call(
        method,
        ...([this.handle, ...args] as unknown[] as Parameters<OpenFiles[Method]>),
      );
    } finally {
      this.callsUnderWay--;
    }
  }

  override *read(length: number, { position }: Transfer): Task<Uint8Array> {
    const call = this.call("read", length, position);
    const reading = position === undefined ? this.usePosition(call) : call;
    if (!has(this.flags, O.DIRECT)) return yield* reading;
    return (yield* tolerate("EINVAL", reading)) ?? (yield* this.readMisaligned(position));
  }

  /** Linux looks for the end of the file first, so a loop of direct reads can end after a part of a block. */
  *readMisaligned(position: number | undefined): Task<Uint8Array> {
    const { size } = yield* this.call("statOpen");
    return (position ?? (yield* this.seek(0, SEEK.CUR))) >= size ? new Uint8Array() : fail("EINVAL");
  }

  override *write(bytes: Buffer, { position, addedFlags = 0 }: Transfer): Task<number> {
    // The simulator copies bytes with `slice`, which for a Buffer would only make a view.
    const writing = this.call("write", new Uint8Array(bytes), position, toDescriptorFlags(addedFlags));
    const done = yield* position === undefined ? this.usePosition(writing) : writing;
    this.kernel.guest.countWritten(done);
    return done;
  }

  override *seek(offset: number, whence: number): Task<number> {
    if (whence !== SEEK.DATA && whence !== SEEK.HOLE) {
      const position = yield* tolerate("EISDIR", this.usePosition(this.call("seek", offset, whence)));
      return position ?? this.seekInDirectory(offset, whence);
    }
    // lseek(2) allows a file system to know no holes.
    const { size } = yield* this.call("statOpen");
    if (offset < 0 || offset >= size) fail("ENXIO");
    return yield* this.seek(whence === SEEK.DATA ? offset : size, SEEK.SET);
  }

  override *list(): Task<readonly DirectoryEntry[]> {
    const entries = yield* this.call("list", this.listed);
    return entries.map((entry) => ({ ...entry, type: this.kernel.files.describe(entry).type }));
  }

  override *stat(): Task<FileStatus> {
    return this.kernel.files.describe(yield* this.call("statOpen"));
  }

  override *countUnread(): Task<number> {
    return Math.max(0, (yield* this.call("statOpen")).size - (yield* this.seek(0, SEEK.CUR)));
  }

  override *setFlags(flags: number): Task {
    if (has(flags ^ this.flags, O.APPEND | O.DIRECT)) yield* this.call("setFlags", toDescriptorFlags(flags));
    this.flags = flags;
  }

  *findInode(): Task<number> {
    return (this.inode ??= (yield* this.call("statOpen")).inode);
  }

  *truncate(size: number): Task {
    if (!this.canWrite) fail("EINVAL");
    yield* this.call("truncate", size);
  }

  /** Takes the space that a store into a mapping needs. Returns false if the disk is full. */
  reserveMapped(position: number, length: number): boolean {
    const handle = this.kernel.files.opened.handleOf(this.handle);
    return !(handle instanceof LocalFileHandle) || handle.reserveMapped(position, length);
  }

  /** Puts stores into the file at once. In memory, every write does so. */
  writeMapped(bytes: Uint8Array, position: number): void {
    const handle = this.kernel.files.opened.handleOf(this.handle);
    if (handle instanceof LocalFileHandle) return handle.writeMapped(bytes, position);
    handle.setAppend?.(false);
    void handle.write(bytes, 0, bytes.length, position);
  }

  /**
   * Locks the whole file on its disk, and returns false if it must not wait. It waits here, where signals arrive.
   *
   * @param restore runs after each refusal, at which the disk has dropped the lock that was to be converted
   */
  *lock(how: number, belongsToProcess: boolean, restore?: () => Task): Task<boolean> {
    const { kernel } = this;
    for (let wait: number = LOCK_RETRY.first; ; wait = Math.min(2 * wait, LOCK_RETRY.longest)) {
      if ((yield* tolerate("EAGAIN", this.tryLock(how, belongsToProcess))) === true) return true;
      if (restore !== undefined) yield* restore();
      if (has(how, FLOCK.NB)) return false;
      yield* kernel.sleep(() => false, kernel.clocks.after(wait), "ERESTART");
    }
  }

  /** Closing any descriptor of a file releases the locks that the process has on it. */
  override *release(process?: Process): Task {
    if (process !== undefined && !has(this.flags, O.PATH))
      yield* ignoreFailure(this.kernel.locks.release(process, this));
    yield* super.release();
  }

  protected override *close(): Task {
    const { files, locks } = this.kernel;
    yield* ignoreFailure(locks.release(this, this));
    yield* waitUninterruptibly(() => this.callsUnderWay === 0 && !this.isPositionInUse);
    this.isClosed = true;
    yield* files.call("close", this.handle);
  }

  private *tryLock(how: number, belongsToProcess: boolean): Task<true> {
    yield* this.call("lock", how | FLOCK.NB, belongsToProcess);
    return true;
  }

  /** As in Linux, calls that use the position of one description follow each other. */
  private *usePosition<Value>(task: Task<Value>): Task<Value> {
    yield* waitUninterruptibly(() => !this.isPositionInUse);
    this.isPositionInUse = true;
    try {
      return yield* task;
    } finally {
      this.isPositionInUse = false;
    }
  }
}
