import * as v from "valibot";
import { checkedMessage } from "../messages/english.ts";
import { MessageError } from "../messages/message-error.ts";
import { measurementsSchema } from "../evaluation/saved/measurements.ts";
import { lastWritesSchema } from "./charts/last-writes.ts";
import { staleAfterFaultsSchema } from "./stale-after-faults.ts";
import { COLUMN_IDS } from "./comparison/columns.ts";
import type { DataSummary } from "../runs/results/data-tally.ts";
import { DATA_STATES, HARMS, UNTESTED_REASONS } from "../runs/judge/data-outcome.ts";
import type { MarkCount } from "../runs/marks.ts";
import { claimSchema, tableSchema } from "./claims-schema.ts";
import { huntSchema, namedFinding } from "./hunt/hunt-schema.ts";
import {
  brokenRule,
  claim,
  count,
  findingKind,
  findingName,
  message,
  missReason,
  names,
  problem,
  rows,
} from "./schema-parts.ts";
import { checkedBuckets, DistributionError } from "../runs/metrics/distribution.ts";
import type { MetricSummary, RatioSummary } from "../runs/metrics/metrics-tally.ts";
import type { SeedSample } from "../runs/metrics/resampling.ts";
import { GOAL_KINDS, PROMISE_STATUSES, type Tested } from "../runs/results/tested.ts";
import { ASSERTION_TYPES } from "../topologies/definition/assertion.ts";

/** The version of the format of `report.json`. Increase it whenever this build would misread an older report. */
export const REPORT_SCHEMA = 2;

const seconds = v.pipe(v.number(), v.minValue(0));

const expectation = v.variant("kind", [
  v.strictObject({
    kind: v.literal("holds"),
    except: v.optional(v.pipe(v.array(findingKind), v.readonly())),
    meets: v.optional(
      v.strictObject({
        withinSeeds: count,
        situations: v.pipe(v.array(v.strictObject({ metric: v.string(), share: v.number() })), v.readonly()),
      }),
    ),
  }),
  v.strictObject({
    kind: v.literal("violates"),
    finding: findingKind,
    claim,
    withinSeeds: count,
    also: v.array(findingKind),
  }),
]);

/** The evidence for a verdict; see runs/results/tested.ts. */
const tested = v.strictObject({
  promises: rows({
    property: v.string(),
    of: v.exactOptional(v.string()),
    between: v.exactOptional(v.string()),
    level: v.exactOptional(v.string()),
    promisedLevel: v.exactOptional(v.string()),
    status: v.picklist(PROMISE_STATUSES),
    brokenDespite: v.exactOptional(v.picklist(PROMISE_STATUSES)),
    ofProgram: v.exactOptional(v.literal(true)),
    runs: count,
  }),
  invariants: count,
  observations: v.exactOptional(rows({ name: v.string(), count })),
  operations: rows({ op: v.string(), readOnly: v.boolean(), attempted: count, succeeded: count, skipped: count }),
  errors: rows({ code: v.string(), count }),
  missedFaults: rows({ class: v.string(), reason: missReason, lacks: v.string(), count }),
  messages: v.exactOptional(rows({ kind: v.string(), sent: count, held: count })),
  actions: v.exactOptional(rows({ name: v.string(), count })),
  writtenAt: v.exactOptional(v.pipe(v.array(v.string()), v.readonly())),
  lacksNetwork: v.exactOptional(v.literal(true)),
  storage: v.exactOptional(rows({ name: v.string(), count })),
  outsideDisk: v.exactOptional(rows({ folder: v.string(), has: v.picklist(["data", "growth"]), count })),
  goals: v.exactOptional(rows({ kind: v.picklist(GOAL_KINDS), name: v.string(), count })),
  builds: v.exactOptional(
    v.strictObject({ upgrades: count, rollbacks: count, upgradesWithCleanup: count, rollbacksAfterCleanup: count }),
  ),
  assertions: v.exactOptional(
    rows({
      id: v.string(),
      message: v.string(),
      type: v.picklist(ASSERTION_TYPES),
      file: v.string(),
      line: v.number(),
      function: v.string(),
      reached: count,
      held: count,
      excused: count,
    }),
  ),
}) satisfies v.GenericSchema<unknown, Tested>;

