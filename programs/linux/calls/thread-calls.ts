/** The calls with which threads wait for each other, and keep their own state. */

import { fail, refuse, stopAtGap } from "../abi/errors.ts";
import { has, int } from "../abi/words.ts";
import { CLOCK } from "../kernel/clocks.ts";
import { ALL_BITS } from "../kernel/futexes.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";
import { readDeadline } from "./time-calls.ts";

const FUTEX = {
  WAIT: 0,
  WAKE: 1,
  REQUEUE: 3,
  CMP_REQUEUE: 4,
  WAIT_BITSET: 9,
  WAKE_BITSET: 10,
  COMMAND: 127,
  REALTIME: 256,
} as const;
/** The operations from FUTEX_LOCK_PI to FUTEX_LOCK_PI2. */
const INHERITING_PRIORITY = [6, 7, 8, 11, 12, 13];
const ARCH = { SET_GS: 0x1001, SET_FS: 0x1002, GET_FS: 0x1003 } as const;

export function createThreadCalls(kernel: LinuxKernel): SystemCalls {
  return {
    gettid: () => kernel.thread.id,
    set_tid_address(at) {
      kernel.thread.clearedOnExit = at;
      return kernel.thread.id;
    },
    set_robust_list(at) {
      kernel.thread.robustList = at;
    },
    get_robust_list(id, at, sizeAt) {
      const thread = int(id) === 0 ? kernel.thread : kernel.processes.threads.find((each) => each.id === int(id));
      kernel.memory.writeWords(at, (thread ?? fail("ESRCH")).robustList);
      kernel.memory.writeWords(sizeAt, 24);
    },
    arch_prctl(code, address) {
      const { thread, memory } = kernel;
      if (int(code) === ARCH.SET_FS) thread.writeRegisters(thread.readRegisters().set({ threadPointer: address }));
      else if (int(code) === ARCH.GET_FS) memory.writeWords(address, thread.readRegisters().get("threadPointer"));
      else if (int(code) === ARCH.SET_GS) stopAtGap("set the register GS");
      else fail("EINVAL");
    },
    futex: (at, operation, value, fourth, otherAt, sixth) =>
      futex(kernel, at, operation, int(value), fourth, otherAt, int(sixth)),
  };
}

/** @param fourth a timeout, or the number of threads to move @param sixth a set of bits, or the value to expect */
function futex(
  kernel: LinuxKernel,
  at: number,
  operation: number,
  value: number,
  fourth: number,
  otherAt: number,
  sixth: number,
): number | Task {
  const { futexes, process } = kernel;
  const command = operation & FUTEX.COMMAND;
  // glibc and musl probe for this feature, and expect this error from a Linux that lacks it.
  if (INHERITING_PRIORITY.includes(command)) refuse("ENOSYS", "a mutex with priority inheritance");
  if (at % 4 !== 0) fail("EINVAL");
  switch (command) {
    case FUTEX.WAIT:
      return futexes.wait(at, value, ALL_BITS, readDeadline(kernel, fourth));
    case FUTEX.WAIT_BITSET:
      return futexes.wait(
        at,
        value,
        sixth || fail("EINVAL"),
        readDeadline(kernel, fourth, has(operation, FUTEX.REALTIME) ? CLOCK.REALTIME : CLOCK.MONOTONIC),
      );
    case FUTEX.WAKE:
    case FUTEX.WAKE_BITSET:
      return futexes.wake(process, at, Math.max(1, value), command === FUTEX.WAKE ? ALL_BITS : sixth);
    case FUTEX.REQUEUE:
    case FUTEX.CMP_REQUEUE:
      if (command === FUTEX.CMP_REQUEUE && kernel.memory.readInt(at) !== sixth) fail("EAGAIN");
      return futexes.wake(process, at, value) + futexes.requeue(process, at, otherAt, int(fourth));
    default:
      return stopAtGap(`called futex with operation ${command}`);
  }
}
