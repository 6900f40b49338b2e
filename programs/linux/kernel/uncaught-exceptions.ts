import { SECOND } from "../../../host/time.ts";
import type { Ending, HandlerPanic, ProgramPart } from "../../program.ts";
import type { UncaughtException } from "../languages/language.ts";
import { listSymbols } from "../stack/name-frames.ts";
import { unwind } from "../stack/unwind.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { Thread } from "./process.ts";

/** This holds the 1,024 frames that the JVM prints at most. */
const KEPT_LENGTH = 1 << 17;
const STATUS_AFTER_EXCEPTION = 1;
/** A runtime that exits after an exception also waits, for its own threads and for the program's hooks, but not this long. */
const TIME_TO_EXIT = SECOND;

/**
 * Notices the exceptions that end a thread or a forked process of Python or Java. The runtime's report alone proves
 * nothing, because a program may print one and go on. It counts only if its thread then ends. A main
 * thread does not end, but waits for all others.
 */
export class UncaughtExceptions {
  private readonly kernel: LinuxKernel;
  /** The latest output of each thread. In the log, the lines of several threads are mixed. */
  private printed = new WeakMap<Thread, string>();
  /** The exceptions of threads that have ended, until it is known whether the program survives them. */
  private readonly pending: HandlerPanic[] = [];
  /** The main threads that have reported an exception, with the time of that report. */
  private readonly failedMains = new Map<Thread, number>();

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  get hasPending(): boolean {
    return this.pending.length > 0;
  }

  /** Takes what the current thread writes to its standard error. */
  noteOutput(bytes: Buffer): void {
    const { thread, process, loader, clocks } = this.kernel;
    const { language } = loader.program;
    if (language?.readException === undefined) return;
    const written = bytes.toString();
    if (language.reportsEndOfMain?.(written, () => listSymbols(process, unwind(thread))) === true)
      this.failedMains.set(thread, clocks.now);
    const text = (this.printed.get(thread) ?? "") + written;
    this.printed.set(thread, text.length > 2 * KEPT_LENGTH ? text.slice(-KEPT_LENGTH) : text);
  }

  /** Call this when the current thread ends, and its process does not. @throws ProgramStopped */
  noteThreadEnd(): void {
    const exception = this.read(this.kernel.thread);
    if (exception?.ends !== undefined) this.addFailure(exception, exception.ends);
  }

  /** Call this when no thread can run. It finds the programs that live on without their main thread. @throws ProgramStopped */
  noteIdle(): void {
    const { clocks, processes } = this.kernel;
    for (const [thread, time] of this.failedMains) {
      if (clocks.now < time + TIME_TO_EXIT) continue;
      const { wait } = thread;
      const isAlive = processes.threads.includes(thread);
      if (isAlive && (wait?.isInterruptible !== true || wait.deadline() !== Infinity)) continue;
      this.failedMains.delete(thread);
      const exception = isAlive ? this.read(thread) : undefined;
      // The main thread serves more than one peer, so the loss of a peer must not end it.
      if (exception !== undefined) this.addFailure({ ...exception, isDisconnect: false }, "thread");
    }
  }

  /** Call this when the current thread exits a process with which the program does not end. @throws ProgramStopped */
  noteChildExit(exitStatus: number): void {
    const exception = this.read(this.kernel.thread);
    // A process that a thread has forked has only that thread, and so exits with 0 after the thread's exception.
    if (exception === undefined || (exception.ends === undefined && exitStatus !== STATUS_AFTER_EXCEPTION)) return;
    this.addFailure(exception, exception.ends === "handler" ? "handler" : "process");
  }

  /** Call this at the signal of a graceful stop. A report that the program has outlived does not explain its exit. */
  forgetOutput(): void {
    this.printed = new WeakMap();
  }

  forgetOutputOf(thread: Thread): void {
    this.printed.delete(thread);
  }

  /**
   * Returns the exception with which the program exits. Java's `main` has its own thread, which has ended by then. So
   * has a shutdown hook, whose exception does not change the status.
   */
  findFatal(exitStatus: number, isAskedToStop: boolean): Ending | undefined {
    const hasFailed = exitStatus === STATUS_AFTER_EXCEPTION;
    if (!hasFailed && !isAskedToStop) return undefined;
    const exception = (hasFailed ? this.read(this.kernel.thread) : undefined) ?? this.pending.at(-1);
    return exception && { error: exception.error, frames: exception.frames, hasCrashed: true };
  }

  reportSurvived(): void {
    for (const panic of this.pending.splice(0)) this.kernel.guest.ask({ kind: "recovered", ...panic });
  }

  private addFailure({ error, frames, isDisconnect }: UncaughtException, part: ProgramPart): void {
    if (isDisconnect) return;
    this.kernel.refusals.stopIfRecent();
    this.pending.push({ part, error, frames });
  }

  private read(thread: Thread): UncaughtException | undefined {
    const { loader } = thread.process.addressSpace;
    return loader.program.language?.readException?.(this.printed.get(thread) ?? "");
  }
}
