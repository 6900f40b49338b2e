import { randomInt } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { JSON_FILE } from "../../hunt/read-case.ts";
import { checkOutput, checkWritable, OutputError } from "../../files/output-file.ts";
import { describeAttempt, printHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign, type HuntOutcome, type HuntRequest } from "../../hunt/hunt-design.ts";
import type { HuntState } from "../../hunt/hunt-state.ts";
import { oweKnownCases, readKnownCases } from "../../hunt/known-cases.ts";
import { PageRecorder } from "../../hunt/page-recorder.ts";
import { FunctionCoverage } from "../../loading/function-coverage.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { isSlowProgram, runsJavaScript } from "../../runs/program-run.ts";
import { numberOfWorkers, wholeNumber } from "../../terminal/arguments.ts";
import { DESIGN_ARGUMENT, REPORTER_OPTIONS, WORKERS_OPTION, type Arguments } from "../../terminal/syntax.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf, type Sentence } from "../../terminal/usage-error.ts";
import { counted } from "../../explain/describe-problem.ts";
import { loadDesigns } from "../compare/own-designs.ts";
import { MAX_SEED } from "../inputs/choose.ts";
import { huntJson, huntReport, listSources } from "../../hunt/hunt-report.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import { HuntFile, nameDefaultFile } from "../hunt/hunt-file.ts";
import { isPageWanted, PAGE, writeOutputs } from "../hunt/hunt-outputs.ts";
import { invalidateBlob, writeBlob } from "../run/blob.ts";
import { withProgressLock } from "../run/progress-file.ts";
import { parseShard } from "../run/shard.ts";
import { tried } from "../run/run-and-report.ts";
import { MAX_SEEDS } from "../run/run-options.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { formatLimit, parseSeconds } from "../shell/duration.ts";
import { SHRINKING_SECONDS } from "../../hunt/make-case.ts";
import { ProgressLine } from "../shell/progress.ts";
import { formatElapsed } from "../../terminal/roughly.ts";
import { printHeading } from "../shell/rows.ts";
import { tuneForModels } from "../shell/v8-options.ts";
import { withHuntThreads } from "../workers/hunt-threads.ts";

const SEARCH_SECONDS = 120;
const SHRINKING = { runs: 500, seconds: 20 };
const SLOW_SHRINKING_SECONDS = 60;
const CASES = "cases";

const FORMS = [
  {
    usage: "DESIGN",
    help: "help-hunt",
    options: {
      design: DESIGN_ARGUMENT,
      time: { value: "10m", help: "help-hunt-time", params: { seconds: SEARCH_SECONDS } },
      runs: { value: "N", help: "help-hunt-runs" },
      seeds: { value: "N", hidden: true, aliasOf: ["runs"] },
      seed: { value: "S", help: "help-hunt-seed" },
      tries: {
        value: "N",
        help: "help-hunt-tries",
        params: { ...SHRINKING, slow: SLOW_SHRINKING_SECONDS, max: SHRINKING_SECONDS },
      },
      cases: { value: "FOLDER", writes: "folder", help: "help-hunt-cases", params: { folder: CASES } },
      "keep-going": { help: "help-hunt-keep-going" },
      known: { value: "CASE|FOLDER...", multiple: true, help: "help-hunt-known" },
      shard: { value: "I/N", help: "help-run-shard" },
      blob: { value: "FILE", writes: "blob", help: "help-run-blob" },
      resume: { value: "FILE", writes: "progress", help: "help-hunt-resume" },
      workers: WORKERS_OPTION,
      verbose: { help: "help-verbose" },
      json: { help: "help-json" },
      reporter: { ...REPORTER_OPTIONS.reporter, help: "help-hunt-reporter" },
    },
  },
] as const;

type Settings = Omit<HuntRequest, "run">;

