import recorded from "./recorded-trials.json" with { type: "json" };
import type { KnownTrials, TrialResults } from "../../experiments/trial-results.ts";

/** What the trials for the story of one cell of the table have found. */
export interface CellTrials {
  /** The address of the cell, such as "D4". */
  readonly cell: string;
  /** The key of the results in {@link KnownTrials}. */
  readonly key: string;
  readonly results: TrialResults;
}

/** Returns the results for the cells of the table, as `npm run renew` has saved them. */
export function readRecordedTrials(): KnownTrials {
  return new Map((recorded as readonly CellTrials[]).map(({ key, results }) => [key, { ...results }]));
}
