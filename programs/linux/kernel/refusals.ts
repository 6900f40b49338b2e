import { CallError, DISK_ERRORS } from "../../process/calls.ts";
import { ProgramStopped } from "../../program.ts";
import { describeGap, RefusedFeature } from "../abi/errors.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { Thread } from "./process.ts";

/**
 * Remembers a refused feature until the program has shown that it can do without it. A crash before that may be our gap and
 * not its bug. The thread that ends the program need not be the refused one, which may have passed its error on.
 * runs/judge/errors/refused-features.ts deals with a program that lives on for longer.
 */
export class Refusals {
  private readonly kernel: LinuxKernel;
  /** The latest refusal of each thread, with the other threads that have worked since. */
  private readonly recent = new Map<Thread, { readonly refusal: RefusedFeature; readonly workers: WeakSet<Thread> }>();

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** Takes the error of a failed call. If any thread ends the program after an error of the disk, that error is the cause. */
  noteFailure(error: unknown): void {
    if (error instanceof RefusedFeature) {
      if (this.kernel.loader.program.language?.probes?.includes(error.feature) === true) return;
      this.recent.set(this.kernel.thread, { refusal: error, workers: new WeakSet() });
      this.kernel.guest.orders.push({ kind: "refused", feature: error.feature });
    } else if (error instanceof CallError && DISK_ERRORS.includes(error.code)) this.recent.clear();
  }

  /**
   * Call this when the current thread polls, accepts, reads a file or a connection, or syncs. Writing does not count,
   * because a program writes its log before it gives up.
   */
  noteWork(): void {
    const { thread } = this.kernel;
    this.recent.delete(thread);
    for (const { workers } of this.recent.values()) workers.add(thread);
  }

  /** Call this when the current thread crashes, or ends the program. @throws ProgramStopped */
  stopIfRecent(): void {
    const { thread } = this.kernel;
    const found = this.recent.get(thread) ?? [...this.recent.values()].findLast(({ workers }) => !workers.has(thread));
    if (found === undefined) return;
    const refusal = describeGap(found.refusal.feature, found.refusal.remedy);
    throw new ProgramStopped(`failed after it had asked for ${refusal}`, undefined, refusal);
  }
}
