/** Loads the saved results of reruns for the table of designs and hazards, so that its stories appear without running plans again. */
import recorded from "./recorded-reruns.json" with { type: "json" };
import type { KnownReruns, RerunResults } from "../../experiments/rerun-results.ts";

/** What the reruns for the story of one cell of the table have found. */
export interface CellReruns {
  /** The address of the cell, such as "D4". */
  readonly cell: string;
  /** The key of the results in {@link KnownReruns}. */
  readonly key: string;
  readonly results: RerunResults;
}

/** Returns the results for the cells of the table, as `npm run renew` has saved them. */
export function readRecordedReruns(): KnownReruns {
  return new Map((recorded as readonly CellReruns[]).map(({ key, results }) => [key, { ...results }]));
}
