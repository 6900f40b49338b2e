import { msg, type Translatable } from "../../checkers/translatable.ts";
import type { SavePromise } from "./options.ts";
import { describeError, describeValue, sameOutcome, type Outcome } from "./outcome.ts";

/** What is wrong with what a library found. */
export interface Problem {
  /**
   * "damaged": the library cannot be opened, or found a value that was never saved. "lost": it found an earlier value.
   */
  readonly kind: "damaged" | "lost";
  readonly text: Translatable;
}

/** Compares what a library found after a crash with the values that were saved. */
export class Judge {
  private readonly promise: SavePromise;
  /** What `check` found on the untouched folder, followed by all saved values. */
  private readonly values: readonly Outcome[];

  constructor(promise: SavePromise, untouched: Outcome, saved: readonly unknown[]) {
    this.promise = promise;
    this.values = [untouched, ...saved.map((value) => ({ value }))];
  }

  /**
   * Returns the number of the save whose value was found, 0 for the untouched folder, or -1 for a value that was never
   * saved.
   */
  find(outcome: Outcome): number {
    return this.values.findLastIndex((value) => sameOutcome(value, outcome));
  }

  /**
   * @param acknowledged the number of saves that the library had acknowledged
   * @param safe the number of a save that had survived every earlier crash of this kind, so that only a damaged file can lose it
   */
  judge(outcome: Outcome, acknowledged: number, safe: number): Problem | undefined {
    const found = this.find(outcome);
    const min = this.promise === "durable" ? acknowledged : safe;
    if (found >= min) return undefined;
    const wanted = describeOutcome(this.values[min] as Outcome);
    if (found >= 0) {
      const left = describeOutcome(outcome);
      const text =
        this.promise === "durable"
          ? msg`${wanted} had been saved, but the library found ${left}`
          : msg`${wanted} had been safe before, but the library found ${left}`;
      return { kind: "lost", text };
    }
    if ("error" in outcome) return { kind: "damaged", text: msg`the library failed: ${describeError(outcome.error)}` };
    return { kind: "damaged", text: msg`the library found ${describeOutcome(outcome)}, which was never saved` };
  }
}

function describeOutcome(outcome: Outcome): string | Translatable {
  return "value" in outcome ? describeValue(outcome.value) : msg`the error "${describeError(outcome.error)}"`;
}
