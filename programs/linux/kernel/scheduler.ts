import { ProgramStopped, type Ending } from "../../program.ts";
import { nameOfCall, numberOfCall } from "../abi/call-names.ts";
import { codeOf, numberOfError, stopAtGap } from "../abi/errors.ts";
import { createSignal } from "../abi/signals.ts";
import { packWords } from "../abi/words.ts";
import { giveWay } from "../calls/time-calls.ts";
import { MAX_BUSY_SECONDS, MAX_RESIDENT_GIB } from "../limits.ts";
import { REPORT, type Report } from "../sealed/protocol.ts";
import type { LinuxKernel } from "./kernel.ts";
import { NO_CALL, type Thread } from "./process.ts";
import type { SystemCall, Task } from "./task.ts";

/** A thread that could continue after a system call is set aside at one in so many. The seed picks one. */
const SWITCH_GAPS = [1, 2, 8, 32];
const SCHED_YIELD = numberOfCall("sched_yield");

/** Runs the threads of a machine one at a time, each from one system call to the next, in an order that the seed chooses. */
export class Scheduler {
  private readonly kernel: LinuxKernel;
  private readonly calls: ReadonlyMap<number, SystemCall>;
  private readonly switchGap: number;

  constructor(kernel: LinuxKernel, calls: ReadonlyMap<number, SystemCall>) {
    this.kernel = kernel;
    this.calls = calls;
    this.switchGap = kernel.random.scheduler.pick(SWITCH_GAPS);
  }

  /** @throws ProgramStopped */
  run(): Ending {
    const { kernel } = this;
    const { processes } = kernel;
    while (processes.ending === undefined) {
      const thread = this.choose();
      kernel.thread = thread;
      if (thread.task === undefined) this.enterProgram(thread);
      if (thread.task !== undefined) this.advance(thread, thread.task);
      processes.removeIfEnded(thread);
    }
    return processes.ending;
  }

  /** Lets the simulated time pass until some thread can run. */
  private choose(): Thread {
    const { thread: last, guest, clocks, processes, random, stdin } = this.kernel;
    for (;;) {
      const nextTimer = clocks.fireTimers();
      stdin.noticeInput();
      const { threads } = processes;
      const mayContinue = last.task === undefined && !last.isEnding;
      // A lone thread draws nothing, so that the dynamic loader's search, which depends on the processor, shifts no draw.
      if (mayContinue && (threads.length === 1 || !random.scheduler.chance(1, this.switchGap))) return last;
      const ready = threads.filter((thread) => this.canRun(thread));
      if (ready.length > 0) return ready.length === 1 ? (ready[0] as Thread) : random.scheduler.pick(ready);
      // The reply to a report may bring input, so the threads are looked at again.
      if (this.kernel.panics.reportSurvived()) continue;
      guest.wait(
        threads.reduce((first, { wait }) => Math.min(first, wait?.deadline() ?? Infinity), nextTimer),
        true,
      );
    }
  }

  private canRun(thread: Thread): boolean {
    const { wait } = thread;
    if (wait === undefined || wait.isOver() || wait.deadline() <= this.kernel.guest.now) return true;
    return wait.isInterruptible && this.kernel.signals.isDue(thread);
  }

  private enterProgram(thread: Thread): void {
    const { guest, signals } = this.kernel;
    signals.deliver(thread);
    if (thread.isEnding) return;
    const report = thread.process.sealed.resume(thread.slot, thread.result, guest);
    guest.now = Math.max(guest.now, report.now);
    thread.result = undefined;
    thread.ip = report.ip;
    guest.countCall();
    // Otherwise a thread that never waits would stop the time for the whole cluster.
    if (!this.kernel.loader.isStarting) guest.countPoll();
    if (report.kind === REPORT.CALL) this.beginCall(thread, report);
    else this.takeTrap(thread, report);
  }

  private beginCall(thread: Thread, { subject, args }: Report): void {
    thread.call = subject;
    if (subject !== SCHED_YIELD) thread.yields = 0;
    const call = this.calls.get(subject) ?? stopAtGap(`made the system call ${nameOfCall(subject)}`);
    try {
      const result = call(...args);
      if (typeof result === "object") thread.task = result;
      else finish(thread, result ?? 0);
    } catch (error) {
      this.failCall(thread, error);
    }
  }

  private advance(thread: Thread, task: Task<number | void>): void {
    try {
      const step = task.next();
      if (step.done === true) finish(thread, step.value ?? 0);
      else thread.wait = step.value;
    } catch (error) {
      this.failCall(thread, error);
    }
  }

  private failCall(thread: Thread, error: unknown): void {
    const code = codeOf(error);
    if (code === undefined) throw error;
    this.kernel.refusals.noteFailure(error);
    finish(thread, -numberOfError(code));
  }

  private takeTrap(thread: Thread, { kind, subject, args: [cause = 0, address = 0] }: Report): void {
    const { kernel } = this;
    if (kind === REPORT.FAULT) return kernel.signals.force(thread, createSignal(subject, cause, packWords(address)));
    if (kind === REPORT.SPIN) {
      thread.call = NO_CALL;
      thread.task = giveWay(kernel);
      return;
    }
    throw new ProgramStopped(
      kind === REPORT.BUSY
        ? `computed for ${MAX_BUSY_SECONDS} s without a system call; look for an endless loop or a spin lock`
        : `uses more than ${MAX_RESIDENT_GIB} GiB of memory; look for a leak, or shrink its caches`,
    );
  }
}

function finish(thread: Thread, result: number): void {
  thread.task = thread.wait = undefined;
  thread.result = thread.call === NO_CALL ? undefined : result;
}
