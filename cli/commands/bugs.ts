import { excludedBugs, excludedDesignBugs, plantedBugs, plantedDesignBugs } from "../../scenarios/bugs/catalogue.ts";
import type { PlantedBug, PlantedDesignBug } from "../../scenarios/bugs/planted-bug.ts";
import { bugTitle, exclusionReason } from "../../messages/bugs.ts";
import { numberOfWorkers, oneOf } from "../../terminal/arguments.ts";
import type { CrashJob, CrashJobResult } from "../crash/crash-messages.ts";
import { CrashPool } from "../crash/crash-pool.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { counted, findingTitle } from "../../explain/describe-problem.ts";
import { displayWidth, highlighted, wrap, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { crashWorkerProgram } from "../../files/worker-program.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { WORKERS_OPTION } from "../../terminal/syntax.ts";
import { circumstances, problemText, replayCommand, unsyncedLines, writeIndented } from "../crash/crash-failure.ts";
import { printHeading } from "../shell/rows.ts";

export const bugs = defineCommand({
  name: "bugs",
  forms: [
    { usage: "", help: "help-bugs" },
    { usage: "--list", help: "help-bugs-list", options: { list: {} } },
    {
      usage: "ST-2",
      help: "help-bugs-one",
      options: {
        times: { help: "help-bugs-times" },
        workers: WORKERS_OPTION,
      },
    },
  ],
  maxWords: 1,

  async run({ values: { list, times, workers }, words: [id] }, context) {
    const excluded = allExcluded.filter((bug) => id === undefined || bug.id === id);
    const chosen = id === undefined ? [...allBugs.values()] : excluded.length === 0 ? [oneOf("bug", id, allBugs)] : [];
    if (list === true) {
      for (const bug of chosen) printTitle(context.out, bug);
      return ExitCode.AS_EXPECTED;
    }
    // With `--times`, run one bug at a time, because CPU time can only be measured for the whole process.
    const lanes = Math.min(numberOfWorkers(workers), times === true ? 1 : chosen.length);
    if (id === undefined) printWrapped(context.err, context.err.say("bugs-take-minutes"));
    return hunt(chosen, excluded, Math.max(1, lanes), times === true, context);
  },
});

/** Bugs that cannot occur here, with the reasons. */
const allExcluded = [...excludedBugs, ...excludedDesignBugs];

/** The planted bugs of the engine and of the designs. */
const allBugs: ReadonlyMap<string, PlantedBug | PlantedDesignBug> = new Map<string, PlantedBug | PlantedDesignBug>([
  ...plantedBugs,
  ...plantedDesignBugs,
]);

async function hunt(
  chosen: readonly (PlantedBug | PlantedDesignBug)[],
  excluded: typeof allExcluded,
  workers: number,
  timed: boolean,
  { out, interrupted }: CommandContext,
): Promise<number> {
  printHeading(out, "bugs", counted("bug", chosen.length, out.language), counted("worker", workers, out.language));
  const pool = new CrashPool({ workers, program: crashWorkerProgram, interrupted });
  const results = new Map<string, CrashJobResult>();
  const waiting = chosen.map((bug) => bug.id);
  // Print results in the order of the list, each as soon as all earlier ones are printed.
  const printProgress = (): void => {
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      const result = results.get(next);
      const bug = allBugs.get(next);
      if (result === undefined || bug === undefined) return;
      waiting.shift();
      const time = timed ? [out.say("bug-time", { seconds: rounded(result.seconds) })] : [];
      const tries = [
        counted("topology" in bug ? "seed-tried" : "state-tried", result.states, out.language),
        ...time,
      ].join(" · ");
      printTitle(out, bug);
      if ("topology" in bug) printInDesign(out, bug, result, tries);
      else printInEngine(out, bug, result, tries);
    }
  };
  const jobs = chosen.map((bug): CrashJob => ({ kind: "hunt", workload: "", seed: 1, bug: bug.id }));
  await pool.run(jobs[Symbol.iterator](), {
    result: (result) => {
      results.set(result.job.bug ?? "", result);
      printProgress();
    },
    progress: () => undefined,
  });
  for (const bug of excluded) {
    printTitle(out, bug);
    const reason = exclusionReason(bug.id, bug.reason, out.language);
    writeIndented(out, out.say("bug-cannot-occur", { reason }), INDENT);
  }
  if (interrupted.aborted) {
    out.write(`  ${out.yellow(out.say("bugs-interrupted", { done: results.size, all: chosen.length }))}\n`);
    return ExitCode.INTERRUPTED;
  }
  const found = [...results.values()].filter(isCaught);
  const caught = found.length;
  if (timed && caught > 0) out.write(`  ${out.say("bug-times", timesOf(found))}\n`);
  const verdict = caught === chosen.length ? out.green("✔") : out.red("✘");
  if (chosen.length > 0) out.write(`  ${out.say("bugs-caught", { caught, all: chosen.length })} ${verdict}\n`);
  return caught === chosen.length ? ExitCode.AS_EXPECTED : ExitCode.VIOLATION;
}