export const hunt = defineCommand({
  name: "hunt",
  forms: FORMS,
  maxWords: Infinity,
  notes: [
    { help: "help-hunt-page", params: { path: PAGE } },
    { help: "help-hunt-stop" },
    { help: "help-hunt-exit-codes" },
  ],

  async run(parsed, given) {
    if (parsed.values.blob !== undefined) invalidateBlob(parsed.values.blob);
    // V8 misses calls of a function that it has compiled before the measurement, so that begins before the design is loaded.
    const coverage = [...parsed.words, ...parsed.lists.design].some(isOwnDesign) ? FunctionCoverage.start() : undefined;
    const settings = await readSettings(parsed, given.err);
    const isMeasured = isOwnDesign(settings.word) && runsJavaScript(settings.design);
    if (!isMeasured) coverage?.stop();
    if (realProgramOf(settings.design) === undefined) tuneForModels();
    return withProgressLock(settings.resume, () => runHunt(settings, parsed, given, isMeasured ? coverage : undefined));
  },
});

/** Returns the exit code. */
async function runHunt(
  settings: Settings,
  parsed: Arguments<typeof FORMS>,
  given: CommandContext,
  coverage: FunctionCoverage | undefined,
): Promise<number> {
  const { json = false, blob } = parsed.values;
  const context = json ? { ...given, out: given.err } : given;
  const { out } = context;
  const { word, seed, workers, search, shard } = settings;
  const sources = listSources(word);
  const file = settings.resume === undefined ? undefined : new HuntFile(settings.resume, settings, sources);
  if (blob !== undefined) checkOutput(blob);
  const reporters = parsed.lists.reporter.length === 0 ? undefined : new ReporterSet(parsed.lists.reporter, out);
  reporters?.begin({ name: "hunt", details: [word] });
  const limits = [
    ...(search.runs === Infinity ? [] : [counted("run", search.runs, out.language)]),
    ...(search.seconds === Infinity ? [] : [out.say("hunt-up-to", { time: formatLimit(search.seconds) })]),
  ];
  printHeading(
    out,
    "hunt",
    word,
    ...limits,
    out.say("replay-seed", { seed }),
    ...(shard === undefined ? [] : [out.say("console-shard", { ...shard })]),
    counted("worker", workers, out.language),
  );
  const startedAt = new Date();
  const recorder =
    isPageWanted() || reporters?.has("html") === true || blob !== undefined
      ? new PageRecorder({ ...settings, interrupted: context.interrupted })
      : undefined;
  const { report, outcome, own } = await withHuntThreads(
    context.interrupted,
    coverage,
    async ({ recordExample, ...runner }) => {
      if (file !== undefined) await resumeHunt(file, runner.run, out);
      const hunted = await huntWithProgress(
        { ...settings, ...runner, earlier: file?.earlier },
        recorder,
        file,
        context,
      );
      coverage?.stop();
      if (json) given.out.write(`${huntJson(hunted, given.namedLanguage ?? "en")}\n`);
      else printHunt(out, hunted, parsed.values.verbose);
      return {
        outcome: hunted,
        report: huntReport(hunted, startedAt, sources),
        own: await recorder?.finish((example) => recordExample({ topology: settings.design.id, example })),
      };
    },
  );
  file?.save(outcome.state);
  const errors = [...outcome.findings.map((found) => found.file), file?.problem].filter(
    (each) => each instanceof OutputError,
  );
  if (blob !== undefined) errors.push(...tried(() => writeBlob(blob, report, own)));
  return writeOutputs({ report, own, errors, hasBlob: blob !== undefined }, reporters, context);
}

