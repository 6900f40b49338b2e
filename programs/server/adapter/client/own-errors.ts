import type { ProgramCall } from "./program-call.ts";

/**
 * Tells whether a client program fails in every change by a mistake of its own. Such a run would otherwise report that the
 * servers never take a change again.
 */
export class OwnErrors {
  /** The first change of a client that failed by itself while the servers worked. */
  private first: ProgramCall | undefined;
  /** Whether a change has succeeded, or has failed for another reason before any fault. */
  private isRuledOut = false;
  private hasLatestReadSucceeded = false;

  noteRead(hasSucceeded: boolean): void {
    this.hasLatestReadSucceeded = hasSucceeded;
  }

  /** Call this for each change of a client after the adapter check. */
  noteChange(call: ProgramCall, hasSucceeded: boolean, wasFaultInjected: boolean): void {
    if (!call.wasAsked) return;
    this.isRuledOut ||= hasSucceeded || (!call.isOwnError && !wasFaultInjected);
    // After a fault, a library may fail without trying its server, or pass on an error in a protocol that we cannot read.
    const isServed = !wasFaultInjected || (this.hasLatestReadSucceeded && call.server === undefined);
    if (call.isOwnError && isServed) this.first ??= call;
  }

  /**
   * Call this for each change after the healing.
   *
   * @returns the words that follow the name of the program, if the run must end without a verdict
   */
  judgeFinalChange(call: ProgramCall, hasSucceeded: boolean): string | undefined {
    this.isRuledOut ||= hasSucceeded;
    if (this.isRuledOut || this.first === undefined || !call.isOwnError) return undefined;
    const remedy = 'repair the program, or let it print "failed" if a server has reported this error';
    return `failed in every change after the adapter check: ${this.first.describe()}; ${remedy}`;
  }
}