const counts = v.strictObject({
  seeds: count,
  verdicts: v.strictObject({ holds: count, violated: count, excused: count, unknown: count, failed: count }),
  findings: v.array(
    v.strictObject({ kind: findingKind, claim, seeds: count, smallestSeed: count, fingerprint: v.string() }),
  ),
  /** The same findings, counted by their names. Missing if each is named by its kind. */
  named: v.exactOptional(
    rows({
      name: findingName,
      rule: v.exactOptional(brokenRule),
      claim,
      kinds: v.pipe(v.array(findingKind), v.readonly()),
      seeds: count,
      smallestSeed: count,
    }),
  ),
  /** The promises that the findings concern. Missing without findings, and in reports of builds that did not record it. */
  blamed: v.exactOptional(v.strictObject({ broken: names, doubted: names })),
  faults: v.array(v.strictObject({ class: v.string(), planned: count, fired: count })),
  /** Missing if no run was judged, and in reports of builds that did not record it. */
  tested: v.exactOptional(tested),
});

const dataRuns = { runs: count, smallestSeed: count, fingerprint: v.string() };
const stateCount = {
  state: v.picklist(DATA_STATES),
  reason: v.exactOptional(v.picklist(UNTESTED_REASONS)),
  ofWorkload: v.exactOptional(v.literal(true)),
  ...dataRuns,
};

/** What happened to the data; see runs/results/data-tally.ts. */
const data = v.strictObject({
  ...stateCount,
  harm: v.exactOptional(v.picklist(HARMS)),
  states: rows(stateCount),
  harms: rows({
    harm: v.picklist(HARMS),
    allowed: v.boolean(),
    beyondModel: v.exactOptional(v.literal(true)),
    all: v.exactOptional(v.literal(true)),
    ...dataRuns,
  }),
}) satisfies v.GenericSchema<unknown, DataSummary>;

const seededValue = v.strictObject({ value: count, seed: count });
const measured = v.pipe(v.number(), v.finite(), v.minValue(0));

/** A metric over all runs of an entry; see runs/metrics/metrics-tally.ts. */
const metric = v.pipe(
  v.strictObject({
    name: v.string(),
    unit: v.picklist(["ns", "bytes", "count"]),
    runs: count,
    count,
    mean: measured,
    p50: measured,
    p90: measured,
    p99: measured,
    least: seededValue,
    greatest: seededValue,
    shownBy: v.nullable(count),
    shown: count,
    sum: v.tuple([count, count]),
    buckets: v.string(),
  }),
  v.check(isDistribution),
) satisfies v.GenericSchema<unknown, MetricSummary>;

const ratio = v.strictObject({
  name: v.string(),
  unit: v.picklist(["share", "per-second", "bytes", "count"]),
  value: measured,
}) satisfies v.GenericSchema<unknown, RatioSummary>;

const markCount = v.strictObject({
  name: v.string(),
  runs: count,
  smallestSeed: count,
}) satisfies v.GenericSchema<unknown, MarkCount>;

const findings = v.array(
  v.strictObject({ kind: findingKind, name: v.exactOptional(findingName), rule: v.exactOptional(brokenRule), claim }),
);

/** One run in a report that lists every seed; see report/comparison/. */
const run = v.strictObject({
  seed: count,
  verdict: v.picklist(["holds", "violated", "excused", "unknown", "failed"]),
  findings,
  fingerprint: v.string(),
  /** The run's value in each column of a comparison. */
  values: v.record(v.picklist(COLUMN_IDS), measured),
});

/** The data that one run contributes to the figures of claims; see runs/metrics/resampling.ts. */
const sample = v.strictObject({
  seed: count,
  findings: v.pipe(v.array(findingKind), v.readonly()),
  metrics: v.pipe(
    v.array(
      v.strictObject({
        name: v.string(),
        values: v.strictObject({ count, sum: v.tuple([count, count]), min: count, max: count, buckets: v.string() }),
      }),
    ),
    v.readonly(),
  ),
}) satisfies v.GenericSchema<unknown, SeedSample>;

/** What was tried after the plan of a saved case had passed; see hunt/retest-case.ts. */
const retest = v.strictObject({
  /** The number of variants that were run. */
  variants: count,
  /** The search among new plans, if some faults of the case struck in no variant. Its scenario is null for a hunt. */
  search: v.exactOptional(
    v.strictObject({
      unfitFaults: rows({ class: v.string(), awaits: v.nullable(v.string()) }),
      scenario: v.nullable(v.string()),
      runs: count,
    }),
  ),
  /** The runs of the case's seed without shrinking, if its scenario was found. All but the first are variants. */
  original: v.exactOptional(v.strictObject({ scenario: v.string(), seed: count, runs: count })),
  /** The run that the entry counts instead of the case's own: it has failed, or has tested more than the case's own. */
  run: v.exactOptional(
    v.union([
      v.strictObject({ variant: count }),
      v.strictObject({ scenario: v.string(), seed: count, variant: v.exactOptional(count) }),
    ]),
  ),
  /** Present if that run has broken a promise, but lacks the finding for which the case was saved. */
  hasOtherFinding: v.exactOptional(v.literal(true)),
  /** Why these runs leave the case undecided. */
  problems: v.pipe(v.array(problem), v.readonly()),
});

