import {
  judgedHarmOf,
  type DataOutcome,
  type DataState,
  type Harm,
  type UntestedReason,
} from "../runs/judge/data-outcome.ts";
import { render, type Language } from "../messages/render.ts";

/** What happened to the data in one run. The same checks apply to every design, whatever it promises. */
export interface DataResult {
  /** "safe", "allowed" (harm that breaks no promise), "broken" (a promise was broken) or "untested". */
  readonly state: DataState;
  /** Why the state is "untested". */
  readonly reason?: UntestedReason;
  /** The harms that were found. Harms that the mode forbids come first, and within each group the worst comes first. */
  readonly harms: readonly HarmResult[];
}

/** A kind of harm that the data suffered, with one example from the run. */
export interface HarmResult {
  /** "lost-writes", "diverged-replicas", "wrong-answers", "failed-reads", "offline" or "stale-reads". */
  readonly harm: Harm;
  /** False if the mode promises to prevent this harm. */
  readonly allowed: boolean;
  /** Set if the harm is allowed only because the run had faults beyond the fault model. */
  readonly beyondModel?: true;
  /** Set for "lost-writes" if everything that was written before the faults is gone. */
  readonly all?: true;
  /** A lower bound on the number of lost writes, offline keys or affected answers, depending on the harm. */
  readonly count: number;
  /** A sentence that describes the example. */
  readonly text: string;
  readonly key: string | null;
  /** The index of the operation that observed the harm, among all operations in order of invocation. */
  readonly read: number | null;
  /** The index of the write that was lost or missed; null if the history does not identify it. */
  readonly write: number | null;
}

/** Converts the data outcome of a run to its form in the public API. */
export function dataResult({ harms, ofWorkload: _ofWorkload, ...state }: DataOutcome, language: Language): DataResult {
  return {
    ...state,
    harms: harms.map(({ count, evidence: { finding, key = null, read = null, write = null }, ...harm }) => {
      return { ...judgedHarmOf(harm), count, text: render(finding.message, language), key, read, write };
    }),
  };
}
