import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { writeOutput } from "../../files/output-file.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { Sweep } from "../../scenarios/sweep/sweep.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import { shardedReadIndex } from "../../topologies/sharded/sharded.ts";
import { sharedDiskCareful } from "../../topologies/shared-disk/careful.ts";
import { walStreamSemi } from "../../topologies/wal-stream/wal-stream.ts";
import { designFolderOf, OrdinaryCommands, type OrdinaryCommand, type CommandFindings } from "./ordinary-commands.ts";
import { OWN_FAULT, type Baseline, type Effort, type FromJudge, type JudgedMutant, type ToJudge } from "./messages.ts";
import { activate, eventBegins, firstMutant, hasLooped, ranWhileLoading, watchReached } from "./switches.ts";

/** The modes that the gate sweeps. */
const SWEPT = [sharedDiskCareful, walStreamSemi, raftReadIndex, shardedReadIndex];

/**
 * The program that tests mutants one after the other. Its bundle contains them, and the parent process says which
 * mutant to enable.
 *
 * In `node judge.mjs BASELINES EFFORTS COUNT`, the two files hold the results of earlier processes, and COUNT is the
 * number of mutants. A baseline is a run of a command without any mutant. A process that starts with a mutant enabled
 * tests only that mutant, because it may have changed the state of the loaded modules.
 */

/** A command that injects at least MANY_FAULTS faults runs with SEEDS seeds instead of one. */
const SEEDS = 4;
const MANY_FAULTS = 8;
/** The max number of seeds per command. It applies if few commands reach a mutant and its time budget is not spent. */
const MAX_SEEDS = 40;
/**
 * The search for commands that a mutant affects may take this many times the mutant's time budget. A baseline that
 * reaches the mutant without effect counts SEARCH times its duration, and cached baselines count nothing.
 */
const SEARCH = 4;
/** A run counts as stuck if it takes this many times as many events as the same run without the mutant. */
const MAX_TIMES_EVENTS = 20;
const MIN_EVENTS = 200_000;

const [, , savedBaselines = "", savedEfforts = "", count = "0"] = process.argv;
const progress = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
new Worker(new URL("./watchdog.mjs", import.meta.url), { workerData: progress.buffer }).unref();

function noteProgress(): void {
  eventBegins();
  progress[0] = ((progress[0] ?? 0) + 1) | 0;
}

// Loading ends here: what the sweep's survey reaches must not count as code that ran while the program loaded.
watchReached(Number(count));
const swept = await sweepPlans(join(dirname(savedBaselines), "sweep.json"), noteProgress);
const commands = new OrdinaryCommands(swept, noteProgress);

const baselines = new Map<string, Baseline>();
for (const baseline of readJson(savedBaselines) as Baseline[]) baselines.set(baseline.name, baseline);
/** Includes costs measured with other bundles. That is safe, because they only decide the order of commands. */
const efforts = new Map(Object.entries(readJson(savedEfforts) as Record<string, Effort>));

function readJson(path: string): unknown {
  return JSON.parse(readFileSync(path, "utf8"));
}

function send(message: FromJudge): void {
  process.send?.(message);
}

/** Keep a reference to the real function, because a running simulation forbids calls of `process.cpuUsage`. */
const cpuUsage = process.cpuUsage.bind(process);

function processorTime(since?: NodeJS.CpuUsage): number {
  const { user, system } = cpuUsage(since);
  return (user + system) / 1e6;
}

/**
 * Runs a command without a mutant, unless the result is cached. A command that fails even then is recorded as reaching
 * no mutant, so it is never used.
 */
async function baselineOf(command: OrdinaryCommand, seed: number): Promise<Baseline> {
  const name = command.nameWith(seed);
  const known = baselines.get(name);
  if (known !== undefined) return known;
  const list = watchReached(Number(count));
  const begun = cpuUsage();
  const { alarm, events, faults, course } = await command.run(seed, Infinity, () => false);
  if (alarm !== undefined) console.error(`${name} judges no mutant, because it raises an alarm without any: ${alarm}`);
  const mutants = alarm === undefined ? list() : { reached: [], affected: [] };
  const baseline = { name, seconds: processorTime(begun), events, faults, course, ...mutants };
  baselines.set(name, baseline);
  efforts.set(name, baseline);
  send({ type: "baseline", baseline });
  return baseline;
}

