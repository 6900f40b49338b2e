/** A system call that may wait is a generator, which yields what it waits for. Other threads run in the meantime. */

import { codeOf, type Errno } from "../abi/errors.ts";

/** Returns a time of the monotonic clock. It is a function because a deadline on the wall clock moves with that clock. */
export type Deadline = () => number;

export const NEVER: Deadline = () => Infinity;

export interface Wait {
  /** Called while other threads are current. */
  readonly isOver: () => boolean;
  readonly deadline: Deadline;
  /** As in Linux, neither a signal nor the end of the process interrupts a wait for the disk. */
  readonly isInterruptible: boolean;
  /** Whether the call fails with EINTR if its process is stopped and continued. Default false. */
  readonly failsAfterStop?: boolean;
}

/**
 * What a signal does to a call that waits; signal(7) has the lists. A handler makes the call fail with "EINTR", and with
 * "ERESTART" only if it lacks SA_RESTART. A call that "fails-after-stop" also gets EINTR from SIGSTOP and SIGCONT.
 */
export type Interruption = "EINTR" | "ERESTART" | "fails-after-stop";

export type Task<Value = void> = Generator<Wait, Value, void>;

/** Returning nothing means success. */
export type SystemCall = (...args: number[]) => number | void | Task<number | void>;

/** System calls by their names. */
export type SystemCalls = Readonly<Record<string, SystemCall>>;

export function* waitUninterruptibly(isOver: () => boolean): Task {
  while (!isOver()) yield { isOver, deadline: NEVER, isInterruptible: false };
}

/** Returns undefined if the task fails with the given error. */
export function* tolerate<Value>(code: Errno, task: Task<Value>): Task<Value | undefined> {
  try {
    return yield* task;
  } catch (error) {
    if (codeOf(error) === code) return undefined;
    throw error;
  }
}
