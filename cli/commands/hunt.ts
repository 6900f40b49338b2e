import { randomInt } from "node:crypto";
import { checkWritable, OutputError } from "../../files/output-file.ts";
import { describeAttempt, printHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign, type HuntOutcome, type HuntRequest } from "../../hunt/hunt-design.ts";
import { isSlowProgram } from "../../runs/program-run.ts";
import { numberOfWorkers, wholeNumber } from "../../terminal/arguments.ts";
import { DESIGN_ARGUMENT, REPORTER_OPTIONS, WORKERS_OPTION, type Arguments } from "../../terminal/syntax.ts";
import { printWrapped } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { counted } from "../../explain/describe-problem.ts";
import { loadDesigns } from "../compare/own-designs.ts";
import { MAX_SEED } from "../inputs/choose.ts";
import { huntJson, huntReport } from "../../hunt/hunt-report.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import { extrasFor } from "../run/report-extras.ts";
import { conclude } from "../run/run-and-report.ts";
import { MAX_SEEDS } from "../run/run-options.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { parseSeconds } from "../shell/duration.ts";
import { exitCodeOf } from "../shell/exit-code.ts";
import { ProgressLine, roughly } from "../shell/progress.ts";
import { printHeading } from "../shell/rows.ts";
import { withWatchedRunner } from "../workers/watched-runner.ts";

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
      tries: { value: "N", help: "help-hunt-tries", params: { ...SHRINKING, slow: SLOW_SHRINKING_SECONDS } },
      cases: { value: "FOLDER", help: "help-hunt-cases", params: { folder: CASES } },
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
  maxWords: 1,
  notes: [{ help: "help-hunt-stop" }, { help: "help-hunt-exit-codes" }],

  async run(parsed, given) {
    const { json = false } = parsed.values;
    const context = json ? { ...given, out: given.err } : given;
    const { out } = context;
    const settings = await readSettings(parsed);
    const { word, seed, workers, search } = settings;
    const reporters = parsed.lists.reporter.length === 0 ? undefined : new ReporterSet(parsed.lists.reporter, out);
    reporters?.begin({ name: "hunt", details: [word] });
    const limits = [
      ...(search.runs === Infinity ? [] : [counted("run", search.runs, out.language)]),
      ...(search.seconds === Infinity ? [] : [out.say("hunt-up-to", { time: roughly(search.seconds) })]),
    ];
    printHeading(
      out,
      "hunt",
      word,
      ...limits,
      out.say("replay-seed", { seed }),
      counted("worker", workers, out.language),
    );
    const startedAt = new Date();
    const outcome = await withWatchedRunner(context.interrupted, (run) =>
      huntWithProgress({ ...settings, run }, context),
    );
    if (json) given.out.write(`${huntJson(outcome, given.namedLanguage ?? "en")}\n`);
    else printHunt(out, outcome, parsed.values.verbose);
    const report = huntReport(outcome, startedAt);
    // Recording a run for the page takes seconds, so only the finding is recorded, or else the allowed harms.
    const entries = report.entries.filter(({ data }) => data?.state === (outcome.found ? "broken" : "allowed"));
    const errors = reporters?.end(report, await extrasFor({ ...report, entries }, reporters, context)) ?? [];
    if (outcome.found?.file instanceof OutputError) errors.push(outcome.found.file);
    return conclude(errors, exitCodeOf(report), context);
  },
});

/** @throws UsageError, or OutputError if the folder of cases cannot be written */
async function readSettings({ values, lists, words }: Arguments<typeof FORMS>): Promise<Settings> {
  const { time, runs, seed, tries, cases } = values;
  const [design, second] = await loadDesigns([...words, ...lists.design]);
  if (design === undefined || second !== undefined) throw new UsageError(text("hunt-which"), text("hunt-which-hint"));
  const seconds = time !== undefined ? parseSeconds("time", time) : runs === undefined ? SEARCH_SECONDS : Infinity;
  const shrinkingSeconds = isSlowProgram(design) ? SLOW_SHRINKING_SECONDS : SHRINKING.seconds;
  const settings: Settings = {
    design,
    word: design.id,
    seed: seed === undefined ? randomInt(MAX_SEEDS) : wholeNumber("seed", seed, 0, MAX_SEED - MAX_SEEDS),
    search: { runs: runs === undefined ? Infinity : wholeNumber("runs", runs, 1, MAX_SEEDS), seconds },
    shrinking: {
      runs: tries === undefined ? SHRINKING.runs : wholeNumber("tries", tries, 0, MAX_SEEDS),
      seconds: tries === undefined && seconds < Infinity ? shrinkingSeconds : Infinity,
    },
    cases: cases ?? CASES,
    workers: numberOfWorkers(values.workers),
  };
  // The check creates the folder, which nobody has asked for if it is the default one.
  if (cases !== undefined) checkWritable(cases);
  return settings;
}

async function huntWithProgress(request: HuntRequest, { err, interrupted }: CommandContext): Promise<HuntOutcome> {
  const progress = new ProgressLine(err);
  const begun = performance.now();
  let runs = 0;
  let describe = (): string => {
    const time = roughly((performance.now() - begun) / 1000);
    if (runs === 0) return err.say("hunt-progress-survey", { time });
    return err.say("hunt-progress", { runs: counted("run", runs, err.language), time });
  };
  // A timer draws the line, so that it also moves while a run is slow or hangs.
  const timer = setInterval(() => progress.show(describe), 200);
  try {
    return await huntDesign({
      ...request,
      interrupted,
      onCounted(attempt, { stalled, decisive }) {
        runs = attempt.number;
        if (attempt.run.verdict !== "violated" || (attempt !== stalled && attempt !== decisive)) return;
        progress.clear();
        const found = describeAttempt(err, attempt);
        printWrapped(err, `  ${err.say(attempt === stalled ? "hunt-goes-on" : "hunt-shrinking", { found })}`, "  ");
      },
      onTry(tries, size) {
        describe = () => err.say("shrink-progress", { tries: counted("try", tries, err.language), size });
      },
    });
  } finally {
    clearInterval(timer);
    progress.clear();
  }
}
