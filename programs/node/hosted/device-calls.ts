import { isFileSystemError } from "../../../host/file-system-error.ts";
import type { RandomStream } from "../../../host/random.ts";
import { MICROSECOND, type Duration } from "../../../host/time.ts";
import { EventKind } from "../../../sim/event-kind.ts";
import { Errno } from "../../../sim/fs/errno.ts";
import type { UnscheduledCall } from "../../../sim/fs/local-call.ts";
import type { LocalFileSystem } from "../../../sim/fs/local-file-system.ts";

/** How long a call takes to reach a thread of Node's pool, and its result to come back. */
const POOL = { min: 10 * MICROSECOND, max: 100 * MICROSECOND } as const;

/** The errors that come from the state of a disk, and not from a wrong call. */
const DISK_ERRORS = ["EIO", "ENOSPC", "EROFS", "ENODEV", "ENXIO"];

/** The process that makes the calls. */
export interface DeviceCaller {
  readonly isAlive: boolean;
  readonly isInSynchronousCall: boolean;
  /** Makes the process wait for a synchronous call. */
  block(duration: Duration): void;
  /** Stops the process where it is, because `end` is about to crash its machine. */
  halt(end: () => void): void;
}

/**
 * Makes the calls of one process on the disk of its node. They are the simulator's own, with its faults, its trace and
 * its fingerprint. Only their timing is decided here, because a synchronous function of Node cannot wait for an event.
 */
export class DeviceCalls {
  readonly mount: LocalFileSystem;
  /** Whether the disk has failed a call, or has written less than the program asked for. */
  hasMetError = false;
  private readonly caller: DeviceCaller;
  private readonly wroteFile: (() => void) | undefined;
  private readonly unfinished = new Set<UnscheduledCall<unknown>>();
  /** The time of asynchronous calls for which no turn has waited yet. */
  private owed: Duration = 0;

  constructor(mount: LocalFileSystem, caller: DeviceCaller, wroteFile: (() => void) | undefined) {
    this.mount = mount;
    this.caller = caller;
    this.wroteFile = wroteFile;
  }

  get isAlive(): boolean {
    return this.caller.isAlive;
  }

  /** Throws if the process has ended, so that its code does not go on. */
  requireAlive(): void {
    if (!this.isAlive) throw new Error("the process has ended");
  }

  /** Performs the call that `start` makes on the mount or on one of its handles. @throws Errno */
  perform<T>(start: () => Promise<T>): T {
    return this.begin(start)();
  }

  /** Like {@link perform}, but the call takes effect only through the returned function. */
  begin<T>(start: () => Promise<T>): () => T {
    this.requireAlive();
    const call = this.mount.withoutScheduling(start);
    if (call.call === "pwrite" || call.call === "fsync") this.wroteFile?.();
    this.unfinished.add(call);
    this.takeStep(call, "begins");
    if (this.caller.isInSynchronousCall) this.caller.block(call.delay);
    else this.owed += call.delay;
    return () => this.complete(call);
  }

  /** Calls back when the next part of an asynchronous function may run. */
  awaitTurn(random: RandomStream, done: () => void): void {
    this.awaitDevice(this.owed + random.between(POOL.min, POOL.max), done);
    this.owed = 0;
  }

  /** Calls back after some time, and not before a stalled disk answers again. */
  awaitDevice(duration: Duration, done: () => void): void {
    if (!this.isAlive) return;
    const { disk, incarnation } = this.mount;
    const task = incarnation.currentTask;
    const action = {
      fire(): void {
        if (!disk.gate.stalled) incarnation.deliver(task, done);
        else disk.gate.park(action, EventKind.DISK_METADATA, task, `a call on stalled disk ${disk.name}`);
      },
    };
    disk.kernel.complete(duration, EventKind.DISK_METADATA, task, action);
  }

  /** Call this when the incarnation has ended. */
  abandonCalls(): void {
    for (const call of this.unfinished) call.abandon();
    this.unfinished.clear();
  }

  private complete<T>(call: UnscheduledCall<T>): T {
    this.requireAlive();
    this.unfinished.delete(call);
    let result: T;
    try {
      result = call.complete();
    } catch (error) {
      if (!isFileSystemError(error)) throw error;
      this.hasMetError ||= DISK_ERRORS.includes(error.code);
      throw new Errno(error.code);
    }
    this.takeStep(call, "ends");
    return result;
  }

  private takeStep(taken: UnscheduledCall<unknown>, edge: "begins" | "ends"): void {
    const { disk, incarnation } = this.mount;
    const crash =
      disk.onUnscheduledCall?.(incarnation.host, taken.call, edge, taken.path) ??
      (taken.wasCut() ? disk.onCutWrite?.(incarnation.host) : undefined);
    if (crash !== undefined) this.caller.halt(crash);
    this.requireAlive();
    // A pause that was aimed at this step cannot stop the job, but it holds back the job's answers.
    if (incarnation.paused) this.caller.block(0);
  }
}
