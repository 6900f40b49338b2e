import { join } from "node:path";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { comparison } from "../../scenarios/comparison-suite.ts";
import { build } from "../build.ts";
import { printOverview } from "../compare/print-overview.ts";
import { findMeasurements, MEASUREMENTS_JSON } from "../compare/saved-measurements.ts";
import { checkWritable, writeOutput } from "../files/output-file.ts";
import { reportPage } from "../files/report-page.ts";
import { REPORT_FOLDER, REPORT_HTML, REPORT_JSON } from "../files/saved-report.ts";
import { counted } from "../reporters/wording.ts";
import { MAX_SEEDS, requestSuite } from "../run/run-options.ts";
import { seedsToRun, SuiteRun, type SuiteRequest } from "../run/suite-runner.ts";
import { numberOfWorkers, wholeNumber } from "../terminal/arguments.ts";
import { defineCommand, type CommandContext } from "../terminal/command.ts";
import { exitCodeOf } from "../terminal/exit-code.ts";
import { Progress } from "../terminal/progress.ts";
import { WORKERS_OPTION } from "../terminal/syntax.ts";
import { workerProgram } from "../workers/worker-program.ts";

/** Runs all designs under the four hazards, recommends one, and writes a report page with the evidence. */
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
    const own = findMeasurements(join(folder, MEASUREMENTS_JSON));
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
      counted("run", seedsToRun(request), out),
      counted("worker", request.workers, out),
      out.say("console-build", { build }),
    ];
    out.write(`${title.join(" · ")}\n`);
    const report = await runQuietly(request, context);
    if (report.ended === "interrupted") {
      const done = report.entries.reduce((sum, { counts }) => sum + counts.seeds, 0);
      out.write(`${out.yellow(out.say("console-interrupted-after", { done, all: seedsToRun(request) }))}\n`);
      return exitCodeOf(report);
    }
    const whole: SuiteReport = own === undefined ? report : { ...report, measurements: own };
    const [json, html] = [join(folder, REPORT_JSON), join(folder, REPORT_HTML)];
    writeOutput(json, `${JSON.stringify(whole)}\n`);
    writeOutput(html, reportPage(whole));
    printOverview(out, report, comparedBy(whole), folder);
    return exitCodeOf(report);
  },
});

async function runQuietly(request: SuiteRequest, { err, interrupted }: CommandContext): Promise<SuiteReport> {
  const progress = new Progress(err, seedsToRun(request));
  try {
    const suiteRun = new SuiteRun(request, {
      program: workerProgram,
      interrupted,
      onResult: (result, unexpected) => progress.advance(result.verdict === "violated", unexpected),
    });
    return await suiteRun.run();
  } finally {
    progress.clear();
  }
}
