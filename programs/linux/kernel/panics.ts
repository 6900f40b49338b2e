import type { HandlerPanic, ProgramPart } from "../../program.ts";
import { nameOfSignal } from "../abi/signals.ts";
import { nameFrames } from "../stack/name-frames.ts";
import { unwind } from "../stack/unwind.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { Process, Thread } from "./process.ts";
import { nameProgram } from "./running-programs.ts";
import { UncaughtExceptions } from "./uncaught-exceptions.ts";

/**
 * Rust prints this before it unwinds or aborts. The report gives a story its message and its stack, but no verdict depends
 * on it, because any program can print these words.
 */
const RUST_PANIC = " panicked at ";
/** What follows those words: the place and then the message, or before Rust 1.73 the message and then the place. */
const PLACE_AND_MESSAGE = /^(\S+\.rs:\d+:\d+:\n.*|'[^]*?', \S+\.rs:\d+:\d+)/;
const LONGEST_TEXT = 4096;

interface Panic {
  readonly thread: Thread;
  readonly stack: readonly number[];
  /** Rust may print its report in many pieces. */
  text: string;
  /** Whether the thread has begun to unwind, which proves the panic. */
  isUnwinding?: boolean;
}

/** Reports the failures that a program survives: a panic or an exception in a thread or task, and the crash of a forked process. */
export class Panics {
  readonly exceptions: UncaughtExceptions;
  private readonly kernel: LinuxKernel;
  /** The latest panic of each process, until it is known whether the process survives it. */
  private readonly pending = new Map<Process, Panic>();
  /** The exits of a server, until it is known whether its script or supervisor survives them. */
  private readonly exits: HandlerPanic[] = [];

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
    this.exceptions = new UncaughtExceptions(kernel);
  }

  /** Takes what the current thread writes to its standard error. */
  noteOutput(bytes: Buffer): void {
    const { thread, process } = this.kernel;
    this.exceptions.noteOutput(bytes);
    const at = bytes.indexOf(RUST_PANIC);
    const panic = this.pending.get(process);
    if (panic?.isUnwinding === true) return;
    if (at >= 0) {
      const text = bytes.toString("utf8", at + RUST_PANIC.length);
      this.pending.set(process, { thread, stack: unwind(thread), text });
    } else if (panic?.thread === thread && panic.text.length < LONGEST_TEXT) panic.text += bytes.toString();
  }

  /** Call this when the current thread begins to unwind a panic. */
  noteUnwinding(): void {
    const { thread, process, refusals } = this.kernel;
    refusals.stopIfRecent();
    const known = this.pending.get(process);
    if (known?.isUnwinding === true) return;
    const panic = known?.thread === thread ? known : { thread, stack: unwind(thread), text: "" };
    this.pending.set(process, { ...panic, isUnwinding: true });
  }

  /** Call this when the current thread starts another program, whose end the old one's output does not explain. */
  forgetProgram(): void {
    this.pending.delete(this.kernel.process);
    this.exceptions.forgetOutputOf(this.kernel.thread);
  }

  findStack(process: Process): readonly number[] | undefined {
    return this.pending.get(process)?.stack;
  }

  /**
   * Call this when no thread can run. A panic that ends the program has done so by then, unless the disk delays that.
   * Returns whether the simulator may have had a turn.
   */
  reportSurvived(): boolean {
    const { pending, exits, exceptions, kernel } = this;
    exceptions.noteIdle();
    if (pending.size === 0 && exits.length === 0 && !exceptions.hasPending) return false;
    if (kernel.processes.threads.some(({ wait }) => wait?.isInterruptible === false)) return false;
    for (const [process, { stack, text, isUnwinding = false }] of pending) {
      const error = PLACE_AND_MESSAGE.exec(text)?.[0].replaceAll("\n", " ") ?? "a panic of Rust";
      if (isUnwinding) this.report(process, "thread", error, stack);
    }
    pending.clear();
    for (const exit of exits.splice(0)) kernel.guest.ask({ kind: "recovered", ...exit });
    exceptions.reportSurvived();
    return true;
  }

  /** Reports a process that a fault or an abort has ended, and with which the program does not end. */
  reportCrash(process: Process, signal: number): void {
    this.kernel.refusals.stopIfRecent();
    const stack = this.findStack(process) ?? process.crashStack ?? [];
    this.pending.delete(process);
    // Saved cases know a crash in a fork of the node's first program by these words.
    const place = this.kernel.service.isFirstProgram(process) ? "a forked process" : nameProgram(process.program);
    this.report(process, "process", `${nameOfSignal(signal)} in ${place}`, stack);
  }

  /**
   * Call this when a server that is not the main process has failed by its own doing.
   *
   * @param status in the form of wait(2)
   * @throws ProgramStopped
   */
  noteServerEnd(process: Process, status: number): void {
    // A panic or an exception has a report of its own, which says more.
    if (this.pending.get(process)?.isUnwinding === true || this.exceptions.hasPending) return;
    this.kernel.refusals.stopIfRecent();
    const [signal, code] = [status & 0x7f, status >> 8];
    const error = `${signal === 0 ? `status ${code}` : nameOfSignal(signal)} in ${nameProgram(process.program)}`;
    this.exits.push({ part: "process", error, frames: [], ...(signal === 0 && { status: code }) });
  }

  private report(process: Process, part: ProgramPart, error: string, stack: readonly number[]): void {
    this.kernel.guest.ask({ kind: "recovered", part, error, frames: nameFrames(process, stack) });
  }
}