export const entrySchema = v.strictObject({
  scenario: v.string(),
  topology: v.string(),
  /** The file of a saved case; null if the entry runs seeds. */
  case: v.nullable(v.string()),
  retest: v.exactOptional(retest),
  /** The finding for which a hunt has saved the case. The entry then counts the hunt's runs with it, out of `huntRuns`. */
  found: v.exactOptional(v.strictObject({ ...namedFinding.entries, huntRuns: count })),
  expectation,
  firstSeed: count,
  /** The number of seeds planned for all shards together; null for as many as the time allows. */
  planned: v.nullable(count),
  /** Missing without runs, and in reports of builds that did not record it. */
  data: v.exactOptional(data),
  /** Only for the hazards in which the primary is lost, and not in older reports. */
  lastWrites: v.exactOptional(lastWritesSchema),
  /** Only for the same hazards, if a run had stale reads, and not in older reports. */
  staleAfterFaults: v.exactOptional(staleAfterFaultsSchema),
  counts,
  agreement: v.picklist(["met", "undecided", "missed"]),
  problems: v.array(problem),
  /** Runs that failed or had an unexpected violation. Only those with the smallest seeds are listed. */
  unexpected: v.array(
    v.strictObject({
      seed: count,
      verdict: v.picklist(["violated", "failed"]),
      findings,
      fingerprint: v.string(),
      /** The reason why a failed run could not be judged. */
      message: v.nullable(v.string()),
      /** The first error that a node did not catch. */
      crash: v.optional(message),
    }),
  ),
  /** Seeds whose second run differed from the first. */
  nondeterministic: v.array(
    v.strictObject({ seed: count, fingerprints: v.array(v.string()), divergence: v.nullable(v.string()) }),
  ),
  /** Metrics by name. Failed runs are not included. */
  metrics: v.array(metric),
  /** Ratios between the sums of two metrics. */
  ratios: v.array(ratio),
  /** The situations that runs reached; see runs/marks.ts. */
  marks: v.exactOptional(v.array(markCount)),
  /** Every run in order of seeds, if the report lists them. */
  runs: v.exactOptional(v.array(run)),
  /** Present only in a shard's report: merging needs the samples to compute the intervals of claims over all shards. */
  samples: v.exactOptional(v.array(sample)),
});

/** What a suite has tried on the engine alone; see cli/run/explore-engine.ts. */
const engine = v.strictObject({
  /** Random workloads without a crash, disk states after a crash, injected errors, and flipped bits. */
  workloads: count,
  states: count,
  errors: count,
  bits: count,
  /** What was wrong, and the command that repeats it. */
  failures: rows({ problem: v.pipe(v.array(message), v.readonly()), command: v.string() }),
});

