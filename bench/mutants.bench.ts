import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { computeBuildHash } from "../tooling/build-hash.js";
import { buildJudge } from "./mutants/build-judge.ts";
import { readHarmless } from "./mutants/harmless.ts";
import { instrument } from "./mutants/instrument.ts";
import { CommandRecords, JudgeProcess } from "./mutants/judge-process.ts";
import { describeMutant, drawSample, type Mutant } from "./mutants/mutant.ts";
import { loadResults, saveResults, type Results } from "./mutants/saved-results.ts";
import { printScore } from "./mutants/score.ts";
import { readOptions, refuse } from "./options.ts";

const USAGE = `usage: npm run mutants -- [options]
  --sample N       judge N mutants (default 200)
  --seed S         draw another sample (default 1)
  --file PATH      only mutants of a file or folder
  --mutant N,...   only these
  --budget S       processor time for each mutant, in seconds (default 10)
  --workers N      processes (default 1)
  --resume FILE    save results in FILE, and continue from them`;

const home = join(process.cwd(), "bench/mutants");
const own = readdirSync(home).filter((name) => name.endsWith(".ts"));

function wholeNumber(name: string, given: string): number {
  if (!/^\d{1,9}$/.test(given) || Number(given) < 1)
    refuse(`--${name} must be a whole number of at least 1, not '${given}'`);
  return Number(given);
}

/** Returns the mutants to judge. */
function choose(mutants: readonly Mutant[]): Mutant[] {
  const { file, mutant } = options;
  if (mutant !== undefined) {
    return mutant.split(",").map((text) => {
      const number = wholeNumber("mutant", text);
      return (
        mutants.find((each) => each.number === number) ??
        refuse(`there is no mutant ${number}: its code may have changed`)
      );
    });
  }
  const path = file?.replace(/\/$/, "");
  const inside = mutants.filter((each) => path === undefined || each.file === path || each.file.startsWith(`${path}/`));
  if (inside.length === 0) refuse(`no mutants in '${file}': name a file or folder of engine/ or topologies/`);
  return drawSample(inside, wholeNumber("sample", options.sample), seed);
}

/** Identifies the simulated sources and this program. */
function stateOfSources(): string {
  const hash = createHash("sha256").update(computeBuildHash(root));
  for (const name of own.sort()) hash.update(readFileSync(join(home, name)));
  return hash.digest("hex").slice(0, 12);
}

/** Returns the results of the file to resume, and makes sure that it can be written. */
function continued(): Results {
  const { resume } = options;
  if (resume === undefined) return new Map();
  try {
    const saved = loadResults(resume, circumstances);
    saveResults(resume, circumstances, saved);
    return saved;
  } catch (error) {
    return refuse((error as Error).message);
  }
}

function printJudged(): void {
  printScore(
    chosen.filter(({ number }) => results.has(number)),
    results,
    harmless,
  );
}

const options = readOptions(USAGE, {
  sample: { type: "string", default: "200" },
  seed: { type: "string", default: "1" },
  budget: { type: "string", default: "10" },
  workers: { type: "string", default: "1" },
  file: { type: "string" },
  mutant: { type: "string" },
  resume: { type: "string" },
  help: { type: "boolean", default: false },
});
if (options.help) {
  console.log(USAGE);
  process.exit();
}
const seed = wholeNumber("seed", options.seed);
const budget = wholeNumber("budget", options.budget);
const root = process.cwd();
const folder = join(root, "dist/bench/mutants-kept");
const state = stateOfSources();
const instrumented = await instrument(root, home, folder);
const harmless = readHarmless(join(home, "harmless.json"), instrumented.mutants, console.error);
const chosen = choose(instrumented.mutants);
const circumstances = { state, seed, budget };
const results = continued();
console.log(
  `${chosen.length} of ${instrumented.mutants.length} mutants, seed ${seed}, ${budget} s of processor time each`,
);

const judge = await buildJudge(root, folder, state, instrumented, chosen);
const records = new CommandRecords(judge);
const waiting = [...chosen.entries()].filter(([, { number }]) => !results.has(number));

async function work(): Promise<void> {
  const process_ = new JudgeProcess(judge, records, chosen.length);
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const [place, mutant] = next;
    const judged = await process_.judge({ switch: place, file: mutant.file, budget });
    results.set(mutant.number, judged);
    if (options.resume !== undefined) saveResults(options.resume, circumstances, results);
    const done = chosen.filter(({ number }) => results.has(number)).length;
    const outcome = judged.alarm === undefined ? "missed" : [judged.alarm, judged.command].filter(Boolean).join(" — ");
    console.error(`${done}/${chosen.length} ${judged.seconds.toFixed(1)} s ${describeMutant(mutant)}: ${outcome}`);
  }
  process_.end();
}

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => {
    printJudged();
    process.exit(130);
  });
}
await Promise.all(Array.from({ length: wholeNumber("workers", options.workers) }, work));
printJudged();
