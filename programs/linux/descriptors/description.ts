import type { Duration } from "../../../host/time.ts";
import { assertRule } from "../../../sim/assertion.ts";
import type { TreeEntry } from "../../process/file-tree.ts";
import type { ControlMessage } from "../abi/control-messages.ts";
import { codeOf, fail } from "../abi/errors.ts";
import type { DirectoryEntry, FileStatus } from "../abi/file-status.ts";
import { BROKEN, MSG, O, READABLE, SEEK, WRITABLE } from "../abi/flags.ts";
import { CAUSE, createSignal, SIGNAL } from "../abi/signals.ts";
import { has } from "../abi/words.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Process } from "../kernel/process.ts";
import { NEVER, type Task } from "../kernel/task.ts";

/** What a read or a write carries besides its bytes. */
export interface Transfer {
  /** Bits of {@link MSG}. */
  readonly flags: number;
  /** The position of pread and pwrite. */
  readonly position?: number | undefined;
  /** Bits of {@link O} that hold only for this write. */
  readonly addedFlags?: number;
  /** The destination of sendto. */
  readonly address?: Buffer | undefined;
  /** The files that travel over a Unix socket, each with one reference. A write takes them out, and a read adds them. */
  readonly passed?: Description[];
  /** The other control messages of sendmsg. A read adds those for recvmsg. */
  readonly control?: ControlMessage[];
  /** A read sets these to the size of a datagram, and to its sender if that has an address. */
  wholeLength?: number;
  source?: Buffer;
}

/** An entry of an epoll instance. */
export interface Watcher {
  notify(events: number): void;
  forget(): void;
}

/** An open file description in the sense of open(2): what one or more descriptors refer to. */
export abstract class Description {
  /** The access mode and the status flags. */
  flags: number;
  /** Undefined for what has no name, such as a pipe. */
  readonly entry: TreeEntry | undefined;
  /** The process that gets SIGIO while O_ASYNC is set. */
  owner: Process | undefined;
  /** How many entries of a directory have been read. */
  listed = 0;
  readonly watchers = new Set<Watcher>();
  /** Whether it has a position. Such a file is always ready, and epoll refuses it. */
  readonly isSeekable: boolean = false;
  /** Whether its last reference has been released, which closes it for good. */
  isReleased = false;
  protected readonly kernel: LinuxKernel;
  private references = 0;

  constructor(kernel: LinuxKernel, flags: number) {
    this.kernel = kernel;
    this.flags = flags & ~(O.CREAT | O.EXCL | O.NOCTTY | O.TRUNC | O.CLOEXEC);
  }

  get path(): string | undefined {
    return this.entry?.path;
  }

  get canRead(): boolean {
    return (this.flags & O.ACCMODE) !== O.WRONLY;
  }

  get canWrite(): boolean {
    return (this.flags & O.ACCMODE) !== O.RDONLY;
  }

  /** The events of poll(2) that hold now. */
  events(): number {
    return READABLE | WRITABLE;
  }

  /** Called when a program asks poll, select or epoll for these events. */
  noteAwaited(_events: number): void {}

  /** The answer to FIONREAD. */
  *countUnread(): Task<number> {
    return fail("ENOTTY");
  }

  *read(_length: number, _transfer: Transfer): Task<Uint8Array> {
    return fail("EINVAL");
  }

  *write(_bytes: Buffer, _transfer: Transfer): Task<number> {
    return fail("EINVAL");
  }

  *seek(_offset: number, _whence: number): Task<number> {
    return fail("ESPIPE");
  }

  /** Returns the entries of a directory from {@link listed} on. */
  *list(): Task<readonly DirectoryEntry[]> {
    return fail("ENOTDIR");
  }

  *stat(): Task<FileStatus> {
    return { type: "other", permissions: 0o600 };
  }

  *setFlags(flags: number): Task {
    this.flags = flags;
  }

  /** Call this whenever an event may have begun, or more data has arrived. It is the edge of edge-triggered epoll. */
  wake(events: number): void {
    for (const watcher of this.watchers) watcher.notify(events);
    if (has(this.flags, O.ASYNC) && has(events, READABLE | BROKEN) && this.owner !== undefined)
      this.kernel.signals.send(this.owner, createSignal(SIGNAL.SIGIO, CAUSE.KERNEL));
  }

  retain(): this {
    this.references++;
    return this;
  }

  /** @param _process the process that has closed a descriptor, if that is the reason */
  *release(_process?: Process): Task {
    assertRule(this.references > 0, "an open file is released only as often as it was retained");
    if (--this.references > 0) return;
    this.isReleased = true;
    for (const watcher of this.watchers) watcher.forget();
    yield* this.close();
  }

  protected *close(): Task {}

  protected seekInDirectory(offset: number, whence: number): number {
    const position = whence === SEEK.SET ? offset : whence === SEEK.CUR ? this.listed + offset : -1;
    return position < 0 ? fail("EINVAL") : (this.listed = position);
  }

  /** Waits for one of the events, or fails with EAGAIN if the call must not wait any longer. */
  protected *block(events: number, flags = 0, timeout: Duration = Infinity): Task {
    const isReady = (): boolean => has(this.events(), events | BROKEN);
    if (isReady()) return;
    if (has(this.flags, O.NONBLOCK) || has(flags, MSG.DONTWAIT)) fail("EAGAIN");
    const { kernel } = this;
    const sleep =
      timeout === Infinity
        ? kernel.sleep(isReady, NEVER, "ERESTART")
        : kernel.sleep(isReady, kernel.clocks.after(timeout), "fails-after-stop");
    if (!(yield* sleep)) fail("EAGAIN");
  }

  /** Writes to a stream piece by piece. An error after the first piece is not reported, but makes the write short. */
  protected *writePieces(bytes: Buffer, writeSome: (rest: Buffer) => Task<number>): Task<number> {
    let done = 0;
    try {
      do done += yield* writeSome(bytes.subarray(done));
      while (done < bytes.length);
    } catch (error) {
      if (done === 0 || codeOf(error) === undefined) throw error;
    }
    return done;
  }
}
