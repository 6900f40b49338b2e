import {
  DATA_STATES,
  judgedHarmOf,
  mainHarm,
  mayHideHarm,
  UNTESTED_REASONS,
  worstFirst,
  type DataOutcome,
  type Harm,
  type JudgedHarm,
  type UntestedReason,
} from "../judge/data-outcome.ts";
import { total } from "./tested.ts";

/** What happened to the data of a run, without the evidence. */
export interface CountedData extends Omit<DataOutcome, "harms"> {
  readonly harms: readonly JudgedHarm[];
  /** Set if a saved report knows only the verdicts of the runs, and not their harms. */
  readonly notRecorded?: true;
}

/** Runs that have something in common, and the one of them to open. */
export interface DataRuns {
  readonly runs: number;
  readonly smallestSeed: number;
  /** The fingerprint of the run with the smallest seed. */
  readonly fingerprint: string;
}

/** The runs in one state. Untested runs are counted for each reason. */
export interface StateCount extends DataRuns, Omit<CountedData, "harms"> {}

/** The runs with one harm. A run may have several. */
export interface HarmCount extends DataRuns, JudgedHarm {}

/** What happened to the data in many runs. `runs` and `smallestSeed` cover only runs with this `state` and `harm`. */
export interface DataSummary extends StateCount {
  /** The worst harm that explains `state`; missing if there is none, or if the broken promise is not about data. */
  readonly harm?: Harm;
  /** The worst first. */
  readonly states: readonly StateCount[];
  /** Those that are not allowed first, then the worst first. */
  readonly harms: readonly HarmCount[];
}

/** Removes the evidence from the outcome of a run, which points to operations that are not kept. */
export function countedData({ harms, ...rest }: DataOutcome): CountedData {
  return { ...rest, harms: harms.map(judgedHarmOf) };
}

/** How many runs left the data untested for one reason. */
export interface UntestedRuns {
  readonly reason: UntestedReason;
  readonly runs: number;
}

/** Counts the untested runs of some entries for each reason that occurred. */
export function countUntestedRuns(entries: readonly { readonly data?: DataSummary | undefined }[]): UntestedRuns[] {
  const states = entries.flatMap(({ data }) => data?.states ?? []);
  const untested = states.filter(({ state, notRecorded }) => state === "untested" && !notRecorded);
  return UNTESTED_REASONS.flatMap((reason) => {
    const runs = total(untested, (row) => ((row.reason ?? "undecided") === reason ? row.runs : 0));
    return runs === 0 ? [] : { reason, runs };
  });
}

/** Adds up what happened to the data of many runs. Their order does not matter. */
export class DataTally {
  private readonly states = new Map<string, StateCount>();
  private readonly harms = new Map<string, HarmCount>();

  add(seed: number, fingerprint: string, { harms, ...state }: CountedData): void {
    const run = { runs: 1, smallestSeed: seed, fingerprint };
    this.merge({
      states: [{ ...state, ...run }],
      harms: harms.map((harm) => ({ ...judgedHarmOf(harm), ...run })),
    });
  }

  /** Adds the summary of other runs. */
  merge({ states, harms }: Pick<DataSummary, "states" | "harms">): void {
    for (const row of states) include(this.states, `${row.state} ${row.reason}`, row);
    for (const row of harms) include(this.harms, `${row.harm} ${row.allowed} ${row.beyondModel} ${row.all}`, row);
  }

  /** Undefined without runs. */
  get summary(): DataSummary | undefined {
    const states = [...this.states.values()].sort((a, b) => rankOf(a) - rankOf(b));
    const harms = [...this.harms.values()].sort(worstFirst);
    // Runs that put nothing at risk do not outweigh safe runs.
    const worst = states.find(({ reason }) => reason === undefined || mayHideHarm(reason)) ?? states[0];
    if (worst === undefined) return undefined;
    const { allowed: _, beyondModel: _beyondModel, all: _all, ...harm } = mainHarm({ state: worst.state, harms }) ?? {};
    return { ...worst, ...harm, states, harms };
  }
}

/** Counts the safe runs as untested, for a test that has not shown that it could have failed. */
export function withoutSafeRuns({ states, harms }: DataSummary): DataSummary | undefined {
  const doubt = ({ ofWorkload: _, ...row }: StateCount): StateCount => ({
    ...row,
    state: "untested",
    reason: "undecided",
  });
  const tally = new DataTally();
  tally.merge({ states: states.map((row) => (row.state === "safe" ? doubt(row) : row)), harms });
  return tally.summary;
}

function rankOf({ state, reason = "undecided" }: StateCount): number {
  return DATA_STATES.indexOf(state) * UNTESTED_REASONS.length + UNTESTED_REASONS.indexOf(reason);
}

function include<Row extends DataRuns>(rows: Map<string, Row>, key: string, row: Row): void {
  const known = rows.get(key);
  const first = known === undefined || row.smallestSeed < known.smallestSeed ? row : known;
  rows.set(key, { ...first, runs: row.runs + (known?.runs ?? 0) });
}
