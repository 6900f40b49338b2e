import { judgeCounts, type ExpectationProblem } from "../runs/results/agreement.ts";
import type { HarmCount } from "../runs/results/data-tally.ts";
import type { HintKind } from "../runs/copies/hints.ts";
import type { Need } from "../runs/faults/needs.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { PlanRunner, SearchedRun } from "./plan-runner.ts";
import { keyOfIdentity, type FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import type { UntestedReason } from "../runs/judge/data-outcome.ts";
import { propertiesOf } from "../runs/judge/finding-table.ts";
import { total } from "../runs/results/tested.ts";
import { sumLedger, type LedgerRow } from "../runs/results/ledger.ts";
import type { Counts } from "../runs/results/tally.ts";
import { EntryRecord } from "../report/entry-record.ts";
import { sumScenarios } from "../report/hunt/hunt-summary.ts";
import { finishRecords, joinExpectations, type EntryRecords } from "../report/join-entries.ts";
import type { SuiteReportEntry } from "../report/suite-report.ts";
import { PROFILE_SCENARIO } from "../scenarios/profile/profile-plan.ts";
import { judgeItem } from "./checklist-progress.ts";
import { FindingHistory } from "./finding-history.ts";
import { NEW_HUNT, type HuntState, type TriedItem } from "./hunt-state.ts";
import { findingsOf, KnownFindings, type JudgedRun } from "./known-findings.ts";

/**
 * Every nth run is repeated to check determinism. Otherwise a nondeterministic design would be noticed only if it also
 * failed.
 */
const REPEAT_EVERY = 32;
/** The number of runs that a hunt repeats before it trusts the results of an earlier one. */
const MAX_SAMPLES = 3;

export interface TriedPlan {
  readonly plan: Plan;
  readonly run: SearchedRun;
  /** Whether it is another plan than its scenario and its seed draw, such as that of a lone node. Default false. */
  readonly isVariant?: boolean;
}

export interface Attempt extends TriedPlan {
  /** The position of the run in its hunt, from 1. A run of the profile before the search has 0. */
  readonly number: number;
  /** The id of its item of the checklist, if it has one. */
  readonly item?: string | undefined;
  /** The needs of earlier findings that were taken out of the plan that its scenario and its seed draw. */
  readonly avoided?: readonly Need[] | undefined;
  /** If the plan is the follow-up of the run that its scenario and its seed draw: the kind of that run's hint. */
  readonly followsUp?: HintKind;
  /** The rows of the positive controls that were tried on the run. */
  readonly controls?: readonly LedgerRow[];
  /** The fingerprint of a second run of the plan, if that run went differently. */
  readonly otherFingerprint?: string;
}

export interface SearchOptions {
  /** Makes the run with an index, counted from 0. Resolves with undefined if the user has interrupted it. */
  readonly tryAt: (index: number) => Promise<Omit<Attempt, "number"> | undefined>;
  /** Repeats a plan. */
  readonly run: PlanRunner;
  /** Gets the runs in their order, and returns the one that counts in the place of each. Default: the run itself. */
  readonly followUp?: (attempt: Attempt) => Promise<Attempt>;
  readonly runs: number;
  /** The number of plans that may run at the same time. */
  readonly workers: number;
  readonly isTimeUp: () => boolean;
  readonly onCounted: ((attempt: Attempt) => void) | undefined;
}

export interface SearchSummary {
  /** One entry for each scenario. */
  readonly entries: readonly SuiteReportEntry[];
  readonly counts: Counts;
  readonly allowedHarms: readonly HarmCount[];
  /** The reasons why all runs together do not show that the design keeps its promises. */
  readonly problems: readonly ExpectationProblem[];
}

type EntryStart = Pick<Plan, "scenario" | "topology" | "seed">;

/** The runs that had the same findings, and met the same needs. */
interface AlikeRuns {
  readonly first: JudgedRun;
  readonly record: EntryRecord;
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
 * Runs plans until one has a new finding. Results are counted in the order of the plans, not in the order in which they
 * arrive, so that the outcome is the same with any number of workers.
 */
export class Search {
  /** The number of the last run that was counted. */
  runs = 0;
  /** The run that ended the search: it could not be judged or repeated, or it may change what the hunt knows. */
  decisive: Attempt | undefined;
  /** The first run whose findings are all about progress. */
  stalled: Attempt | undefined;
  /** The first run for which a checker had no answer. */
  undecided: Attempt | undefined;
  /** For each reason, the first run that left the data untested; if possible, one that its seed replays. */
  readonly untested = new Map<UntestedReason, Attempt>();
  /** Whether any run has avoided a need. */
  hasAvoided = false;
  /** The names of the actions that an operator has carried out in some run. */
  readonly performedActions: Set<string>;
  /** The items of the checklist that this or an earlier hunt has tried, by their ids. */
  readonly items: Map<string, TriedItem>;
  /** The positive controls that the counted runs have owed, and whether each was caught. */
  controls: readonly LedgerRow[];
  /** The real time that the search has taken. */
  seconds = 0;
  readonly known: KnownFindings;
  readonly history: FindingHistory;
  /** A finding may be reported long after its first run, in which it was taken for the effect of another. */
  private readonly violations = new Map<string, AlikeRuns>();
  private readonly records = new Map<string, EntryRecords>();
  private readonly samples: HuntState["samples"];
  private readonly endsAtStall: boolean;
  private readonly earlier: HuntState;

  /** By default, a search goes on after a finding about progress, because it may still find something worse. */
  constructor({ endsAtStall = false, known = new KnownFindings(), earlier = NEW_HUNT } = {}) {
    this.endsAtStall = endsAtStall;
    this.known = known;
    this.earlier = earlier;
    this.history = new FindingHistory(earlier.findings, known);
    this.samples = [...earlier.samples];
    this.performedActions = new Set(earlier.performedActions);
    this.controls = earlier.controls;
    this.items = new Map(Object.entries(earlier.items));
    for (const entry of earlier.entries) this.findRecords({ ...entry, seed: entry.firstSeed }).others.merge(entry);
  }

  get state(): HuntState {
    const { earlier, runs } = this;
    const entries = [...this.records.values()].map(({ others }) => others.finish(true));
    return {
      runs: earlier.runs + runs,
      items: Object.fromEntries(this.items),
      entries: entries.filter(({ unexpected, nondeterministic }) => unexpected.length + nondeterministic.length === 0),
      performedActions: [...this.performedActions],
      controls: this.controls,
      findings: this.history.list(),
      samples: this.samples,
    };
  }

  /** The number of runs that have met any finding that the user has named. */
  get knownRuns(): number {
    const named = [...this.violations.values()].filter(({ first }) => this.known.hasNamed(first));
    return total(named, ({ record }) => record.finish(true).counts.seeds);
  }

  /** Searches up to the next decisive run. A further call goes on after that run. */
  async run(options: SearchOptions): Promise<void> {
    const arrived = new Map<number, Attempt>();
    const startedAt = performance.now();
    let begun = this.runs;
    let last = options.runs;
    let isOver = false;
    this.decisive = undefined;
    const work = async (finish: () => void): Promise<void> => {
      while (begun < last && !options.isTimeUp()) {
        const attempt = await makeAttempt(++begun, options);
        if (attempt === undefined || isOver) return;
        if (this.endsWith(attempt)) last = 0;
        arrived.set(attempt.number, attempt);
        for (let next = arrived.get(this.runs + 1); next !== undefined; next = arrived.get(this.runs + 1)) {
          arrived.delete(next.number);
          // Other workers go on meanwhile, but none of them counts a run before this one.
          const counted = options.followUp === undefined || options.isTimeUp() ? next : await options.followUp(next);
          this.count(counted);
          options.onCounted?.(counted);
          // The runs that are still under way cannot change the outcome, and one of them might hang.
          isOver = this.endsWith(counted);
          if (isOver) return finish();
        }
      }
    };
    await new Promise<void>((resolve, reject) => {
      Promise.all(Array.from({ length: options.workers }, () => work(resolve))).then(() => resolve(), reject);
    });
    // An interruption leaves gaps in the sequence of results. Count the results after a gap too, so that no finding is
    // lost.
    this.countAll([...arrived.values()].sort((a, b) => a.number - b.number));
    this.seconds += (performance.now() - startedAt) / 1000;
  }

  private countAll(attempts: readonly Attempt[]): void {
    for (const attempt of attempts) if (this.decisive === undefined) this.count(attempt);
  }

  /** @param ledger what the runs owe together */
  summarize(ledger: readonly LedgerRow[] = []): SearchSummary {
    const entries = [...this.records.values()].map((records) => finishRecords(records, true));
    const { counts, data, allowedHarms } = sumScenarios(entries, ledger);
    const expectation = joinExpectations({ kind: "holds" }, entries);
    const { problems } = judgeCounts(counts, { expectation, firstSeed: 0, whole: true, data });
    return { entries, counts, problems, allowedHarms };
  }

  /** Adds up the runs of all scenarios that had a finding. Returns undefined if none had it. */
  summarizeRunsWith(wanted: FindingIdentity): SuiteReportEntry | undefined {
    let all: EntryRecord | undefined;
    for (const { first, record } of this.violations.values()) {
      if (!this.known.isCountedFor(first, wanted)) continue;
      (all ??= new EntryRecord(record.subject)).merge(record.finish(true));
    }
    return all?.finish(true);
  }

  /** Returns whether a run went differently when it was repeated, and if so, ends the search with it. */
  distrust(attempt: Attempt): boolean {
    const { plan, run, otherFingerprint } = attempt;
    if (otherFingerprint === undefined) return false;
    this.decisive = attempt;
    const fingerprints = [run.fingerprint, otherFingerprint];
    this.records.get(plan.scenario)?.others.distrust({ seed: plan.seed, fingerprints, divergence: null });
    return true;
  }

  count(attempt: Attempt): void {
    const { number, plan, run, item } = attempt;
    const records = this.findRecords(plan);
    (this.known.hasOnlyNamed(run) ? records.known : records.others).add(run);
    this.history.count(attempt);
    this.noteSample(attempt);
    if (run.verdict === "violated") this.countViolation(attempt);
    // A run that does not repeat has not answered the question of its item.
    if (item !== undefined && attempt.otherFingerprint === undefined)
      this.items.set(item, { run: this.earlier.runs + number, result: judgeItem(attempt) });
    if (run.data?.state === "untested") this.noteUntested(run.data.reason ?? "undecided", attempt);
    this.controls = sumLedger([...this.controls, ...(attempt.controls ?? [])]);
    this.runs = number;
    this.hasAvoided ||= attempt.avoided !== undefined;
    for (const action of run.actions ?? []) this.performedActions.add(action);
    this.distrust(attempt);
    if (this.endsWith(attempt)) this.decisive = attempt;
    else if (this.known.findNew(run) !== undefined) this.stalled ??= attempt;
    else if (run.verdict === "unknown") this.undecided ??= attempt;
  }

  private findRecords(first: EntryStart): EntryRecords {
    const records = this.records.get(first.scenario) ?? {
      known: beginEntry(first, null),
      others: beginEntry(first, null),
    };
    this.records.set(first.scenario, records);
    return records;
  }

  /** Runs of different scenarios that have tested the data show most of the server. */
  private noteSample({ plan, run: { data, fingerprint, nodeDigest } }: Attempt): void {
    const isNew = this.samples.every((sample) => sample.plan.scenario !== plan.scenario);
    if (isNew && this.samples.length < MAX_SAMPLES && data !== undefined && data.state !== "untested")
      this.samples.push({ plan, fingerprint, nodeDigest });
  }

  private noteUntested(reason: UntestedReason, attempt: Attempt): void {
    const earlier = this.untested.get(reason);
    if (earlier === undefined || (!isReplayedBySeed(earlier) && isReplayedBySeed(attempt)))
      this.untested.set(reason, attempt);
  }

  private countViolation(attempt: Attempt): void {
    const { number, plan, run } = attempt;
    // Experiments may yet show that the finding of a decisive run needs less than that run has met.
    const key = JSON.stringify([findingsOf(run).map(keyOfIdentity), run.needs, this.endsWith(attempt) && number]);
    const alike = this.violations.get(key) ?? { first: run, record: beginEntry(plan, null) };
    this.violations.set(key, alike);
    alike.record.add(run);
  }

  private endsWith({ number, run, otherFingerprint }: Attempt): boolean {
    if (run.verdict === "failed" || otherFingerprint !== undefined) return true;
    // Later plans depend on what the hunt knows. With several workers, they must be drawn again when that changes.
    if (this.known.findDoubt(run, number) !== undefined || this.known.listFirstSeen(run).length > 0) return true;
    const found = this.known.findNew(run);
    return found !== undefined && (this.endsAtStall || propertiesOf(found.kind).severity !== "progress");
  }
}

/** Begins the entry of a report whose first run has this plan. @param file the path of the plan's case, if it is one */
export function beginEntry({ scenario, topology, seed: firstSeed }: EntryStart, file: string | null): EntryRecord {
  return new EntryRecord({ scenario, topology, case: file, expectation: { kind: "holds" }, firstSeed, planned: null });
}

/** Returns the options of a search that runs each of its plans as it is. */
export function runInOrder(planAt: (index: number) => Plan, run: PlanRunner): Pick<SearchOptions, "tryAt" | "run"> {
  const tryAt = async (index: number): Promise<TriedPlan | undefined> => {
    const plan = planAt(index);
    const result = await run(plan);
    return result && { plan, run: result };
  };
  return { tryAt, run };
}

async function makeAttempt(number: number, options: SearchOptions): Promise<Attempt | undefined> {
  const tried = await options.tryAt(number - 1);
  if (tried === undefined) return undefined;
  const { plan, run } = tried;
  const again = number % REPEAT_EVERY === 1 && run.verdict !== "failed" ? await options.run(plan) : undefined;
  // The error of a second run, such as state that the first has left behind, says why the two differ.
  if (again?.failure !== undefined) return { ...tried, number, run: again };
  return compareRuns({ ...tried, number }, again ?? run);
}

/** Whether the scenario and the seed of a run draw its plan. */
export function isReplayedBySeed({ avoided, followsUp, isVariant, plan }: Attempt): boolean {
  return avoided === undefined && followsUp === undefined && isVariant !== true && plan.scenario !== PROFILE_SCENARIO;
}
