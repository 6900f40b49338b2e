import { join } from "node:path";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { shippedMeasurements } from "../../evaluation/saved/shipped.ts";
import { comparisonsOf } from "../../report/comparison/compare.ts";
import { designRows } from "../../report/designs/design-rows.ts";
import { figureText } from "../../report/designs/format-figure.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { comparison } from "../../scenarios/comparison-suite.ts";
import { scenarioSummary } from "../../report/messages/catalogue.ts";
import type { MessageId } from "../../report/messages/english.ts";
import { shellWord } from "../../report/replay-command.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { numberOfWorkers, wholeNumber } from "../terminal/arguments.ts";
import { build } from "../build.ts";
import { exitCodeOf } from "../terminal/exit-code.ts";
import type { MeasuringRun } from "../compare/measure-designs.ts";
import { quickFigures, quickMeasurement } from "../compare/measure-now.ts";
import { openCommand } from "../terminal/open-command.ts";
import { checkWritable, writeOutput } from "../files/output-file.ts";
import { printConsistency } from "../reporters/print-comparison.ts";
import { printDesigns } from "../compare/print-designs.ts";
import { Progress } from "../terminal/progress.ts";
import { reportPage } from "../files/report-page.ts";
import { counted, entryName, problemText, replayOf, worstSeed } from "../reporters/wording.ts";
import { MAX_SEEDS, requestSuite } from "../run/run-options.ts";
import { findMeasurements, MEASUREMENTS_JSON } from "../compare/saved-measurements.ts";
import { REPORT_FOLDER, REPORT_HTML, REPORT_JSON } from "../files/saved-report.ts";
import { seedsToRun, SuiteRun, type SuiteRequest } from "../run/suite-runner.ts";
import { displayWidth, fit, wrap, type Terminal } from "../terminal/terminal.ts";
import { workerProgram } from "../workers/worker-program.ts";
import { defineCommand, type CommandContext } from "../terminal/command.ts";
import { WORKERS_OPTION } from "../terminal/syntax.ts";

/** Compares all designs under the same plans: prints a table and writes a report page with the evidence. */
export const start = defineCommand({
  name: "start",
  forms: [
    {
      usage: "",
      help: "help-start",
      options: {
        seeds: { value: "N", help: "help-start-seeds" },
        workers: WORKERS_OPTION,
        out: {
          value: "FOLDER",
          help: "help-start-out",
          params: { json: REPORT_JSON, html: REPORT_HTML, folder: REPORT_FOLDER },
        },
      },
    },
  ],
  maxWords: 0,
  notes: [{ help: "help-exit-codes-of-run" }],

  async run({ values }, context) {
    const { seeds, workers, out: folder = REPORT_FOLDER } = values;
    checkWritable(folder);
    const options = {
      seeds: seeds === undefined ? null : wholeNumber("seeds", seeds, 1, MAX_SEEDS),
      firstSeed: 1,
      time: null,
      bail: false,
      topology: null,
    };
    const request: SuiteRequest = {
      ...requestSuite(comparison, options, undefined),
      claims: [],
      workers: numberOfWorkers(workers),
      listed: true,
    };
    const { out } = context;
    const title = [
      out.bold("faultline"),
      counted("mode", request.modes.length, out),
      counted("seed", seedsToRun(request), out),
      counted("worker", request.workers, out),
      out.say("console-build", { build }),
    ];
    out.write(`${title.join(" · ")}\n`);
    const measurement = quickMeasurement(request.workers, context.interrupted);
    const report = await runQuietly(request, measurement, context);
    if (report.ended === "interrupted") {
      const done = report.entries.reduce((sum, { counts }) => sum + counts.seeds, 0);
      out.write(`${out.yellow(out.say("console-interrupted-after", { done, all: seedsToRun(request) }))}\n`);
      return exitCodeOf(report);
    }
    const own = findMeasurements(join(folder, MEASUREMENTS_JSON));
    const whole: SuiteReport = own === undefined ? report : { ...report, measurements: own };
    const [json, html] = [join(folder, REPORT_JSON), join(folder, REPORT_HTML)];
    writeOutput(json, `${JSON.stringify(whole)}\n`);
    writeOutput(html, reportPage(whole));
    printAnswer(out, report);
    printFigures(out, quickFigures(measurement), own ?? shippedMeasurements);
    printNext(out, report, { json, html });
    return exitCodeOf(report);
  },
});

