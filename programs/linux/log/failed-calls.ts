import type { FailedCall } from "../../program.ts";
import { FIRST_HOOK, nameOfCall, numberOfCall } from "../abi/call-names.ts";
import { nameOfError } from "../abi/errors.ts";
import type { Thread } from "../kernel/process.ts";
import { formatFailedCall } from "./call-log.ts";

/** Healthy programs get these errors all the time, or fall back to another call after them. */
const DEFAULT_ERRORS = ["EAGAIN", "EINPROGRESS", "EINTR", "ENOSYS", "ENOTTY", "ERESTART", "ESPIPE"];
/** With these calls, EAGAIN means that somebody else has a lock. */
const LOCKING = ["flock", "fcntl"];
/** A thread that succeeds in one of these has gone on with its work. It may still write and close before it gives up. */
const WORK: ReadonlySet<number> = new Set(
  "read readv pread64 preadv recvfrom recvmsg recvmmsg accept accept4 listen fsync fdatasync"
    .split(" ")
    .map(numberOfCall),
);
const KEPT = 8;
const MAX_DISTINCT = 500;

interface Failure {
  readonly call: FailedCall;
  readonly thread: Thread;
  /** The threads that have worked since. */
  readonly workers: WeakSet<Thread>;
}

/**
 * Remembers the latest failed system calls of a machine, for a program that gives up without a word. Most failures are
 * probes, such as the search for a module, so one is forgotten once the program has gone on with its work.
 */
export class FailedCalls {
  /** The first different failures of all, by their texts. */
  readonly distinct = new Map<string | undefined, FailedCall>();
  private readonly hasArguments: boolean;
  private failures: Failure[] = [];

  /** @param hasArguments whether to describe the arguments, which takes reads of the program's memory */
  constructor(hasArguments: boolean) {
    this.hasArguments = hasArguments;
  }

  /** Call this when a thread has the result of its call. */
  noteResult(thread: Thread, result: number): void {
    if (result < 0) this.noteFailure(thread, nameOfError(-result));
    else if (this.failures.length > 0 && WORK.has(thread.call)) {
      this.failures = this.failures.filter((failure) => failure.thread !== thread);
      for (const { workers } of this.failures) workers.add(thread);
    }
  }

  /**
   * Returns the failures in their order.
   *
   * @param current the thread that ran last. Another thread may have passed its error on to this one
   */
  list(current: Thread): FailedCall[] {
    return this.failures.flatMap(({ call, workers }) => (workers.has(current) ? [] : call));
  }

  private noteFailure(thread: Thread, code: string): void {
    const name = nameOfCall(thread.call);
    const isUsual = DEFAULT_ERRORS.includes(code) && !(code === "EAGAIN" && LOCKING.includes(name));
    if (isUsual || name === "futex" || thread.call >= FIRST_HOOK || thread.process.addressSpace.loader.isStarting)
      return;
    const call = { name, code, text: this.hasArguments ? formatFailedCall(thread) : undefined };
    if (this.distinct.size < MAX_DISTINCT) this.distinct.set(call.text, call);
    this.failures = [...this.failures.slice(1 - KEPT), { call, thread, workers: new WeakSet() }];
  }
}