interface Try {
  readonly command: OrdinaryCommand;
  readonly seed: number;
  readonly worth: number;
}

async function effortOf(command: OrdinaryCommand, seed: number): Promise<Effort> {
  return efforts.get(command.nameWith(seed)) ?? (await baselineOf(command, seed));
}

/**
 * Orders commands and seeds by injected faults per processor time, highest first. Additional faults, seeds and modes of
 * one scenario have diminishing weight, so that every scenario gets a turn.
 */
async function listTries(candidates: readonly OrdinaryCommand[]): Promise<Try[]> {
  const tries: Try[] = [];
  for (const command of candidates) {
    if (firstMutant !== undefined && !baselines.has(command.nameWith(1))) continue;
    const { faults, seconds } = await effortOf(command, 1);
    const seeds = command.drawn && faults >= MANY_FAULTS ? SEEDS : 1;
    // A run without faults tests something too.
    const worth = Math.sqrt(faults + 1) / seconds;
    for (let seed = 1; seed <= seeds; seed++) tries.push({ command, seed, worth: worth / seed });
  }
  const earlier = new Map<string, number>();
  return byWorth(
    byWorth(tries).map((each) => {
      const place = (earlier.get(each.command.family) ?? 0) + 1;
      earlier.set(each.command.family, place);
      return { ...each, worth: each.worth / place };
    }),
  );
}

function byWorth(tries: readonly Try[]): Try[] {
  return [...tries].sort((a, b) => b.worth - a.worth);
}

const orders = new Map<string, readonly Try[]>();

/**
 * Yields the commands and seeds to try on the mutants of a file. Commands that target the file's folder come first. The
 * other commands are measured only when needed, because that takes minutes. Last come more seeds of the commands that
 * reached the mutant.
 *
 * @param reaching the commands that have reached the mutant so far, each with the last seed that was tried
 */
async function* triesFor(file: string, reaching: ReadonlyMap<OrdinaryCommand, number>): AsyncGenerator<Try> {
  const folder = file.startsWith("engine/") ? "engine" : designFolderOf(file);
  for (const fitting of [true, false]) {
    const name = `${folder} ${fitting}`;
    const order =
      orders.get(name) ?? (await listTries(commands.all.filter((each) => each.testsFolder(folder) === fitting)));
    orders.set(name, order);
    yield* order;
  }
  const further = [...reaching].filter(([{ drawn }]) => drawn);
  for (let seed = 2; seed <= MAX_SEEDS; seed++) {
    for (const [command, last] of further) if (seed > last) yield { command, seed, worth: 0 };
  }
}

/**
 * Yields the runs that reach a mutant, with their baselines. Runs in which the mutant would change a value come first,
 * because the other runs can only reveal a missing side effect.
 */
async function* triesAt({ switch: mutant, file, budget }: ToJudge): AsyncGenerator<readonly [Try, Baseline]> {
  const reaching = new Map<OrdinaryCommand, number>();
  const unaffected: (readonly [Try, Baseline])[] = [];
  let searched = 0;
  for await (const each of triesFor(file, reaching)) {
    const { command, seed } = each;
    const isKnown = baselines.has(command.nameWith(seed));
    if (!isKnown && (firstMutant !== undefined || searched > SEARCH * budget)) continue;
    const baseline = await baselineOf(command, seed);
    const isReached = firstMutant !== undefined || baseline.reached.includes(mutant);
    if (isReached) reaching.set(command, seed);
    if (firstMutant !== undefined || baseline.affected.includes(mutant)) {
      yield [each, baseline];
      continue;
    }
    if (isReached) unaffected.push([each, baseline]);
    if (!isKnown) searched += baseline.seconds * (isReached ? SEARCH : 1);
  }
  yield* unaffected;
}

interface Trial {
  readonly judged: JudgedMutant;
  /** The cheapest run that reached the mutant. */
  readonly cheapest: Try | undefined;
}

