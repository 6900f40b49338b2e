/**
 * Measures whether a change of the drawn plans finds more bugs in the same processor time. It takes the mutants of
 * `topologies/` that change a value in at most a fifth of the runs, and the planted bugs that need a special scenario.
 * Its figure is the Mantel-Haenszel ratio of catches, by bug, with a 95 % interval from resampling bugs and runs.
 */
import { fork } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { computeBuildHash } from "../tooling/build-hash.js";
import { print } from "./measure.ts";
import { buildJudge } from "./mutants/build-judge.ts";
import { instrument } from "./mutants/instrument.ts";
import { drawSample } from "./mutants/mutant.ts";
import { appendToLog, readLog, type Attempt, type PlainRun, type Search, type Task } from "./plans/log.ts";
import { speedOf, type Side } from "./plans/speed.ts";
import { MODES, RICH, VARIANTS } from "./plans/trials.ts";

const USAGE = `usage: npm run bench plans -- [VARIANT...] [options]
  VARIANT        ${VARIANTS.join(", ")} (default ${RICH})
  --runs N       plans to run (default 1000)
  --sample N     mutants of topologies/ to draw (default 1000)
  --seed S       draws other plans and mutants (default 1)
  --hard N,...   also these mutants, such as those that npm run mutants catches late`;

function refuse(message: string): never {
  console.error(message);
  process.exit(254);
}

function readOptions() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        runs: { type: "string", default: "1000" },
        sample: { type: "string", default: "1000" },
        seed: { type: "string", default: "1" },
        hard: { type: "string" },
      },
    });
    const hard = values.hard?.split(",") ?? [];
    const wrong = [values.runs, values.sample, values.seed, ...hard].find((given) => !/^[1-9]\d{0,8}$/.test(given));
    if (wrong !== undefined) refuse(`'${wrong}' is not a whole number of at least 1\n${USAGE}`);
    const unknown = positionals.find((name) => !VARIANTS.includes(name));
    if (unknown !== undefined) refuse(`there is no variant '${unknown}'\n${USAGE}`);
    return {
      variants: positionals.length > 0 ? positionals : [RICH],
      ...{ runs: Number(values.runs), sample: Number(values.sample), seed: Number(values.seed) },
      hard: hard.map(Number),
    };
  } catch (error) {
    return refuse(`${(error as Error).message}\n${USAGE}`);
  }
}

/** Identifies the simulated sources and the hunter. */
function stateOfSources(): string {
  const hash = createHash("sha256").update(computeBuildHash(root));
  const home = join(root, "bench/plans");
  for (const name of readdirSync(home).sort()) hash.update(readFileSync(join(home, name)));
  return hash.digest("hex");
}

/** Starts the hunter again whenever a bug has ended it. */
async function hunt(bundle: string, task: Task): Promise<void> {
  for (;;) {
    const child = fork(join(bundle, "judge.mjs"), [JSON.stringify(task)], { execArgv: ["--max-old-space-size=3000"] });
    let last: Attempt | undefined;
    child.on("message", (attempt: Attempt) => (last = attempt));
    const [code] = (await once(child, "close")) as [number | null];
    if (code === 0) return;
    if (last === undefined) throw new Error("the hunter failed without a bug");
    appendToLog(task.log, { fatal: last });
  }
}

function printSpeeds(title: string, runs: readonly PlainRun[], searches: readonly Search[]): void {
  const found = searches.filter(({ caught }) => caught.length > 0);
  const catches = found.reduce((sum, { caught }) => sum + caught.length, 0);
  console.log(`\n${title}: ${found.length} of ${searches.length} were caught, ${catches} times in all`);
  const describe = (side: Side): string => {
    const { ratio, interval } = speedOf(runs, found, side);
    if (Number.isNaN(ratio) || interval === undefined) return "no catch".padEnd(22);
    return `${ratio.toFixed(2)} (${interval.low.toFixed(2)} to ${interval.high.toFixed(2)})`.padEnd(22);
  };
  print([
    ["", `${"with, against without".padEnd(22)}  alone, against unchanged plans`],
    ...variants.map((name) => {
      const among = describe((run) => (run.variants.includes(name) ? "measured" : "other"));
      const alone = describe((run) =>
        run.variants.length === 0 ? "other" : run.variants.join() === name ? "measured" : undefined,
      );
      return [name, `${among}  ${alone}`] as const;
    }),
  ]);
}

function printResults(path: string): void {
  const { runs, searches } = readLog(path);
  const meanSeconds = (some: readonly PlainRun[]): number =>
    some.reduce((sum, { seconds }) => sum + seconds, 0) / some.length;
  console.log(`${runs.length} runs without a bug; processor time of a run with a variant, against one without`);
  print(
    variants.map((name) => {
      const [withIt, without] = [true, false].map((has) => runs.filter((run) => run.variants.includes(name) === has));
      return [name, (meanSeconds(withIt ?? []) / meanSeconds(without ?? [])).toFixed(2)];
    }),
  );
  for (const { run, mode, variants: own, alarm } of runs) {
    if (alarm !== undefined)
      console.log(`  ${MODES[mode]?.join(" ")} seed ${firstSeed + run} ${own.join(" ")}: ${alarm}`);
  }
  console.log("\ncatches in the same processor time, with intervals of 95 %");
  const isMutant = ({ bug }: Search): boolean => typeof bug === "number";
  printSpeeds("mutants", runs, searches.filter(isMutant));
  const planted = searches.filter((search) => !isMutant(search));
  printSpeeds("planted bugs whose hunt is a special scenario", runs, planted);
}

const { variants, runs, sample, seed, hard } = readOptions();
const firstSeed = seed * 100_000;
const root = process.cwd();
const folder = join(root, "dist/bench/mutants-kept");
const instrumented = await instrument(root, join(root, "bench/mutants"), folder);
const ofDesigns = instrumented.mutants.filter(({ file }) => file.startsWith("topologies/"));
const named = hard.map(
  (number) => ofDesigns.find((each) => each.number === number) ?? refuse(`there is no mutant ${number} in topologies/`),
);
const chosen = [...new Set([...named, ...drawSample(ofDesigns, sample, seed)])];
const bundle = await buildJudge(root, folder, stateOfSources(), instrumented, chosen, "bench/plans/hunter.ts");
// The same command continues from this file after an interruption.
const log = join(bundle, `${[...variants, runs, seed].join("-")}.jsonl`);
await hunt(bundle, { log, variants, runs, firstSeed, mutants: chosen.map(({ number }) => number), hard });
printResults(log);
