import { MILLISECOND } from "../../../host/time.ts";
import { ProgramStopped } from "../../program.ts";
import { nameOfCall, numberOfCall } from "../abi/call-names.ts";
import { codeOf, numberOfError, stopAtGap } from "../abi/errors.ts";
import { createSignal } from "../abi/signals.ts";
import { packWords } from "../abi/words.ts";
import { giveWay } from "../calls/time-calls.ts";
import { MAX_BUSY_SECONDS, MAX_RESIDENT_GIB } from "../limits.ts";
import { LACKS_PAUSE, REPORT, type Report } from "../sealed/protocol.ts";
import type { LinuxKernel } from "./kernel.ts";
import { NO_CALL, type Thread } from "./process.ts";
import type { SystemCall, Task } from "./task.ts";

const SCHED_YIELD = numberOfCall("sched_yield");
const TIMES = numberOfCall("times");
const WOULD_BLOCK = -numberOfError("EAGAIN");
/**
 * A thread may poll a socket without waiting, as PostgreSQL does at the end of a timeline. During a partition that would take
 * millions of calls, so after this many, each further one takes a millisecond. The same holds for a thread that calls
 * `times` until that coarse clock has moved, as MySQL does for a tenth of a second at each start.
 */
const QUICK_POLLS = 1000;
/**
 * A loop without the instruction PAUSE may wait for another thread, or be endless by mistake. It counts as endless when it
 * has given way this often without a system call. Each time takes about a millisecond.
 */
const MAX_BARE_SPINS = MAX_BUSY_SECONDS * 1000;

/** Serves what a thread has trapped for: a system call, a fault, or a limit of the shim. */
export class Dispatcher {
  private readonly kernel: LinuxKernel;
  private readonly calls: ReadonlyMap<number, SystemCall>;

  constructor(kernel: LinuxKernel, calls: ReadonlyMap<number, SystemCall>) {
    this.kernel = kernel;
    this.calls = calls;
  }

  /** Gives the thread its result, or a task if it may have to wait. @throws ProgramStopped */
  begin(thread: Thread, report: Report): void {
    if (report.kind === REPORT.CALL) this.beginCall(thread, report);
    else this.takeTrap(thread, report);
  }

  /** Continues a task until it waits or ends. @throws ProgramStopped */
  advance(thread: Thread, task: Task<number | void>): void {
    try {
      const step = task.next();
      if (step.done === true) this.finish(thread, step.value ?? 0);
      else thread.wait = step.value;
    } catch (error) {
      this.failCall(thread, error);
    }
  }

  private beginCall(thread: Thread, { subject, args }: Report): void {
    thread.call = subject;
    thread.args = args;
    this.kernel.log?.begin(thread, args);
    this.kernel.missingPrograms.noteCall(thread);
    if (subject !== SCHED_YIELD) thread.yields = 0;
    thread.bareSpins = 0;
    const call = this.calls.get(subject) ?? stopAtGap(`made the system call ${nameOfCall(subject)}`);
    const isPolling = thread.emptyPolls >= QUICK_POLLS;
    try {
      const result = isPolling ? this.delayCall(call, args) : call(...args);
      if (typeof result === "object") thread.task = result;
      else this.finish(thread, result ?? 0);
    } catch (error) {
      this.failCall(thread, error);
    }
  }

  private *delayCall(call: SystemCall, args: Report["args"]): Task<number | void> {
    yield* this.kernel.pause(MILLISECOND);
    const result = call(...args);
    return typeof result === "object" ? yield* result : result;
  }

  private failCall(thread: Thread, error: unknown): void {
    const code = codeOf(error);
    if (code === undefined) throw error;
    this.kernel.refusals.noteFailure(error);
    this.finish(thread, -numberOfError(code));
  }

  private takeTrap(thread: Thread, { kind, subject, args: [cause = 0, address = 0] }: Report): void {
    const { kernel } = this;
    if (kind === REPORT.FAULT) return kernel.signals.force(thread, createSignal(subject, cause, packWords(address)));
    if (kind === REPORT.SPIN && subject === LACKS_PAUSE) thread.bareSpins++;
    if (kind === REPORT.SPIN && thread.bareSpins <= MAX_BARE_SPINS) {
      thread.call = NO_CALL;
      thread.task = giveWay(kernel);
      return;
    }
    const seconds = kind === REPORT.BUSY ? kernel.maxBusySeconds : MAX_BUSY_SECONDS;
    throw new ProgramStopped(
      kind === REPORT.FULL
        ? `uses more than ${MAX_RESIDENT_GIB} GiB of memory; look for a leak, or shrink its caches`
        : `computed for ${seconds} s without a system call; look for an endless loop or a spin lock`,
    );
  }

  private finish(thread: Thread, result: number): void {
    thread.task = thread.wait = undefined;
    thread.result = thread.call === NO_CALL ? undefined : result;
    if (thread.call !== NO_CALL) {
      thread.emptyPolls = result === WOULD_BLOCK || thread.call === TIMES ? thread.emptyPolls + 1 : 0;
      this.kernel.failedCalls.noteResult(thread, result);
      this.kernel.missingPrograms.noteResult(thread, result);
    }
    this.kernel.log?.end(thread);
  }
}
