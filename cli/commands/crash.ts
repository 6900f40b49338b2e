import { NodeDrain } from "../../host/nodejs/drain.ts";
import { parseOutcome } from "../../runs/crash/states/describe-outcome.ts";
import { CALL_FAULTS, isFaultName, type InjectedFault } from "../../runs/crash/engine/call-faults.ts";
import { ErrorExplorer } from "../../runs/crash/engine/explore-errors.ts";
import { RotExplorer } from "../../runs/crash/engine/explore-rot.ts";
import { WIDE_DAMAGES, type FileDamage } from "../../runs/crash/engine/file-damage.ts";
import { Explorer, type CrashFailure, type ExploredModel, type CrashSite } from "../../runs/crash/engine/explore.ts";
import { crashWorkloads, findWorkload } from "../../runs/crash/engine/workloads.ts";
import { replayCrash, ReplayError } from "../../runs/crash/engine/replay-crash.ts";
import type { CrashWorkload } from "../../runs/crash/engine/workload.ts";
import { plantedBugs } from "../../scenarios/bugs/catalogue.ts";
import { COSTS } from "../../runs/crash/engine/costs.ts";
import { NamedStream } from "../../sim/random.ts";
import { didYouMean, givenOptions, numberOfWorkers, oneOf, wholeNumber } from "../../terminal/arguments.ts";
import { CRASH_MODELS, crashJobs, DEFAULT_BOUND, type CrashScope } from "../crash/crash-jobs.ts";
import type { CrashJob, CrashJobResult } from "../crash/crash-messages.ts";
import { CrashPool } from "../crash/crash-pool.ts";
import { CrashTally } from "../crash/crash-tally.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { counted } from "../../explain/describe-problem.ts";
import { jobName, loadExploration, saveExploration } from "../crash/saved-exploration.ts";
import { labelled, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { crashWorkerProgram } from "../../files/worker-program.ts";
import { isScenarioFile } from "../../loading/scenario-word.ts";
import { MAX_SEED } from "../inputs/choose.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { crashLibraries, LIBRARY_FORM } from "../crash/crash-library.ts";
import {
  DEFAULT_SEED,
  describeCrash,
  printFailure,
  problemText,
  replayCommand,
  writeIndented,
} from "../crash/crash-failure.ts";
import { printHeading } from "../shell/rows.ts";

const LONG_BOUND = 150;
const LONG_STATES = 1_000_000;
const FAILURES_SHOWN = 3;
/** The minimum time between two saves of a long exploration, in milliseconds. */
const SAVE_EVERY = 30_000;

interface Settings extends CrashScope {
  readonly workers: number;
  /** The file from which the exploration resumes and to which it saves its progress. */
  readonly file: string | undefined;
}

export const crash = defineCommand({
  name: "crash",
  forms: [
    {
      usage: "[--workload] [--model] [--bound] [--seed] [--workers]",
      help: "help-crash",
      options: {
        workload: { value: "W", help: "help-crash-workload" },
        model: { value: "M", help: "help-crash-model" },
        bound: { value: "N" },
        seed: { value: "S" },
        workers: { value: "N" },
        bug: { value: "ID", hidden: true },
      },
    },
    {
      usage: "--long [--states]",
      help: "help-crash-long",
      options: {
        long: {},
        states: LIBRARY_FORM.options.states,
        resume: { value: "FILE", writes: "progress", help: "help-crash-resume" },
      },
    },
    {
      usage: "--workload --point --state [--then]",
      help: "help-crash-state",
      options: {
        point: { value: "K" },
        state: { value: "S" },
        then: { value: "K:S" },
      },
    },
    { usage: "--workload --fault", help: "help-crash-fault", options: { fault: { value: "K:FAULT" } } },
    { usage: "--workload --point --rot", help: "help-crash-rot", options: { rot: { value: "FILE:POSITION:BIT" } } },
    LIBRARY_FORM,
  ],
  maxWords: Infinity,

  async run(parsed, context) {
    const [file] = parsed.words;
    if (file !== undefined) {
      if (!isScenarioFile(file)) throw new UsageError(text("error-extra-word", { command: "crash", word: file }));
      const other = givenOptions(parsed).find((name) => !(name in LIBRARY_FORM.options));
      if (other !== undefined) throw new UsageError(text("error-exclusive", { one: file, other: `--${other}` }));
      return crashLibraries(parsed, context);
    }
    const ofFiles = givenOptions(parsed).find((name) => name in LIBRARY_FORM.options && name !== "states");
    if (ofFiles !== undefined) throw new UsageError(text("error-needs-workload-file", { option: ofFiles }));
    const { long, ...values } = parsed.values;
    const { workload, model, point } = values;
    if (workload !== undefined && workload !== COSTS) known(workload);
    if (values.bug !== undefined) oneOf("bug", values.bug, plantedBugs);
    const models = model === undefined ? [...CRASH_MODELS.values()] : [oneOf("model", model, CRASH_MODELS)];
    const seed = values.seed === undefined ? DEFAULT_SEED : wholeNumber("seed", values.seed, 0, MAX_SEED);
    if (point !== undefined || values.fault !== undefined) {
      if (workload === undefined) {
        const option = point === undefined ? "fault" : "point";
        throw new UsageError(text("error-needs-option", { option, other: "workload" }));
      }
      return replay(workload, models[0] ?? "strict", seed, values, context);
    }
    for (const option of ["state", "then", "rot"] as const) {
      if (values[option] !== undefined) throw new UsageError(text("error-needs-option", { option, other: "point" }));
    }
    const isLong = long === true || values.states !== undefined;
    const bound = isLong ? LONG_BOUND : DEFAULT_BOUND;
    const states = values.states === undefined ? LONG_STATES : wholeNumber("states", values.states, 1, 1e9);
    return explore(
      {
        workloads: workload === undefined ? [...crashWorkloads.keys()] : [workload],
        drawn: workload === undefined,
        models,
        seed,
        bound: values.bound === undefined ? bound : wholeNumber("bound", values.bound, 1, 100_000),
        workers: numberOfWorkers(values.workers),
        states: isLong ? states : undefined,
        bug: values.bug,
        file: values.resume,
      },
      context,
    );
  },
});

/** Looks up a built-in workload. @throws UsageError */
function known(name: string): CrashWorkload {
  const found = findWorkload(name, (stream) => new NamedStream(stream));
  if (found !== undefined) return found;
  oneOf("workload", name, crashWorkloads);
  throw new UsageError(text("error-unknown-name", { what: "workload", name }));
}

/** Yields the jobs that are not done yet. */
function* without(done: ReadonlySet<string>, jobs: Iterable<CrashJob>): Generator<CrashJob> {
  for (const job of jobs) if (!done.has(jobName(job))) yield job;
}

async function explore(settings: Settings, { out, err, interrupted }: CommandContext): Promise<number> {
  const { workloads, models, seed, workers, states: goal, bound, bug, file } = settings;
  const about = JSON.stringify({ workloads, models, seed, bound, bug });
  const saved = file === undefined ? undefined : loadExploration(file, about);
  const library = counted("workload", workloads.length, out.language);
  const explored = settings.drawn ? out.say("crash-and-random", { workloads: library }) : workloads.join(", ");
  printHeading(
    out,
    "crash",
    explored,
    models.join(", "),
    out.say("replay-seed", { seed }),
    counted("worker", workers, out.language),
  );
  if (goal !== undefined && goal >= LONG_STATES) printWrapped(err, err.say("console-takes-minutes"));
  const tally = new CrashTally(out, err, goal);
  const done = new Set(saved?.done);
  if (saved !== undefined) tally.restore(saved.tally);
  let savedAt = performance.now();
  const save = (): void => {
    if (file !== undefined) saveExploration(file, about, { done: [...done], tally: tally.save() });
    savedAt = performance.now();
  };
  const pool = new CrashPool({ workers, program: crashWorkerProgram, interrupted });
  try {
    if (goal === undefined || tally.distinct < goal) {
      await pool.run(without(done, crashJobs(settings)), {
        result: (result: CrashJobResult) => {
          tally.add(result);
          done.add(jobName(result.job));
          if (performance.now() - savedAt >= SAVE_EVERY) save();
          if (goal !== undefined && tally.distinct >= goal) void pool.stop();
        },
        progress: (tried) => {
          tally.progress(tried);
        },
      });
    }
  } finally {
    tally.clear();
    save();
  }
  tally.print(interrupted.aborted);
  const [first] = tally.failures;
  if (first !== undefined) {
    const more = tally.failures.length - FAILURES_SHOWN;
    for (const failure of tally.failures.slice(0, FAILURES_SHOWN)) printFailure(out, failure);
    if (more > 0) out.write(`  ${out.say("crash-more", { count: more })}\n`);
    out.write(`\n${out.say("console-replay")}\n  ${out.cyan(replayCommand(first, settings.bug))}\n`);
  }
  if (interrupted.aborted) return ExitCode.INTERRUPTED;
  return first === undefined ? ExitCode.AS_EXPECTED : ExitCode.VIOLATION;
}

/** Repeats a single case and prints its result. */
async function replay(
  workload: string,
  model: ExploredModel,
  seed: number,
  values: Readonly<Record<string, string | undefined>>,
  { out }: CommandContext,
): Promise<number> {
  const { point, state, then, fault, rot, bug } = values;
  printHeading(out, "crash", workload, model, out.say("replay-seed", { seed }));
  const plant = bug === undefined ? {} : (plantedBugs.get(bug)?.plant ?? {});
  const drain = new NodeDrain();
  const failures: CrashFailure[] = [];
  if (fault !== undefined) {
    const injected = parseFault(fault);
    const explorer = new ErrorExplorer(known(workload), { drain, model, seed, every: 1, bound: 30, ...plant });
    failures.push(...(await explorer.inject(injected)).failures);
  } else if (rot !== undefined) {
    const explorer = new RotExplorer(known(workload), { drain, seed, moments: 1, bits: 1, ...plant });
    const report = await explorer.tryOne(wholeNumber("point", point ?? "", 1), parseDamage(rot));
    if (report.damages === 0) throw new UsageError(text("error-crash-byte", { text: rot }));
    failures.push(...report.failures);
  } else if (state === undefined) {
    const call = wholeNumber("point", point ?? "", 1);
    const options = { drain, model, seed, bound: 100_000, nestedEvery: 0, nestedBound: 0, maxFailures: 3, ...plant };
    const report = await new Explorer(known(workload), { ...options, onlyCall: call }).explore();
    if (report.points === 0) throw new UsageError(text("error-crash-call", { call, calls: report.calls }));
    out.write(`  ${out.say("crash-states-after", { states: report.distinct, call })}\n`);
    failures.push(...report.failures);
  } else {
    const crashes = [{ call: wholeNumber("point", point ?? "", 1), outcome: parseState("state", state) }];
    if (then !== undefined) crashes.push(parseThen(then));
    return replayFailure(out, { workload, model, seed, crashes, bug, plant });
  }
  for (const failure of failures) printFailure(out, failure);
  if (failures.length === 0) out.write(`  ${out.say("crash-recovered")} ${out.green("✔")}\n`);
  return failures.length === 0 ? ExitCode.AS_EXPECTED : ExitCode.VIOLATION;
}

/** A crash to repeat, with the planted bug, if any, and the classes that plant it. */
interface Replayed {
  readonly workload: string;
  readonly model: ExploredModel;
  readonly seed: number;
  readonly crashes: readonly Pick<CrashSite, "call" | "outcome">[];
  readonly bug: string | undefined;
  readonly plant: object;
}

async function replayFailure(out: Terminal, { workload, model, seed, crashes, bug, plant }: Replayed): Promise<number> {
  let told;
  try {
    told = await replayCrash(known(workload), { drain: new NodeDrain(), model, seed, crashes, ...plant });
  } catch (error) {
    if (error instanceof ReplayError) throw new UsageError(error.said);
    throw error;
  }
  told.crashes.forEach(({ call, text: last, survived }, index) => {
    writeIndented(out, describeCrash(out, { call, text: last, outcome: crashes[index]?.outcome }, index), 2);
    for (const message of survived ?? []) out.write(`    ${out.dim(out.render(message))}\n`);
  });
  out.write(`  ${out.say("crash-writes", told.promised)}\n`);
  if (told.problem === undefined) {
    out.write(`  ${out.say("crash-recovered")} ${out.green("✔")}\n`);
    return ExitCode.AS_EXPECTED;
  }
  out.write(`  ${labelled(out.say("crash-violated"), out.red, problemText(out, told.problem))}\n`);
  const failure = {
    workload,
    seed,
    model,
    crashes: crashes.map(({ call, outcome }) => ({ call, outcome, text: "" })),
    problem: told.problem,
  };
  out.write(`\n${out.say("console-replay")}\n  ${out.cyan(replayCommand(failure, bug))}\n`);
  return ExitCode.VIOLATION;
}

function parseState(option: string, given: string): number[] | undefined {
  if (given === "kill") return undefined;
  const outcome = parseOutcome(given);
  if (outcome !== undefined) return outcome;
  throw new UsageError(text("error-crash-state", { option, text: given }), text("error-crash-state-example"));
}

function parseThen(given: string): { readonly call: number; readonly outcome: number[] | undefined } {
  const [, call, state] = /^(\d+):(.+)$/.exec(given) ?? [];
  if (call === undefined || state === undefined) throw new UsageError(text("error-crash-then", { text: given }));
  return { call: wholeNumber("then", call, 1), outcome: parseState("then", state) };
}

function parseFault(given: string): InjectedFault {
  const [, call, fault] = /^(\d+):(.+)$/.exec(given) ?? [];
  if (call === undefined || fault === undefined || !isFaultName(fault)) {
    const known = [...CALL_FAULTS.keys()];
    throw new UsageError(
      text("error-crash-fault", { text: given }),
      ...didYouMean(fault ?? "", known),
      text("error-crash-fault-example", { names: known.join(", ") }),
    );
  }
  return { call: wholeNumber("fault", call, 1), text: "", fault };
}

function parseDamage(given: string): FileDamage {
  const [, path, position, word = ""] = /^(.+):(\d+):(\w+)$/.exec(given) ?? [];
  const how = /^[0-7]$/.test(word) ? Number(word) : WIDE_DAMAGES.find((name) => name === word);
  if (path === undefined || position === undefined || how === undefined) {
    throw new UsageError(text("error-crash-rot", { text: given }), text("error-crash-rot-example"));
  }
  return { path, position: wholeNumber("rot", position, 0), how };
}
