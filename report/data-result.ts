import {
  judgedHarmOf,
  type DataOutcome,
  type DataState,
  type Harm,
  type UntestedReason,
} from "../runs/judge/data-outcome.ts";
import { render, type Language } from "./messages/render.ts";

/** What happened to the data of one run, by the same checks for every design. */
export interface DataResult {
  /** "safe", "allowed" (harm that breaks no promise), "broken" (a promise) or "untested". */
  readonly state: DataState;
  /** Why the state is "untested". */
  readonly reason?: UntestedReason;
  /** Those that the mode does not allow first, then the worst first. */
  readonly harms: readonly HarmResult[];
}

/** A harm to the data, with one instance of it. */
export interface HarmResult {
  /** "lost-writes", "diverged-replicas", "wrong-answers", "failed-reads", "offline" or "stale-reads". */
  readonly harm: Harm;
  /** False if the mode promised to prevent it. */
  readonly allowed: boolean;
  /** With `allowed`: faults beyond the fault model excuse it. */
  readonly beyondModel?: true;
  /** With lost writes: nothing is left of what was written before the faults. */
  readonly all?: true;
  /** A lower bound on the number of lost writes, offline keys or affected answers, depending on the harm. */
  readonly count: number;
  /** The instance, in a sentence. */
  readonly text: string;
  readonly key: string | null;
  /** The operation that shows it, by its index among all operations in order of invocation. */
  readonly read: number | null;
  /** The change that was lost or missed, if the history says which. */
  readonly write: number | null;
}

/** Converts the outcome of a run to the form in which programs get it. */
export function dataResult({ harms, ...state }: DataOutcome, language: Language): DataResult {
  return {
    ...state,
    harms: harms.map(({ count, evidence: { finding, key = null, read = null, write = null }, ...harm }) => {
      return { ...judgedHarmOf(harm), count, text: render(finding.message, language), key, read, write };
    }),
  };
}
