import type { Message } from "../host/text/message.ts";
import { judgeCounts } from "../runs/results/agreement.ts";
import { DataTally, withoutSafeRuns, type CountedData } from "../runs/results/data-tally.ts";
import { UNJUDGED } from "../runs/judge/data-outcome.ts";
import { findOpenRows, type LedgerRow } from "../runs/results/ledger.ts";
import { MarksTally } from "../runs/marks.ts";
import type { RunMetrics } from "../runs/metrics/measure-run.ts";
import type { SeedSample } from "../runs/metrics/resampling.ts";
import { MetricsTally } from "../runs/metrics/metrics-tally.ts";
import type { Expectation } from "../runs/scenario.ts";
import { isUnexpected, Tally, type CountedRun } from "../runs/results/tally.ts";
import { chooseLastWrites, type LastWrites } from "./charts/last-writes.ts";
import { addStaleAfterFaults, type StaleAfterFaults } from "./stale-after-faults.ts";
import { COLUMNS, evaluate, type ColumnId } from "./comparison/columns.ts";
import type { CaseRetest, ListedRun, NondeterministicSeed, SuiteReportEntry, UnexpectedRun } from "./suite-report.ts";

/** The maximum number of unexpected runs to list. Those with the smallest seeds are kept. */
export const LISTED_RUNS = 20;

/** The result of one run, as an entry counts it. */
export interface EntryRun extends CountedRun {
  /** Undefined if the run could not be judged. */
  readonly data?: CountedData;
  readonly crash?: Message | undefined;
  /** Why the run could not be judged. */
  readonly failure: { readonly message: string } | undefined;
  readonly metrics: RunMetrics;
  /** The names of the marks that the run reached. */
  readonly marks?: readonly string[];
  readonly lastWrites?: LastWrites | undefined;
  readonly staleAfterFaults?: StaleAfterFaults | undefined;
}

/** The runs that an entry of a report covers. */
export interface EntrySubject {
  readonly scenario: string;
  readonly topology: string;
  readonly case: string | null;
  readonly expectation: Expectation;
  readonly firstSeed: number;
  readonly planned: number | null;
  /** Whether every run is listed. */
  readonly listed?: boolean;
  /**
   * The metrics for which to keep the value of each run, because claims depend on them. undefined if no claim depends
   * on these runs.
   */
  readonly sampled?: readonly string[] | undefined;
}

/** The number of seeds whose samples are kept. More would hardly narrow an interval. */
const MAX_SAMPLES = 1000;

/** Builds an entry of a report. Its memory does not grow with the number of runs, unless all runs are listed. */
export class EntryRecord {
  /** The time that worker threads spent on the entry. */
  seconds = 0;
  retest: CaseRetest | undefined;
  readonly subject: EntrySubject;
  private readonly tally = new Tally();
  private readonly data = new DataTally();
  private readonly metrics = new MetricsTally();
  private readonly marks = new MarksTally();
  private unexpected: UnexpectedRun[] = [];
  private nondeterministic: NondeterministicSeed[] = [];
  private readonly listed: ListedRun[] | undefined;
  private lastWrites: LastWrites | undefined;
  private staleAfterFaults: StaleAfterFaults | undefined;
  private samples: SeedSample[] | undefined;

  constructor(subject: EntrySubject) {
    this.subject = subject;
    if (subject.listed === true) this.listed = [];
    if (subject.sampled !== undefined) this.samples = [];
  }

  /** What its runs have owed and done so far. */
  get ledger(): readonly LedgerRow[] {
    return this.tally.counts.tested?.ledger ?? [];
  }

  /** @returns whether the run was unexpected */
  add(run: EntryRun): boolean {
    this.tally.add(run);
    this.data.add(run.seed, run.fingerprint, run.data ?? UNJUDGED);
    this.metrics.add(run.seed, run.metrics);
    this.marks.add(run.seed, run.marks ?? []);
    this.lastWrites = chooseLastWrites(this.lastWrites, run.lastWrites);
    this.staleAfterFaults = addStaleAfterFaults(this.staleAfterFaults, run.staleAfterFaults);
    const { seed, verdict, findings, fingerprint, failure } = run;
    this.listed?.push({ seed, verdict, findings: plain(findings), fingerprint, values: runValues(run.metrics) });
    this.sample(run);
    if (!isUnexpected(run, this.subject.expectation)) return false;
    this.unexpected = smallest([
      ...this.unexpected,
      {
        seed,
        verdict: verdict === "failed" ? "failed" : "violated",
        findings: plain(findings),
        fingerprint,
        message: failure?.message ?? null,
        ...(run.crash && { crash: run.crash }),
      },
    ]);
    return true;
  }

