/** The calls that send, block, handle and await signals. */

import { fail } from "../abi/errors.ts";
import { O } from "../abi/flags.ts";
import {
  CAUSE,
  createSignalFrom,
  isIn,
  LAST_SIGNAL,
  SIGNAL_INFO_BYTES,
  UNBLOCKABLE,
  type SentSignal,
} from "../abi/signals.ts";
import { getWord, has, int, packInts, packWords } from "../abi/words.ts";
import { SignalReader } from "../descriptors/counters.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { NO_CALL } from "../kernel/process.ts";
import { popSignalFrame, STACK_STATE, stateOfSignalStack } from "../kernel/signal-frame.ts";
import type { SystemCalls } from "../kernel/task.ts";
import { isMeant } from "./process-calls.ts";
import { readDeadline } from "./time-calls.ts";

const HOW = { BLOCK: 0, UNBLOCK: 1, SET: 2 } as const;
const SMALLEST_STACK = 2048;

export function createSignalCalls(kernel: LinuxKernel): SystemCalls {
  return { ...createHandlerCalls(kernel), ...createSendingCalls(kernel), ...createWaitingCalls(kernel) };
}

export function readSignalSet({ memory }: LinuxKernel, at: number): bigint {
  return memory.read(at, 8).readBigUInt64LE() & ~UNBLOCKABLE;
}

function createHandlerCalls(kernel: LinuxKernel): SystemCalls {
  return {
    rt_sigaction(given, at, oldAt) {
      const { process, memory, signals } = kernel;
      const signal = checkSignal(given) || fail("EINVAL");
      const { handler, flags, restorer, mask } = process.actionOf(signal);
      if (at !== 0) {
        if (isIn(UNBLOCKABLE, signal)) fail("EINVAL");
        const bytes = memory.read(at, 32);
        const fields = { handler: getWord(bytes, 0), flags: bytes.readUInt32LE(8), restorer: getWord(bytes, 16) };
        signals.setAction(process, signal, { ...fields, mask: bytes.readBigUInt64LE(24) });
      }
      memory.writeIfWanted(oldAt, packWords(handler, flags, restorer, mask));
    },
    rt_sigprocmask(how, at, oldAt) {
      const { thread, memory } = kernel;
      const { mask } = thread;
      if (at !== 0) {
        const set = readSignalSet(kernel, at);
        const masks: Readonly<Record<number, bigint>> = {
          [HOW.BLOCK]: mask | set,
          [HOW.UNBLOCK]: mask & ~set,
          [HOW.SET]: set,
        };
        thread.mask = masks[int(how)] ?? fail("EINVAL");
      }
      memory.writeIfWanted(oldAt, packWords(mask));
    },
    rt_sigpending: (at) =>
      void kernel.memory.write(at, packWords(kernel.signals.pendingFor(kernel.thread) & kernel.thread.mask)),
    rt_sigreturn() {
      const { thread } = kernel;
      popSignalFrame(thread);
      thread.call = NO_CALL;
      thread.process.crashStack = undefined;
    },
    sigaltstack(at, oldAt) {
      const { thread, memory } = kernel;
      const old = thread.signalStack;
      const state = stateOfSignalStack(thread, thread.readRegisters().get("rsp"));
      if (at !== 0) {
        const [start = 0, flags = 0, size = 0] = memory.readWords(at, 3);
        const isDisabled = has(flags, STACK_STATE.DISABLED);
        if (state === STACK_STATE.IN_USE) fail("EPERM");
        if (!isDisabled && size < SMALLEST_STACK) fail("ENOMEM");
        thread.signalStack = isDisabled ? { start: 0, size: 0 } : { start, size };
      }
      memory.writeIfWanted(oldAt, packWords(old.start, state, old.size));
    },
  };
}

function createSendingCalls(kernel: LinuxKernel): SystemCalls {
  const { processes, signals } = kernel;
  const create = (signal: number, cause: number): SentSignal =>
    createSignalFrom(kernel.process.id, checkSignal(signal), cause);
  const readQueued = (signal: number, at: number): SentSignal => ({
    signal: checkSignal(signal),
    info: Buffer.concat([packInts(signal), kernel.memory.read(at + 4, SIGNAL_INFO_BYTES - 4)]),
    sender: kernel.process.id,
  });
  const sendToProcesses = (pid: number, sent: SentSignal): void => {
    const { process } = kernel;
    const targets = processes.all.filter((each) => isMeant(pid, process, each) && (pid !== -1 || each !== process));
    // The process 1 exists, but belongs to root.
    if (targets.length === 0) fail(pid === 1 ? "EPERM" : "ESRCH");
    if (sent.signal !== 0) for (const target of targets) signals.send(target, sent);
  };
  const sendToThread = (id: number, sent: SentSignal): void => {
    const thread = processes.threads.find((each) => each.id === int(id) && !each.isEnding) ?? fail("ESRCH");
    if (sent.signal !== 0) signals.send(thread.process, sent, thread);
  };
  return {
    kill: (pid, signal) => sendToProcesses(int(pid), create(signal, CAUSE.USER)),
    tkill: (id, signal) => sendToThread(id, create(signal, CAUSE.TKILL)),
    tgkill: (_pid, id, signal) => sendToThread(id, create(signal, CAUSE.TKILL)),
    rt_sigqueueinfo: (pid, signal, at) => sendToProcesses(int(pid), readQueued(signal, at)),
    rt_tgsigqueueinfo: (_pid, id, signal, at) => sendToThread(id, readQueued(signal, at)),
  };
}

function createWaitingCalls(kernel: LinuxKernel): SystemCalls {
  const { signals } = kernel;
  const signalfd4 = (fd: number, at: number, _size: number, flags: number): number => {
    const mask = readSignalSet(kernel, at);
    const reader = int(fd) === -1 ? new SignalReader(kernel, flags) : kernel.find(fd);
    if (!(reader instanceof SignalReader)) return fail("EINVAL");
    reader.mask = mask;
    return int(fd) === -1 ? kernel.process.descriptors.add(reader, flags & O.CLOEXEC) : int(fd);
  };
  return {
    signalfd4,
    signalfd: (fd, at, size) => signalfd4(fd, at, size, 0),
    *pause() {
      yield* kernel.sleep(() => false);
    },
    *rt_sigsuspend(at) {
      signals.maskDuringCall(readSignalSet(kernel, at));
      yield* kernel.sleep(() => false);
    },
    *rt_sigtimedwait(at, infoAt, timeoutAt) {
      const { thread } = kernel;
      const wanted = readSignalSet(kernel, at);
      const isPending = (): boolean => (signals.pendingFor(thread) & wanted) !== 0n;
      yield* kernel.sleep(isPending, readDeadline(kernel, timeoutAt), "fails-after-stop");
      const { signal, info } = signals.take(thread, wanted) ?? fail("EAGAIN");
      kernel.memory.writeIfWanted(infoAt, info);
      return signal;
    },
  };
}

/** Signal 0 only asks whether its target exists. */
function checkSignal(given: number): number {
  const signal = int(given);
  return signal < 0 || signal > LAST_SIGNAL ? fail("EINVAL") : signal;
}
