import { codeOf, numberOfError, stopAtGap } from "../abi/errors.ts";
import { READABLE } from "../abi/flags.ts";
import {
  CRASHING,
  FIRST_REALTIME,
  HANDLER,
  IGNORED_BY_DEFAULT,
  isIn,
  nameOfSignal,
  SA,
  setOf,
  SIGNAL,
  STOPPING,
  UNBLOCKABLE,
  type SentSignal,
  type SignalAction,
} from "../abi/signals.ts";
import { has } from "../abi/words.ts";
import type { Description } from "../descriptors/description.ts";
import { unwind } from "../stack/unwind.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { Process, Thread } from "./process.ts";
import { pushSignalFrame } from "./signal-frame.ts";

const INTERRUPTED = -numberOfError("EINTR");
const RESTARTABLE = -numberOfError("ERESTART");
const SYSCALL_BYTES = 2;

/** Sends signals, and delivers them when a thread returns from a system call. signal(7) has the rules. */
export class Signals {
  /** The descriptions of signalfd. */
  readonly readers = new Set<Description>();
  private readonly kernel: LinuxKernel;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** @param thread the only thread that may take the signal */
  send(process: Process, sent: SentSignal, thread?: Thread): void {
    const { signal } = sent;
    if (process.status !== undefined) return;
    this.kernel.service.noteSignal(process, sent);
    if (signal === SIGNAL.SIGKILL) return this.kernel.processes.end(process, signal);
    const { mask = 0n } = thread ?? process.threads[0] ?? {};
    const { pending } = thread ?? process;
    if (isIgnored(process, signal) && !isIn(mask, signal)) return;
    if (signal < FIRST_REALTIME && pending.some((each) => each.signal === signal)) return;
    pending.push(sent);
    for (const reader of this.readers) reader.wake(READABLE);
  }

  /** Sends the signal of a fault, which can be neither blocked nor ignored. */
  force(thread: Thread, sent: SentSignal): void {
    const { signal } = sent;
    const { process } = thread;
    if (isIn(thread.mask, signal) || isIgnored(process, signal)) process.actions.delete(signal);
    thread.mask &= ~setOf(signal);
    thread.pending.unshift(sent);
  }

  setAction(process: Process, signal: number, action: SignalAction): void {
    process.actions.set(signal, action);
    if (!isIgnored(process, signal)) return;
    for (const { pending } of [process, ...process.threads]) while (takeFrom(pending, setOf(signal)) !== undefined);
  }

  /** A new program has no handlers, but goes on ignoring what its process has ignored. */
  resetHandlers(process: Process): void {
    for (const [signal, { handler }] of process.actions) {
      if (handler === HANDLER.IGNORE) process.actions.set(signal, { handler, flags: 0, restorer: 0, mask: 0n });
      else process.actions.delete(signal);
    }
  }

  /** Whether a signal interrupts the thread. That of a process goes to its first thread that does not block it. */
  isDue(thread: Thread): boolean {
    const { process } = thread;
    if (thread.pending.length === 0 && process.pending.length === 0) return false;
    const accepts = ({ mask, isEnding }: Thread, signal: number): boolean => !isEnding && !isIn(mask, signal);
    return (
      thread.pending.some(({ signal }) => accepts(thread, signal)) ||
      process.pending.some(({ signal }) => process.threads.find((each) => accepts(each, signal)) === thread)
    );
  }

  pendingFor({ pending, process }: Thread): bigint {
    return setOf(...[...pending, ...process.pending].map(({ signal }) => signal));
  }

  take(thread: Thread, wanted: bigint): SentSignal | undefined {
    return takeFrom(thread.pending, wanted) ?? takeFrom(thread.process.pending, wanted);
  }

  /** Sets the mask with which the current call waits. */
  maskDuringCall(mask: bigint): void {
    const { thread } = this.kernel;
    thread.savedMask = thread.mask;
    thread.mask = mask & ~UNBLOCKABLE;
  }

  /** Call this before a thread runs. It makes the thread run its handlers first, or ends its process. */
  deliver(thread: Thread): void {
    if (!isInterrupted(thread)) restoreMask(thread);
    while (!thread.isEnding && this.isDue(thread)) this.act(thread, this.take(thread, ~thread.mask) as SentSignal);
    restoreMask(thread);
    if (isInterrupted(thread) && !thread.wasStoppedInCall) repeatCall(thread);
    thread.wasStoppedInCall = false;
  }

  private act(thread: Thread, sent: SentSignal): void {
    const { process } = thread;
    const { signal } = sent;
    const action = process.actionOf(signal);
    if (isIgnored(process, signal)) return;
    this.kernel.log?.noteSignal(thread, signal);
    // A handler often prints a report and then raises the signal again, from a place that says nothing.
    if (isIn(CRASHING, signal)) process.crashStack ??= unwind(thread);
    if (action.handler !== HANDLER.DEFAULT) this.callHandler(thread, sent, action);
    else if (isIn(STOPPING, signal)) stopAtGap(`stopped a process with ${nameOfSignal(signal)}`);
    else this.kernel.processes.end(process, signal);
  }

  private callHandler(thread: Thread, sent: SentSignal, action: SignalAction): void {
    if (thread.result === RESTARTABLE && has(action.flags, SA.RESTART)) repeatCall(thread);
    else if (thread.result === RESTARTABLE) thread.result = INTERRUPTED;
    try {
      pushSignalFrame(thread, sent, action);
    } catch (error) {
      if (codeOf(error) !== "EFAULT") throw error;
      return this.kernel.processes.end(thread.process, SIGNAL.SIGSEGV);
    }
    thread.savedMask = undefined;
    thread.mask |= (action.mask | (has(action.flags, SA.NODEFER) ? 0n : setOf(sent.signal))) & ~UNBLOCKABLE;
    if (has(action.flags, SA.RESETHAND)) thread.process.actions.delete(sent.signal);
  }
}

function isIgnored(process: Process, signal: number): boolean {
  const { handler } = process.actionOf(signal);
  return handler === HANDLER.IGNORE || (handler === HANDLER.DEFAULT && isIn(IGNORED_BY_DEFAULT, signal));
}

/** Takes the signal with the lowest number. */
function takeFrom(pending: SentSignal[], wanted: bigint): SentSignal | undefined {
  const [first] = pending.filter(({ signal }) => isIn(wanted, signal)).sort((a, b) => a.signal - b.signal);
  if (first !== undefined) pending.splice(pending.indexOf(first), 1);
  return first;
}

function isInterrupted({ result }: Thread): boolean {
  return result === INTERRUPTED || result === RESTARTABLE;
}

function restoreMask(thread: Thread): void {
  thread.mask = thread.savedMask ?? thread.mask;
  thread.savedMask = undefined;
}

function repeatCall(thread: Thread): void {
  thread.writeRegisters(thread.readRegisters().set({ rax: thread.call, rip: thread.ip - SYSCALL_BYTES }));
}