  private sample({ seed, findings, verdict, metrics }: EntryRun): void {
    const { firstSeed, sampled = [] } = this.subject;
    if (this.samples === undefined || seed >= firstSeed + MAX_SAMPLES) return;
    // Ignore the findings of excused runs, as the tally does.
    const kinds = verdict === "violated" ? [...new Set(findings.map(({ kind }) => kind))] : [];
    this.samples.push({ seed, findings: kinds, metrics: metrics.filter(({ name }) => sampled.includes(name)) });
  }

  /** Records that a seed ran differently when it was repeated. */
  distrust(seed: NondeterministicSeed): void {
    this.nondeterministic = smallest([...this.nondeterministic, seed]);
  }

  /** Adds the results of another machine for other seeds of the same subject. */
  merge(other: SuiteReportEntry): void {
    this.retest ??= other.retest;
    this.tally.merge(other.counts);
    if (other.data !== undefined) this.data.merge(other.data);
    this.metrics.merge(other.metrics);
    this.marks.merge(other.marks ?? []);
    this.lastWrites = chooseLastWrites(this.lastWrites, other.lastWrites);
    this.staleAfterFaults = addStaleAfterFaults(this.staleAfterFaults, other.staleAfterFaults);
    this.listed?.push(...(other.runs ?? []));
    if (other.samples !== undefined) this.samples = [...(this.samples ?? []), ...other.samples];
    this.unexpected = smallest([...this.unexpected, ...other.unexpected]);
    this.nondeterministic = smallest([...this.nondeterministic, ...other.nondeterministic]);
  }

  /** @param whole whether the entry has all runs, rather than a shard's share */
  finish(whole: boolean): SuiteReportEntry {
    const { scenario, topology, case: file, expectation, firstSeed, planned } = this.subject;
    const { counts } = this.tally;
    const { findings, faults } = counts;
    const { metrics } = this.metrics;
    const { summary } = this.data;
    // A part keeps its states, because another part may close the open rows.
    const data = whole && summary && findOpenRows(this.ledger).length > 0 ? withoutSafeRuns(summary) : summary;
    const marks = this.marks.counts;
    const judged = judgeCounts(counts, {
      expectation,
      firstSeed,
      whole,
      isCase: file !== null,
      data: summary,
      shown: (metric) => metrics.find(({ name }) => name === metric)?.shown ?? 0,
    });
    const { retest, lastWrites, staleAfterFaults } = this;
    const open = retest?.problems ?? [];
    return {
      scenario,
      topology,
      case: file,
      ...(retest && { retest }),
      expectation: expectation.kind === "holds" ? expectation : { ...expectation, also: [...expectation.also] },
      firstSeed,
      planned,
      ...(data === undefined ? {} : { data }),
      ...(lastWrites && { lastWrites }),
      ...(staleAfterFaults && { staleAfterFaults }),
      counts: { ...counts, findings: [...findings], faults: [...faults] },
      agreement: judged.agreement === "met" && open.length > 0 ? "undecided" : judged.agreement,
      problems: [...judged.problems, ...open],
      unexpected: this.unexpected,
      nondeterministic: this.nondeterministic,
      metrics,
      ratios: this.metrics.ratios,
      ...(marks.length === 0 ? {} : { marks }),
      ...(this.listed === undefined ? {} : { runs: [...this.listed].sort((a, b) => a.seed - b.seed) }),
      ...(this.samples === undefined ? {} : { samples: [...this.samples].sort((a, b) => a.seed - b.seed) }),
    };
  }
}

/**
 * Removes the samples from an entry. The report of a whole run does not need them, since its claims have been judged.
 */
export function withoutSamples({ samples: _, ...entry }: SuiteReportEntry): SuiteReportEntry {
  return entry;
}

function plain(findings: CountedRun["findings"]): ListedRun["findings"] {
  return findings.map(({ kind, name, rule, claim }) => ({ kind, ...(name && { name }), ...(rule && { rule }), claim }));
}

function smallest<T extends { readonly seed: number }>(runs: readonly T[]): T[] {
  return [...runs].sort((a, b) => a.seed - b.seed).slice(0, LISTED_RUNS);
}

/** The values of one run by column. Columns without a value are missing. */
type RunValues = Partial<Record<ColumnId, number>>;

/** Returns the values of one run, from which `faultline why` names the worst seeds. */
function runValues(metrics: RunMetrics): RunValues {
  const byName = new Map(metrics.map(({ name, values }) => [name, values]));
  const source = { runs: 1, distributionOf: (name: string) => byName.get(name) };
  const values: RunValues = {};
  for (const { id, formula } of COLUMNS) {
    const value = evaluate(formula, source);
    if (value !== undefined) values[id] = Math.round(value * 1_000_000) / 1_000_000;
  }
  return values;
}
