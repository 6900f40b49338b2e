import { msg, type Translatable } from "../../host/text/translatable.ts";
import type { Checks } from "./checks.ts";
import type { SavePromise } from "./options.ts";
import { describeError, describeValue, sameOutcome, type ProgramOutcome } from "./outcome.ts";
import type { CrashPoint, Save } from "./recording.ts";

/** What is wrong with what a library found. */
export interface LibraryProblem {
  /**
   * "damaged": the library cannot be opened, or found a value that was not saved by then. "lost": it found an earlier
   * value. "hangs": after a fault, it neither went on nor failed.
   */
  readonly kind: "damaged" | "lost" | "hangs";
  readonly text: Translatable;
}

/**
 * Decides whether the value that a library found after a crash is allowed. Saves are numbered from 1, and 0 is the untouched folder.
 * Example: with the promise "durable", if save 2 is acknowledged and save 3 is under way, the values of 2 and 3 pass, and that of 1 fails.
 */
export class Judge {
  /** What `check` found on the untouched folder, followed by all saved values. */
  readonly values: readonly ProgramOutcome[];
  private readonly promise: SavePromise;
  private readonly saves: readonly Save[];
  private readonly checks: Checks;

  constructor(promise: SavePromise, untouched: ProgramOutcome, saves: readonly Save[], checks: Checks) {
    this.promise = promise;
    this.saves = saves;
    this.checks = checks;
    this.values = [untouched, ...saves.map(({ value }) => ({ value }))];
  }

  /** Returns the first save from `from` on that has this value; undefined if there is none. */
  find(outcome: ProgramOutcome, from = 0): number | undefined {
    for (let at = from; at < this.values.length; at++)
      if (sameOutcome(this.values[at] as ProgramOutcome, outcome)) return at;
    return undefined;
  }

  /**
   * Returns the last save that can have begun when the disk had seen this many changes.
   *
   * A workload reports only the end of a save. So these saves count as in progress: the next save to end, saves that
   * end at the same moment, and saves whose value is in the files by then. Values of later saves must not be accepted,
   * because a store that a crash has wiped looks just like a store that the workload clears later.
   */
  async lastBegun(changes: number): Promise<number> {
    const next = this.saves.find((save) => save.changes >= changes);
    if (next === undefined) return this.saves.length;
    const last = this.saves.findLastIndex((save) => save.changes === next.changes) + 1;
    if (next.point === undefined) return last;
    const shown = await this.checks.peek(next.point.volume);
    const ahead = this.find(shown, last);
    // If an earlier save had the same value, finding that value does not prove that the later save has begun, unless
    // file system calls were in flight.
    return ahead !== undefined && (next.busy || this.find(shown) === ahead) ? ahead : last;
  }

  /**
   * @param min the earliest save that may be found
   * @param failed the values of saves that had begun and were never acknowledged
   */
  async judge(
    outcome: ProgramOutcome,
    point: CrashPoint,
    min: number,
    failed: readonly ProgramOutcome[] = [],
  ): Promise<LibraryProblem | undefined> {
    const found = this.find(outcome, min);
    if (found !== undefined && (found <= point.acknowledged || found <= (await this.lastBegun(point.changes)))) {
      return undefined;
    }
    if (failed.some((value) => sameOutcome(value, outcome))) return undefined;
    const [wanted, left] = [describeOutcome(this.values[min] as ProgramOutcome), describeOutcome(outcome)];
    if ((this.find(outcome) ?? min) < min) {
      const text =
        this.promise === "durable"
          ? msg`${wanted} had been saved, but the library found ${left}`
          : msg`${wanted} had been safe before, but the library found ${left}`;
      return { kind: "lost", text };
    }
    if ("error" in outcome) return { kind: "damaged", text: msg`the library failed: ${describeError(outcome.error)}` };
    if (found !== undefined)
      return { kind: "damaged", text: msg`the library found ${left}, which had not been saved yet` };
    return { kind: "damaged", text: msg`the library found ${left}, which was never saved` };
  }
}

export function describeOutcome(outcome: ProgramOutcome): string | Translatable {
  return "value" in outcome ? describeValue(outcome.value) : msg`the error "${describeError(outcome.error)}"`;
}