interface Verdict {
  readonly judged: JudgedMutant;
  /** Whether this process can no longer judge another mutant. */
  readonly spoilt: boolean;
  /** Whether the mutant must be tested in a new process that has it enabled while modules load. */
  readonly load?: true;
}

async function judge(task: ToJudge): Promise<Verdict> {
  const { judged, cheapest } = await tryMutant(task);
  if (firstMutant !== undefined) return { judged, spoilt: true };
  if (judged.runs === 0 && ranWhileLoading(task.switch)) return { judged, spoilt: false, load: true };
  // Correct simulated code shares no state between runs, but a mutant may leak some. Detect that by repeating a
  // baseline run.
  const isIdle = judged.changed === 0 && judged.alarm === undefined && judged.seconds < task.budget;
  if (isIdle || cheapest === undefined || (await isRepeatable(cheapest))) return { judged, spoilt: false };
  const command = cheapest.command.nameWith(cheapest.seed);
  return { judged: { alarm: "nondeterministic: later runs differ", command, ...judged }, spoilt: true };
}

/** Runs one command after the other until one raises an alarm or the budget is spent. */
async function tryMutant(task: ToJudge): Promise<Trial> {
  const { switch: mutant, budget } = task;
  let judged: JudgedMutant = { seconds: 0, runs: 0, changed: 0 };
  let cheapest: Try | undefined;
  let min = Infinity;
  for await (const [each, baseline] of triesAt(task)) {
    const { command, seed } = each;
    if (baseline.seconds < min) [cheapest, min] = [each, baseline.seconds];
    const name = command.nameWith(seed);
    send({ type: "trying", command: name, soFar: judged });
    const { seconds, runs, changed } = judged;
    const begun = cpuUsage();
    const max = Math.max(MIN_EVENTS, baseline.events * MAX_TIMES_EVENTS);
    activate(mutant);
    const isOver = (): boolean => seconds + processorTime(begun) > budget;
    const { alarm, course } = await command.run(seed, max, isOver).catch(brokenOff);
    const found = hasLooped() ? "an endless loop" : alarm;
    activate(undefined);
    judged = {
      ...(found === undefined ? {} : { alarm: found, command: name }),
      seconds: seconds + processorTime(begun),
      runs: runs + 1,
      // A command that was stopped early is incomplete, so it cannot be compared with its baseline.
      changed: isOver() || course === baseline.course ? changed : changed + 1,
    };
    if (found !== undefined || judged.seconds >= budget) break;
  }
  return { judged, cheapest };
}

/** What a user sees if a command fails altogether. */
function brokenOff(error: unknown): Pick<CommandFindings, "alarm" | "course"> {
  return { alarm: `the command fails: ${String(error)}`, course: "" };
}

/** Whether a run without a mutant still goes as before. */
async function isRepeatable({ command, seed }: Try): Promise<boolean> {
  const { course } = await command.run(seed, Infinity, () => false);
  return course === (await baselineOf(command, seed)).course;
}

process.on("disconnect", () => process.exit());
process.on("message", (message: ToJudge) => {
  judge(message).then(
    (verdict) => send({ type: "judged", ...verdict }),
    (error: unknown) => {
      console.error(error);
      process.exit(OWN_FAULT);
    },
  );
});

/**
 * Returns the plans of the sweep's first pass. The first process of a bundle finds them and saves them in a file,
 * because a later one may start with a mutant, which would change what the survey sees.
 */
async function sweepPlans(path: string, onEvent: () => void): Promise<readonly Plan[]> {
  if (existsSync(path)) return JSON.parse(readFileSync(path, "utf8")) as Plan[];
  const plans: Plan[] = [];
  for (const topology of SWEPT) {
    const sweep = await new Sweep(topology).survey({ drain: new NodeDrain(), onEvent });
    for (let seed = 1; seed <= (sweep.pass ?? 0); seed++) plans.push(drawPlan(sweep, topology.id, seed));
  }
  writeOutput(path, JSON.stringify(plans));
  return plans;
}
