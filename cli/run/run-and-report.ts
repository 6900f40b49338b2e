import { awaitsOtherShards } from "../../report/judge-suite.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { isTraceScenario } from "../../scenarios/traces/trace-scenario.ts";
import { printKnown } from "../../hunt/describe-known.ts";
import { printOmissions } from "../../hunt/describe-omissions.ts";
import { writeBlob } from "./blob.ts";
import { build } from "../../files/build.ts";
import { saveFailures, type SavedFailure } from "./save-failures.ts";
import type { CommandContext } from "../shell/command.ts";
import { extrasFor, listViolations } from "./report-extras.ts";
import { ExitCode, exitCodeOf } from "../shell/exit-code.ts";
import { OtherRunError } from "./other-run.ts";
import { checkOutput, OutputError } from "../../files/output-file.ts";
import { Progress } from "../shell/progress.ts";
import { tuneForSuites } from "../shell/v8-options.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import type { RunTitle } from "../reporters/reporter.ts";
import { counted } from "../../explain/describe-problem.ts";
import { casesAndModes } from "../reporters/wording.ts";
import type { RunArguments } from "../commands/run.ts";
import { parseRunOptions } from "./run-options.ts";
import { RunFile } from "./saved-run.ts";
import { tellFirstFailure } from "./tell-first-failure.ts";
import { withWatchedRunner } from "../workers/watched-runner.ts";
import { seedsToRun, subjectsOf, type SuiteRequest } from "./suite-request.ts";
import { SuiteRun, type SuiteRunOptions } from "./suite-runner.ts";
import { labelled, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { wordsOf } from "../../terminal/usage-error.ts";
import type { SeedThread } from "../workers/worker-pool.ts";
import { workerProgram } from "../../files/worker-program.ts";
import { shrinkSeed } from "./shrink-first-failure.ts";

/** Above this many seeds, the user is told that the run takes minutes. A seed with faults can take 0.1 s. */
const MANY_SEEDS = 1_000;

/**
 * Runs what the arguments of `faultline run` ask for, and reports it.
 *
 * @param started the first worker thread, if it has started already
 * @returns the exit code
 * @throws UsageError
 */
export async function runAsAsked(
  parsed: RunArguments,
  context: CommandContext,
  started: SeedThread | undefined,
): Promise<number> {
  const { request, tries, shrinksFirst, notes } = await parseRunOptions(parsed);
  const { blob, cases, resume } = parsed.values;
  const { err } = context;
  for (const note of notes) printWrapped(err, wordsOf(note, err.language), "  ", err.yellow);
  const reporters = new ReporterSet(parsed.lists.reporter, context.out);
  const file = resume === undefined ? undefined : new RunFile(resume);
  if (blob !== undefined) checkOutput(blob);
  // A suite judges claims by its metrics, several modes are compared by them, and a saved run may be continued with
  // another reporter.
  const readsMetrics = request.suite !== undefined || request.modes.length > 1 || reporters.showMetrics;
  const unmeasured = !readsMetrics && blob === undefined && file === undefined;
  const report = await runSuite({ ...request, unmeasured }, reporters, context, file, started);
  const runsEnded = performance.now();
  const exitCode = blob !== undefined && awaitsOtherShards(report) ? ExitCode.AS_EXPECTED : exitCodeOf(report);
  const shrunk = shrinksFirst ? await shrinkFirst(report, reporters, context) : undefined;
  const extras = await extrasFor(report, reporters, context, undefined, shrunk);
  const errors = reporters.end(report, { ...extras, exitCode });
  if (resume !== undefined && ["interrupted", "time"].includes(report.ended)) {
    err.write(`${err.say("console-resumable", { path: resume })}\n`);
  }
  if (blob !== undefined) errors.push(...tried(() => writeBlob(blob, report)));
  if (file?.problem !== undefined) errors.push(file.problem);
  const kept =
    cases === undefined ? undefined : await keepFailures(report, request, { folder: cases, budget: tries }, context);
  if (kept?.error !== undefined) errors.push(kept.error);
  const testsCases = cases !== undefined || (parsed.values.suite === undefined && request.cases.length > 0);
  if ((testsCases || shrunk !== undefined) && reporters.printsList)
    await tellFirstFailure(report, shrunk ? [shrunk] : (extras.explained ?? []), kept?.saved ?? [], context);
  printKnown(err, report);
  printOmissions(err, report);
  const ending = conclude(errors, exitCode, context);
  reporters.conclude(report, ending, context, (performance.now() - runsEnded) / 1000);
  return ending;
}

/**
 * Runs the request and passes its results to the reporters. On a terminal, a progress line is shown as well.
 *
 * @param file where the run is saved, and continued from
 * @param started the first worker thread, if it has started already
 */
export async function runSuite(
  request: SuiteRequest,
  reporters: ReporterSet,
  { out, err, interrupted }: CommandContext,
  file?: RunFile,
  started?: SeedThread,
): Promise<SuiteReport> {
  const { time, bail } = request.options;
  const isBuiltInSuite =
    request.suite !== undefined && !subjectsOf(request).some(({ topology }) => isOwnDesign(topology));
  if (isBuiltInSuite) tuneForSuites();
  const before =
    file?.saved?.report.entries.reduce((sum, entry) => sum + (entry.case === null ? entry.counts.seeds : 0), 0) ?? 0;
  const progress = reporters.drawing
    ? undefined
    : new Progress(err, seedsToRun(request) - before, request.options.time ?? undefined);
  const suiteRun = await begin(request, file, {
    program: workerProgram,
    interrupted,
    started,
    saved: file?.saved,
    dividesDesigns: isBuiltInSuite && file === undefined && time === null && !bail,
    onResult: (result, unexpected) => {
      reporters.result(result, unexpected);
      progress?.advance(result.verdict === "violated", unexpected);
      if (file?.isDue === true) file.save(suiteRun.state);
    },
  });
  // Save once now, so that an unwritable file is reported before the long run.
  file?.save(suiteRun.state);
  if (file?.problem !== undefined) throw file.problem;
  reporters.begin(titleOf(request, before, out));
  if (request.options.time === null && seedsToRun(request) - before > MANY_SEEDS)
    printWrapped(err, err.say("console-takes-minutes"));
  try {
    return await suiteRun.run();
  } finally {
    progress?.clear();
    file?.save(suiteRun.state);
  }
}

async function begin(request: SuiteRequest, file: RunFile | undefined, options: SuiteRunOptions): Promise<SuiteRun> {
  try {
    const suiteRun = new SuiteRun(request, options);
    await suiteRun.confirmSaved();
    return suiteRun;
  } catch (error) {
    if (file === undefined || !(error instanceof OtherRunError)) throw error;
    throw file.error(error.said);
  }
}

/** Prints which files could not be written, and returns the exit code that follows. */
export function conclude(errors: readonly OutputError[], exitCode: number, { err }: CommandContext): number {
  for (const { said: sentence } of errors) {
    err.write(`${labelled(err.say("error-label"), err.red, wordsOf(sentence, err.language))}\n`);
  }
  return errors.length > 0 ? ExitCode.INTERNAL : exitCode;
}

/** Ends the reporters, and prints the last line. @returns the exit code */
export async function finishReport(
  report: SuiteReport,
  reporters: ReporterSet,
  context: CommandContext,
): Promise<number> {
  const errors = reporters.end(report, await extrasFor(report, reporters, context));
  printKnown(context.err, report);
  printOmissions(context.err, report);
  const exitCode = conclude(errors, exitCodeOf(report), context);
  reporters.conclude(report, exitCode, context);
  return exitCode;
}

/** Saves the plans that failed, and says where. @returns the cases, and the error that has ended this early, if any */
async function keepFailures(
  report: SuiteReport,
  request: SuiteRequest,
  settings: { readonly folder: string; readonly budget: number },
  { err, interrupted }: CommandContext,
): Promise<{ readonly saved: readonly SavedFailure[]; readonly error?: OutputError }> {
  const saved: SavedFailure[] = [];
  const options = {
    ...settings,
    stopped: () => interrupted.aborted,
    onSaved: (each: SavedFailure) => void saved.push(each),
  };
  try {
    await withWatchedRunner(interrupted, (run) => saveFailures(report, request, { ...options, run }));
    return { saved };
  } catch (error) {
    if (error instanceof OutputError) return { saved, error };
    throw error;
  } finally {
    const files = [...new Set(saved.map(({ path }) => path))];
    if (files.length > 0) err.write(`${err.say("run-cases-saved", { files: err.list(files) })}\n`);
  }
}

export function tried(write: () => void): OutputError[] {
  try {
    write();
    return [];
  } catch (error) {
    if (error instanceof OutputError) return [error];
    throw error;
  }
}

/** Returns the size of a recorded trace, which shows whether its times were read in the right unit. */
function traceDetails(scenario: Scenario, out: Terminal): string[] {
  if (!isTraceScenario(scenario)) return [];
  const { operations, span, timed } = scenario.trace;
  return [out.say(timed ? "console-trace" : "console-trace-untimed", { count: operations, span })];
}

/** @param before the number of seeds that the run had finished before it was continued */
function titleOf(request: SuiteRequest, before: number, out: Terminal): RunTitle {
  const { suite, cases, modes, options, shard, workers } = request;
  const [only] = modes;
  // The title counts the cases apart from the seeds.
  const total = seedsToRun({ ...request, cases: [] });
  const seeds =
    total === Infinity
      ? out.say("console-seconds-of-seeds", { seconds: options.time ?? 0 })
      : total === 1
        ? out.say("replay-seed", { seed: options.firstSeed })
        : counted("seed", total, out.language);
  const part = shard === undefined ? [] : [out.say("console-shard", { index: shard.index, of: shard.of })];
  const past = before === 0 ? [] : [out.say("console-resumed", { count: before })];
  const common = [...past, ...part, counted("worker", workers, out.language), out.say("console-build", { build })];
  if (only === undefined) return { name: counted("case", cases.length, out.language), details: common };
  if (suite === undefined) {
    const designs = modes.length === 1 ? only.topology : counted("design", modes.length, out.language);
    const saved = cases.length === 0 ? [] : [counted("case", cases.length, out.language)];
    const details = [designs, ...traceDetails(only.scenario, out), ...saved, seeds, ...common];
    return { name: only.scenario.name, details };
  }
  return {
    name: out.say("console-suite", { suite }),
    details: [casesAndModes(cases.length, modes.length, out), seeds, ...common],
  };
}

/** Shrinks the first failing seed, if a reporter will tell its story. */
async function shrinkFirst(report: SuiteReport, reporters: ReporterSet, context: CommandContext) {
  const [first] = listViolations(report);
  const isTold = reporters.printsList || (["github", "junit", "html"] as const).some((name) => reporters.has(name));
  return isTold && first !== undefined ? shrinkSeed(report, first, context) : undefined;
}