/** @throws UsageError, or OutputError if the folder of cases cannot be written */
async function readSettings({ values, lists, words }: Arguments<typeof FORMS>, err: Terminal): Promise<Settings> {
  const { time, runs, seed, tries, cases, shard, resume } = values;
  // A shell expands `--known cases/*.json` to several words, of which only the first is the option's value.
  const moreKnown = lists.known.length === 0 ? [] : words.filter((word) => isCaseOrFolder(word));
  const known = [...lists.known, ...moreKnown];
  const [design, second] = await loadDesigns([...words.filter((word) => !moreKnown.includes(word)), ...lists.design]);
  if (design === undefined || second !== undefined) throw new UsageError(text("hunt-which"), text("hunt-which-hint"));
  const seconds = time !== undefined ? parseSeconds("time", time) : runs === undefined ? SEARCH_SECONDS : Infinity;
  const shrinkingSeconds = isSlowProgram(design) ? SLOW_SHRINKING_SECONDS : SHRINKING.seconds;
  const hasDefaultLimit = time === undefined && runs === undefined;
  const goesOn = known.length > 0 || values["keep-going"] === true;
  const note = (said: Sentence): void => printWrapped(err, wordsOf(said, err.language), "  ", err.yellow);
  const knownCases = readKnownCases(known, design.id, note);
  const settings: Settings = {
    design,
    word: design.id,
    seed: seed === undefined ? randomInt(MAX_SEEDS) : wholeNumber("seed", seed, 0, MAX_SEED - MAX_SEEDS),
    search: { runs: runs === undefined ? Infinity : wholeNumber("runs", runs, 1, MAX_SEEDS), seconds },
    shrinking: {
      runs: tries === undefined ? SHRINKING.runs : wholeNumber("tries", tries, 0, MAX_SEEDS),
      seconds: tries === undefined && seconds < Infinity ? shrinkingSeconds : undefined,
    },
    cases: cases ?? CASES,
    known: goesOn ? knownCases : undefined,
    ledger: oweKnownCases(known, knownCases),
    shard: shard === undefined ? undefined : parseShard(shard, process.env),
    hasDefaultLimit,
    // What one part lacks, another may do.
    addsRuns: shard === undefined,
    workers: numberOfWorkers(values.workers),
  };
  // The check creates the folder, which nobody has asked for if it is the default one.
  if (cases !== undefined) checkWritable(cases);
  // Only a real server has a checklist, which may take several commands.
  const keepsProgress = hasDefaultLimit && realProgramOf(design) !== undefined;
  return { ...settings, resume: resume ?? (keepsProgress ? nameDefaultFile(settings) : undefined) };
}

async function resumeHunt(file: HuntFile, run: HuntRequest["run"], out: Terminal): Promise<void> {
  await file.confirm(run);
  if (file.earlier.runs === 0) return;
  const runs = counted("run", file.earlier.runs, out.language);
  printWrapped(out, `  ${out.say(file.hasServerChanged ? "hunt-resumed-changed" : "hunt-resumed", { runs })}`, "  ");
}

function isCaseOrFolder(word: string): boolean {
  return JSON_FILE.test(word) || (existsSync(word) && statSync(word).isDirectory());
}

async function huntWithProgress(
  request: HuntRequest,
  recorder: PageRecorder | undefined,
  file: HuntFile | undefined,
  { err, interrupted }: CommandContext,
): Promise<HuntOutcome> {
  const progress = new ProgressLine(err);
  const begun = performance.now();
  let runs = 0;
  const describeSearch = (): string => {
    const time = formatElapsed((performance.now() - begun) / 1000);
    if (runs === 0) return err.say("hunt-progress-survey", { time });
    return err.say("hunt-progress", { runs: counted("run", runs, err.language), time });
  };
  let describe = describeSearch;
  let getLatestState: (() => HuntState) | undefined;
  const announce = (line: string): void => {
    progress.clear();
    printWrapped(err, `  ${line}`, "  ");
  };
  // A timer draws the line, so that it also moves while a run is slow or hangs.
  const timer = setInterval(() => progress.show(describe), 200);
  try {
    return await huntDesign({
      ...request,
      interrupted,
      onCounted(attempt, getState) {
        getLatestState = getState;
        if (file?.isDue === true) file.save(getState());
        runs = attempt.number;
        describe = describeSearch;
        recorder?.noteRun(attempt);
      },
      onCase: recorder?.addFinding.bind(recorder),
      onStalled: (attempt) => announce(err.say("hunt-goes-on", { found: describeAttempt(err, attempt) })),
      onFound(attempt, finding) {
        // The process may not live through the shrinking.
        if (getLatestState !== undefined) file?.save(getLatestState());
        const found = describeAttempt(err, attempt, finding);
        announce(request.shrinking.runs === 0 ? found : err.say("hunt-shrinking", { found }));
      },
      onStrictPosix: () => announce(err.say("hunt-goes-on-ext4")),
      onTry(tries, size) {
        describe = () => err.say("shrink-progress", { tries, budget: request.shrinking.runs, size });
      },
    });
  } finally {
    clearInterval(timer);
    progress.clear();
  }
}
