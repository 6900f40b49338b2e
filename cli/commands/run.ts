import { setFlagsFromString } from "node:v8";
import { isDataFile } from "../files/scenario-word.ts";
import { SeedThread } from "../workers/worker-pool.ts";
import { workerProgram } from "../workers/worker-program.ts";
import type { Command } from "../terminal/command.ts";

export const run: Command = {
  name: "run",
  help: [
    ["faultline run SCENARIO", "help-run"],
    ["faultline run --suite SUITE", "help-run-suite"],
    ["  --topology T", "help-run-topology"],
    ["  --seeds N", "help-run-seeds"],
    ["  --seed S", "help-run-seed"],
    ["  --seed-base B", "help-run-seed-base"],
    ["  --time 10m", "help-run-time"],
    ["  --bail", "help-run-bail"],
    ["  --workers N", "help-workers"],
    ["  --shard I/N", "help-run-shard"],
    ["  --blob FILE", "help-run-blob"],
    ["  --cases FOLDER", "help-run-cases"],
    ["  --resume FILE", "help-run-resume"],
    ["  --reporter REPORTER", "help-reporter"],
    ["  --reporter REPORTER=FILE", "help-reporter-file"],
    [""],
    ["faultline run TRACE", "help-trace"],
    ["  --unit UNIT", "help-trace-unit"],
    ["  --columns COLUMN=NAME,...", "help-trace-columns"],
    ["  --most N", "help-trace-most"],
    ["  --speed-up N", "help-trace-speed-up"],
    ["  --clients N", "help-trace-clients"],
    [""],
    ["", "help-run-exit-codes"],
  ],

  async run(words, context) {
    const started = isDataFile(words[0] ?? "") ? beginReplay() : undefined;
    // Loaded only now, so that the thread loads its program at the same time.
    const { runAsAsked } = await import("../run/run-and-report.ts");
    return runAsAsked(words, context, started);
  },
};

/** The newest version of Node whose V8 is known to have the option below, as in cli/faultline.js. V8 prints an error if it lacks one. */
const NEWEST_WITH_OPTION = 26;

/** Starts the thread that replays a trace. It loads its program while this thread reads the trace, which may take as long. */
function beginReplay(): SeedThread {
  // A long replay keeps most of what it creates, so V8 would let the heap grow far. Collecting earlier saves a twentieth of the memory.
  const major = Number.parseInt(process.versions.node, 10);
  if (major <= NEWEST_WITH_OPTION) setFlagsFromString("--heap-growing-percent=60");
  return SeedThread.early(workerProgram);
}