/** Runs the seeds, and then the measurement on the same threads, which have compiled most of its code by then. */
async function runQuietly(
  request: SuiteRequest,
  measurement: MeasuringRun,
  { err, interrupted }: CommandContext,
): Promise<SuiteReport> {
  const progress = new Progress(err, seedsToRun(request));
  try {
    const suiteRun = new SuiteRun(request, {
      program: workerProgram,
      interrupted,
      afterwards: measurement,
      onResult: (result, unexpected) => progress.advance(result.verdict === "violated", unexpected),
    });
    return await suiteRun.run();
  } finally {
    progress.clear();
  }
}

function printAnswer(out: Terminal, report: SuiteReport): void {
  const [first, ...others] = comparisonsOf(report);
  if (first === undefined) return;
  const { language } = out;
  const kept = first.modes.filter(({ consistency }) => consistency.held).length;
  out.write(`${out.bold(out.say("start-answer", { kept, modes: first.modes.length }))}\n`);
  const how = out.say("start-how", {
    scenario: first.scenario,
    summary: scenarioSummary(first.scenario, scenarios.get(first.scenario)?.summary ?? "", language),
    seeds: counted("seed", first.modes[0]?.entry.counts.seeds ?? 0, out),
    seconds: report.timings.seconds.toFixed(0),
  });
  out.write(`${wrap(how, out.width, "").join("\n")}\n\n`);
  printConsistency(out, first);
  out.write("\n");
  for (const { scenario, modes } of others) {
    const kept = modes.filter(({ consistency }) => consistency.held).length;
    const broken = modes.filter(({ consistency }) => consistency.broken !== undefined);
    const names = broken.map(({ topology, smallestSeed }) =>
      out.say("start-broken-mode", { topology, seed: smallestSeed ?? "–" }),
    );
    const params = { scenario, modes: modes.length, kept, names: out.list(names) };
    const text = out.say(broken.length === 0 ? "start-other" : "start-other-broken", params);
    const open = modes.filter(({ consistency: { held, broken } }) => !held && broken === undefined);
    const undecided = out.say("start-undecided", { names: out.list(open.map(({ topology }) => topology)) });
    out.write(`${wrap(open.length === 0 ? text : text + undecided, out.width, "  ").join("\n")}\n`);
  }
  for (const entry of report.entries.filter(({ agreement }) => agreement === "missed")) {
    for (const problem of entry.problems) {
      const params = { entry: entryName(entry), problem: problemText(problem, language) };
      out.write(`${wrap(out.say("start-unexpected", params), out.width, "  ").map(out.red).join("\n")}\n`);
    }
  }
}

/** Prints what was measured just now, and the saved figures. */
function printFigures(out: Terminal, live: ReturnType<typeof quickFigures>, saved: Measurements): void {
  const figures = live.map(({ design, figure }) => {
    const { value, below } = figureText(figure, out.language);
    return below === "" ? `${design} ${value}` : `${design} ${value} (${below})`;
  });
  const seeds = counted("run", live[0]?.figure.seeds.length ?? 0, out);
  const now = out.say("designs-now", { seeds, figures: out.list(figures) });
  out.write(`\n${wrap(now, out.width, "  ").join("\n")}\n`);
  const rows = designRows(saved);
  if (rows.length === 0) return;
  out.write(`\n${out.bold(out.say("designs-long"))}\n`);
  printDesigns(out, rows, saved);
}

/** Prints the next steps: replay the smallest seed of the first problem, ask for the runs behind a cell, open the page. */
function printNext(
  out: Terminal,
  report: SuiteReport,
  { json, html }: { readonly json: string; readonly html: string },
): void {
  const shown = [...report.entries]
    .reverse()
    .find((entry) => entry.expectation.kind === "violates" && worstSeed(entry));
  const race = report.entries.find(
    ({ scenario, counts }) => scenario === "compaction-race" && counts.findings.length > 0,
  );
  const entry = race ?? shown;
  const seed = entry === undefined ? undefined : worstSeed(entry);
  const elsewhere = json === join(REPORT_FOLDER, REPORT_JSON) ? "" : ` --report ${shellWord(json)}`;
  const steps: [label: MessageId, command: string][] = [
    ["start-next-cell", `npx faultline why raft:read-index recovery${elsewhere}`],
    ["start-next-report", openCommand(html)],
  ];
  if (entry !== undefined && seed !== undefined) steps.unshift(["start-next-violation", replayOf(report, entry, seed)]);
  const width = Math.max(...steps.map(([label]) => displayWidth(out.say(label))));
  out.write("\n");
  for (const [label, command] of steps) out.write(`${fit(out.say(label), width)}  ${out.cyan(command)}\n`);
}