function isCaught({ failures, shown }: CrashJobResult): boolean {
  return failures.length > 0 || shown !== undefined;
}

/** Returns the median and the longest time until a bug was caught. */
function timesOf(caught: readonly CrashJobResult[]): { readonly median: string; readonly longest: string } {
  const times = caught.map(({ seconds = 0 }) => seconds).sort((a, b) => a - b);
  return { median: rounded(times[Math.floor((times.length - 1) / 2)]), longest: rounded(times.at(-1)) };
}

function rounded(seconds = 0): string {
  return seconds.toFixed(1);
}

/** The column at which the case under a bug's line begins. */
const INDENT = 9;

function printTitle(out: Terminal, { id, title, source }: Pick<PlantedBug, "id" | "title" | "source">): void {
  const margin = " ".repeat(INDENT);
  const lines = wrap(margin + bugTitle(id, title, out.language), out.width, margin);
  const where = `(${source})`;
  const last = lines.at(-1) ?? "";
  if (displayWidth(last) + 1 + where.length > out.width) lines.push(margin + out.dim(where));
  else lines[lines.length - 1] = `${last} ${out.dim(where)}`;
  const [first = "", ...rest] = lines;
  out.write(`${[`  ${out.bold(id.padEnd(6))} ${first.trimStart()}`, ...rest].join("\n")}\n`);
}

/** Prints a text whose first word is the verdict. */
function printVerdict(out: Terminal, text: string, caught: boolean): void {
  const margin = " ".repeat(INDENT);
  const word = out.say(caught ? "bug-caught" : "bug-missed");
  const lines = wrap(margin + text, out.width, margin);
  out.write(`${highlighted(lines.join("\n"), word, caught ? out.green : out.red)}\n`);
}

function printInDesign(out: Terminal, bug: PlantedDesignBug, { shown }: CrashJobResult, tries: string): void {
  const { scenario } = bug.hunt;
  if (shown === undefined) {
    printVerdict(out, out.say("bug-missed-by", { missed: out.say("bug-missed"), scenario, tries }), false);
    return;
  }
  const { seed, findings } = shown;
  const what = out.list(findings.map((kind) => findingTitle(kind, undefined, out.language)));
  const caught = out.say("bug-caught");
  printVerdict(out, out.say("bug-caught-by-seed", { caught, scenario, seed, what, tries }), true);
  const command = `npx faultline replay ${scenario} --design ${bug.topology.id} --seed ${seed}`;
  out.write(`${" ".repeat(INDENT)}${out.cyan(command)}\n`);
}

function printInEngine(out: Terminal, bug: PlantedBug, { failures: [failure] }: CrashJobResult, tries: string): void {
  if (failure === undefined) {
    const scenario = out.list([...new Set(bug.hunts.map(({ workload }) => workload))]);
    printVerdict(out, out.say("bug-missed-by", { missed: out.say("bug-missed"), scenario, tries }), false);
    return;
  }
  const place = circumstances(out, failure).join(out.language === "zh-CN" ? "；" : "; ") || out.say("crash-no-fault");
  const { workload } = failure;
  printVerdict(out, out.say("bug-caught-by-case", { caught: out.say("bug-caught"), workload, place, tries }), true);
  for (const line of unsyncedLines(out, failure)) writeIndented(out, line, INDENT);
  writeIndented(out, problemText(out, failure.problem), INDENT);
  out.write(`${" ".repeat(INDENT)}${out.cyan(replayCommand(failure, bug.id))}\n`);
}
