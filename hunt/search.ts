import { judgeCounts, type ExpectationProblem } from "../runs/agreement.ts";
import { DataTally, type HarmCount } from "../runs/data-tally.ts";
import type { Plan } from "../runs/plan.ts";
import type { PlanRunner, SearchedRun } from "../cases/plan-runner.ts";
import { propertiesOf } from "../runs/finding-table.ts";
import { Tally, type Counts } from "../runs/tally.ts";
import { EntryRecord } from "../report/entry-record.ts";
import type { SuiteReportEntry } from "../report/suite-report.ts";

/**
 * Every nth run is repeated to check determinism. Otherwise a nondeterministic design would be noticed only if it also
 * failed.
 */
const REPEAT_EVERY = 32;

export interface Attempt {
  /** The position of the run in its hunt, from 1. A run of the survey before the search has 0. */
  readonly number: number;
  readonly plan: Plan;
  readonly run: SearchedRun;
  /** The fingerprint of a second run of the plan, if that run went differently. */
  readonly otherFingerprint?: string;
}

export interface SearchOptions {
  readonly planAt: (index: number) => Plan;
  readonly run: PlanRunner;
  readonly runs: number;
  /** The number of plans that may run at the same time. */
  readonly workers: number;
  readonly isTimeUp: () => boolean;
  readonly onCounted: ((attempt: Attempt, search: Search) => void) | undefined;
}

export interface SearchSummary {
  /** One entry for each scenario. */
  readonly entries: readonly SuiteReportEntry[];
  readonly counts: Counts;
  readonly allowedHarms: readonly HarmCount[];
  /** The reasons why all runs together do not show that the design keeps its promises. */
  readonly problems: readonly ExpectationProblem[];
}

/** Adds to an attempt what a second run of its plan has shown. */
export function compareRuns(
  attempt: Attempt,
  again: Pick<SearchedRun, "verdict" | "fingerprint" | "nodeDigest">,
): Attempt {
  const isSame = (["verdict", "fingerprint", "nodeDigest"] as const).every((key) => attempt.run[key] === again[key]);
  return isSame ? attempt : { ...attempt, otherFingerprint: again.fingerprint };
}

/**
 * Runs plans until one breaks a promise. Results are counted in the order of the plans, not in the order in which they
 * arrive, so that the outcome is the same with any number of workers.
 */
export class Search {
  /** The number of the last run that was counted. */
  runs = 0;
  /** The run that ended the search: it broke a promise, could not be judged, or could not be repeated. */
  decisive: Attempt | undefined;
  /** The first run whose findings are all about progress. */
  stalled: Attempt | undefined;
  /** The first run for which a checker had no answer. */
  undecided: Attempt | undefined;
  private readonly records = new Map<string, EntryRecord>();
  private readonly endsAtStall: boolean;

  /** By default, a search goes on after a finding about progress, because it may still find something worse. */
  constructor({ endsAtStall = false } = {}) {
    this.endsAtStall = endsAtStall;
  }

  async run(options: SearchOptions): Promise<void> {
    const arrived = new Map<number, Attempt>();
    let begun = 0;
    let last = options.runs;
    const work = async (finish: () => void): Promise<void> => {
      while (begun < last && !options.isTimeUp()) {
        const attempt = await makeAttempt(++begun, options);
        if (attempt === undefined || this.decisive !== undefined) return;
        if (this.endsWith(attempt)) last = 0;
        arrived.set(attempt.number, attempt);
        for (let next = arrived.get(this.runs + 1); next !== undefined; next = arrived.get(this.runs + 1)) {
          arrived.delete(next.number);
          this.count(next);
          options.onCounted?.(next, this);
          // The runs that are still under way cannot change the outcome, and one of them might hang.
          if (this.endsWith(next)) return finish();
        }
      }
    };
    await new Promise<void>((resolve, reject) => {
      Promise.all(Array.from({ length: options.workers }, () => work(resolve))).then(() => resolve(), reject);
    });
    // An interruption leaves gaps in the sequence of results. Count the results after a gap too, so that no finding is
    // lost.
    for (const attempt of [...arrived.values()].sort((a, b) => a.number - b.number)) {
      if (this.decisive === undefined) this.count(attempt);
    }
  }

  summarize(): SearchSummary {
    const entries = [...this.records.values()].map((record) => record.finish(true));
    const tally = new Tally();
    const data = new DataTally();
    for (const entry of entries) {
      tally.merge(entry.counts);
      if (entry.data !== undefined) data.merge(entry.data);
    }
    const { counts } = tally;
    const { problems } = judgeCounts(counts, { expectation: { kind: "holds" }, firstSeed: 0, whole: true });
    return { entries, counts, problems, allowedHarms: data.summary?.harms.filter(({ allowed }) => allowed) ?? [] };
  }

  /** Returns whether a run went differently when it was repeated, and if so, ends the search with it. */
  distrust(attempt: Attempt): boolean {
    const { plan, run, otherFingerprint } = attempt;
    if (otherFingerprint === undefined) return false;
    this.decisive = attempt;
    const fingerprints = [run.fingerprint, otherFingerprint];
    this.records.get(plan.scenario)?.distrust({ seed: plan.seed, fingerprints, divergence: null });
    return true;
  }

  count(attempt: Attempt): void {
    const { number, plan, run } = attempt;
    const record = this.records.get(plan.scenario) ?? beginEntry(plan, null);
    this.records.set(plan.scenario, record);
    record.add(run);
    this.runs = number;
    this.distrust(attempt);
    if (this.endsWith(attempt)) this.decisive = attempt;
    else if (run.verdict === "violated") this.stalled ??= attempt;
    else if (run.verdict === "unknown") this.undecided ??= attempt;
  }

  private endsWith({ run: { verdict, findings }, otherFingerprint }: Attempt): boolean {
    if (verdict === "failed" || otherFingerprint !== undefined) return true;
    if (verdict !== "violated") return false;
    return this.endsAtStall || findings.some(({ kind }) => propertiesOf(kind).severity !== "progress");
  }
}

/** Begins the entry of a report whose first run has this plan. @param file the path of the plan's case, if it is one */
export function beginEntry({ scenario, topology, seed: firstSeed }: Plan, file: string | null): EntryRecord {
  return new EntryRecord({ scenario, topology, case: file, expectation: { kind: "holds" }, firstSeed, planned: null });
}

async function makeAttempt(number: number, options: SearchOptions): Promise<Attempt | undefined> {
  const plan = options.planAt(number - 1);
  const run = await options.run(plan);
  if (run === undefined) return undefined;
  const again = number % REPEAT_EVERY === 1 && run.verdict !== "failed" ? await options.run(plan) : undefined;
  // The error of a second run, such as state that the first has left behind, says why the two differ.
  if (again?.failure !== undefined) return { number, plan, run: again };
  return compareRuns({ number, plan, run }, again ?? run);
}
