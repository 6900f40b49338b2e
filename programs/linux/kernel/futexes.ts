import { codeOf, fail } from "../abi/errors.ts";
import { int } from "../abi/words.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { Process, Thread } from "./process.ts";
import { NEVER, type Deadline, type Task } from "./task.ts";

export const ALL_BITS = -1;

/** The bits of a robust mutex, and the length at which Linux stops following their list. */
const ROBUST = { WAITERS: 1 << 31, OWNER_DIED: 1 << 30, OWNER: (1 << 30) - 1, longestList: 2048 } as const;

interface Waiter {
  key: string;
  readonly bits: number;
}

/** The threads that wait in futex(2), oldest first. */
export class Futexes {
  private readonly kernel: LinuxKernel;
  private readonly waiters = new Set<Waiter>();

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  *wait(at: number, expected: number, bits: number, deadline: Deadline): Task {
    const { kernel, waiters } = this;
    if (kernel.memory.readInt(at) !== int(expected)) fail("EAGAIN");
    const waiter = { key: this.keyOf(kernel.process, at), bits };
    waiters.add(waiter);
    try {
      const interruption = deadline === NEVER ? "ERESTART" : "EINTR";
      if (!(yield* kernel.sleep(() => !waiters.has(waiter), deadline, interruption))) fail("ETIMEDOUT");
    } finally {
      waiters.delete(waiter);
    }
  }

  /** Returns the number of threads that it has woken. */
  wake(process: Process, at: number, most: number, bits: number = ALL_BITS): number {
    const woken = this.find(process, at, most, bits);
    for (const waiter of woken) this.waiters.delete(waiter);
    return woken.length;
  }

  /** Returns the number of threads that now wait at the other address. */
  requeue(process: Process, from: number, to: number, most: number): number {
    const moved = this.find(process, from, most, ALL_BITS);
    for (const waiter of moved) waiter.key = this.keyOf(process, to);
    return moved.length;
  }

  /** Marks the robust mutexes that a thread still holds, and wakes the thread that joins it. */
  releaseAtExit(thread: Thread): void {
    const { process, clearedOnExit, robustList } = thread;
    try {
      if (robustList !== 0) this.releaseRobust(thread);
      if (clearedOnExit === 0) return;
      process.sealed.memory.writeInts(clearedOnExit, 0);
      this.wake(process, clearedOnExit, 1);
    } catch (error) {
      // A detached thread of musl has unmapped its own memory by now.
      if (codeOf(error) !== "EFAULT") throw error;
    }
  }

  private releaseRobust({ id, process, robustList: head }: Thread): void {
    const { memory } = process.sealed;
    const [first = 0, offset = 0, inProgress = 0] = memory.readWords(head, 3);
    const entries = new Set(inProgress === 0 ? [] : [inProgress]);
    for (let entry = first, count = 0; entry !== head && entry !== 0 && count < ROBUST.longestList; count++) {
      entries.add(entry);
      entry = memory.readWord(entry);
    }
    for (const entry of entries) {
      const word = memory.readInt(entry + offset);
      if ((word & ROBUST.OWNER) !== id) continue;
      memory.writeInts(entry + offset, (word & ROBUST.WAITERS) | ROBUST.OWNER_DIED);
      this.wake(process, entry + offset, 1);
    }
  }

  private find(process: Process, at: number, most: number, bits: number): Waiter[] {
    const key = this.keyOf(process, at);
    return [...this.waiters].filter((waiter) => waiter.key === key && (waiter.bits & bits) !== 0).slice(0, most);
  }

  private keyOf(process: Process, at: number): string {
    const shared = process.addressSpace.findSharedOffset(at);
    return shared === undefined ? `${process.id} ${at}` : `shared ${shared}`;
  }
}