const suiteReport = v.strictObject({
  format: v.literal("faultline-report"),
  schema: v.literal(REPORT_SCHEMA),
  build: v.string(),
  /** The name of the suite; null if a single scenario was run. */
  suite: v.nullable(v.string()),
  options: v.strictObject({
    /** The scenario as requested, by name or file; null for a suite. */
    scenario: v.nullable(v.string()),
    /** The hash of the scenario's file; null for a built-in scenario. */
    scenarioHash: v.nullable(v.string()),
    /** The chosen topologies, separated by commas; null for all that the suite or the scenario lists. */
    topology: v.nullable(v.string()),
    /** The number of seeds, if it replaces the suite's own. */
    seeds: v.nullable(count),
    firstSeed: count,
    /** The time limit in seconds. After it, no new seed starts. */
    time: v.nullable(seconds),
    bail: v.boolean(),
  }),
  /** In a suite, the files of the user's scenarios, by the scenarios' names. Missing if there are none. */
  scenarioFiles: v.exactOptional(v.record(v.string(), v.string())),
  /**
   * The user's scenario and designs, and all files that they import. Missing if there are none, and in older reports.
   */
  sources: v.exactOptional(rows({ path: v.string(), hash: v.string() })),
  /** The shard that this report covers; null for the whole suite. */
  shard: v.nullable(v.strictObject({ index: count, of: count })),
  /** Why the run ended. */
  ended: v.picklist(["complete", "time", "bail", "interrupted"]),
  verdict: v.picklist(["as-expected", "unexpected", "undecided", "failed"]),
  entries: v.array(entrySchema),
  /** The claims whose runs are all among the entries. In a shard's report, they are undecided. */
  claims: v.array(claimSchema),
  /** The situations that a suite reached, and whether it reached those that it must. */
  marks: v.exactOptional(
    v.strictObject({
      /** How many seeds each mode must have run before an unreached mark is a problem; null if no mark is required. */
      withinSeeds: v.nullable(count),
      /** The marks that need not be reached, with the reason. */
      exempt: v.record(v.string(), v.string()),
      reached: v.array(v.strictObject({ name: v.string(), runs: count })),
      never: v.array(v.string()),
      /** Marks that were never reached and must be, and those that were reached although they are exempt. */
      problems: v.array(v.string()),
    }),
  ),
  /** Missing if the suite does not explore the engine, and in all shards but the first. */
  engine: v.exactOptional(engine),
  /** Present only in the report of a hunt, and not in older ones. */
  hunt: v.exactOptional(huntSchema),
  /** For the readers of a file. Faultline itself derives them from the other fields; see limits.ts. */
  limits: v.exactOptional(
    rows({
      kind: v.string(),
      design: v.exactOptional(v.string()),
      isMajor: v.boolean(),
      title: v.string(),
      names,
      remedy: v.string(),
    }),
  ),
  /** The cases that a hunt was to go on past, each with its finding and the number of runs that met it. */
  known: v.exactOptional(v.array(v.strictObject({ case: v.string(), ...namedFinding.entries, runs: count }))),
  /** The results of testing the Raft core alone on random clusters. Missing under the same conditions as `engine`. */
  raftCore: v.exactOptional(
    v.strictObject({ seeds: count, commits: count, reads: count, failures: engine.entries.failures }),
  ),
  /** The tests of the engine or the Raft core that belong to the suite but did not run. */
  leftOut: v.exactOptional(v.array(v.picklist(["engine", "raft-core"]))),
  /**
   * The figures of designs that were measured for this report. If they are missing, the page shows the shipped
   * measurements.
   */
  measurements: v.exactOptional(measurementsSchema),
  /** The suite's comparison tables. */
  tables: v.array(tableSchema),
  /** The only part of a report that differs between two runs with the same build and options. */
  timings: v.strictObject({
    startedAt: v.string(),
    /** The commit of the folder in which the run was started, if it is in a Git repository without other changes. */
    commit: v.exactOptional(v.string()),
    seconds,
    workers: count,
    /** The time that worker threads spent on each entry. */
    entrySeconds: v.array(seconds),
  }),
});

function isDistribution({ count, buckets }: MetricSummary): boolean {
  try {
    if (count !== 0) checkedBuckets(buckets, count);
    return true;
  } catch (error) {
    if (error instanceof DistributionError) return false;
    throw error;
  }
}

/** The results of a suite or a single scenario: the content of `report.json`. */
export type SuiteReport = v.InferOutput<typeof suiteReport>;
export type SuiteReportEntry = v.InferOutput<typeof entrySchema>;
export type CaseRetest = v.InferOutput<typeof retest>;
export type EngineExploration = v.InferOutput<typeof engine>;
export type UnexpectedRun = SuiteReportEntry["unexpected"][number];
export type ListedRun = NonNullable<SuiteReportEntry["runs"]>[number];
export type NondeterministicSeed = SuiteReportEntry["nondeterministic"][number];

/** Thrown for text that is not a report, or not one that this build can read. */
export class ReportFormatError extends MessageError {
  override readonly name = "ReportFormatError";
}

/**
 * Validates a saved report.
 *
 * @param input the parsed JSON
 * @throws ReportFormatError that names the first invalid field
 */
export function readSuiteReport(input: unknown): SuiteReport {
  const schema = v.safeParse(v.looseObject({ format: v.literal("faultline-report"), schema: v.number() }), input);
  if (!schema.success) throw new ReportFormatError(checkedMessage("report-foreign"));
  if (schema.output.schema !== REPORT_SCHEMA) {
    throw new ReportFormatError(checkedMessage("report-schema", { found: schema.output.schema, known: REPORT_SCHEMA }));
  }
  const parsed = v.safeParse(suiteReport, input);
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  const { expected, received, type } = issue;
  const place = v.getDotPath(issue) ?? "–";
  // The only check that is not about a field's type is that of a metric.
  if (type === "check") throw new ReportFormatError(checkedMessage("report-distribution", { place }));
  const params = { place, expected: expected ?? "–", received };
  throw new ReportFormatError(checkedMessage("report-field", params));
}

/**
 * Returns the report without its timings. The same build, suite and seeds always give the same result, on any number of
 * workers or shards.
 *
 * @internal
 */
export function deterministicPart({ timings: _, ...rest }: SuiteReport): Omit<SuiteReport, "timings"> {
  return rest;
}

/** Returns what the command line calls a scenario of a report: its name, or the path of its file. */
export function scenarioWord(
  { options, scenarioFiles = {} }: Pick<SuiteReport, "options" | "scenarioFiles">,
  name: string,
): string {
  return options.scenario ?? (Object.hasOwn(scenarioFiles, name) ? (scenarioFiles[name] as string) : name);
}
