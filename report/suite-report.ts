import * as v from "valibot";
import { checkedMessage } from "../messages/english.ts";
import { MessageError } from "../messages/message-error.ts";
import { measurementsSchema } from "../evaluation/saved/measurements.ts";
import { claimSchema, tableSchema } from "./claims-schema.ts";
import { huntSchema, namedFinding } from "./hunt/hunt-schema.ts";
import { count, ledgerRow, message, names, rows } from "./schema-parts.ts";
import { entrySchema, type retest } from "./entry-schema.ts";
import { migrateReport } from "./migrate-report.ts";
import { neededRepairsSchema } from "./needed-repairs.ts";

/** The version of the format of `report.json`. Increase it whenever this build would misread an older report. */
export const REPORT_SCHEMA = 2;

const seconds = v.pipe(v.number(), v.minValue(0));

/** What a suite has tried on the engine alone; see cli/run/explore-engine.ts. */
const engine = v.strictObject({
  /** Random workloads without a crash, disk states after a crash, injected errors, and damaged files. */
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
   * The user's scenario and designs, and all files that they import. A row with a `part` covers something else that the
   * module at its path depends on, such as "args". Missing if none are known.
   */
  sources: v.exactOptional(rows({ path: v.string(), part: v.exactOptional(v.string()), hash: v.string() })),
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
  /** Present only in the report of a hunt. */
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
  /** The cases of `--known`, each with its finding and the number of runs that met it. One that `passes` hides nothing. */
  known: v.exactOptional(
    v.array(
      v.strictObject({
        case: v.string(),
        ...namedFinding.entries,
        runs: count,
        passes: v.exactOptional(v.literal(true)),
      }),
    ),
  ),
  /** The cases that did not run because they belong to other designs. */
  skippedCases: v.exactOptional(rows({ case: v.string(), design: v.string() })),
  /** What the command owes as a whole, such as its folder of cases, or the controls of a hunt. Each entry has its own rows. */
  ledger: v.exactOptional(rows(ledgerRow.entries)),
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
  /** The results of `faultline start --without-each`, one for each design. */
  neededRepairs: v.exactOptional(v.array(neededRepairsSchema)),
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
 * Validates a saved report, and converts it to today's form.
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
  if (parsed.success) return migrateReport(parsed.output);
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
