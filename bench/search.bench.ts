/**
 * Searches for planted flaws as `faultline hunt` does, with this checkout or another, and counts the searches that find
 * their flaw. One search depends much on its seed, so compare versions by these counts, over several first seeds.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isChosen, readOptions, refuse } from "./options.ts";
import { listCoveragePoints } from "../hunt/coverage-points.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import type { SearchResult } from "./search/searcher.ts";
import { startSearcher, type Searcher } from "./search/start-searcher.ts";
import { CORRECT, FLAWED, type Target } from "./search/targets.ts";
import { bundleSources } from "./time-command.ts";

const groupOf = ({ name }: Target): string => name.slice(0, name.indexOf("/") + 1);

const USAGE = `usage: npm run bench search -- [options]
  --only NAME,...    only flaws whose names begin so: ${[...new Set(FLAWED.map(groupOf))].join(" ")}
  --seconds N        the most CPU time of each search (default 180)
  --runs N           the most runs of each search (default 100000)
  --seeds A,B,C      the first seeds, at least --runs apart (default 1)
  --checkout FOLDER  search with the version of Faultline that is built in this folder
  --correct          search the designs without a flaw; each finding is a false alarm or a bug to repair
  --scenarios        also print the runs and the CPU time of each scenario`;

const options = readOptions(USAGE, {
  only: { type: "string", default: "" },
  seconds: { type: "string", default: "180" },
  runs: { type: "string", default: "100000" },
  seeds: { type: "string", default: "1" },
  checkout: { type: "string", default: "." },
  correct: { type: "boolean", default: false },
  scenarios: { type: "boolean", default: false },
});
const seeds = options.seeds.split(",").map(Number);
const limits = { runs: Number(options.runs), seconds: Number(options.seconds) };

function describeResult({ runs, ended }: SearchResult): string {
  if (ended === undefined) return `nothing in ${runs} runs`;
  return `${ended.outcome} in run ${runs}, ${ended.scenario} --seed ${ended.seed}: ${ended.detail}`;
}

function printCoverage(design: string, { marks }: SearchResult): void {
  if (isOwnDesign(design)) return;
  const points = listCoveragePoints(design);
  const missed = points.filter((name) => !marks.includes(name));
  console.log(
    `    ${points.length - missed.length} of ${points.length} coverage points; missed: ${missed.join(" ") || "none"}`,
  );
}

function printScenarios({ scenarios }: SearchResult): void {
  for (const [name, { runs, seconds }] of Object.entries(scenarios))
    console.log(`    ${name.padEnd(32)}${String(runs).padStart(6)} runs${seconds.toFixed(1).padStart(8)} s`);
}

/** Searches from each first seed, and prints a row for each. */
async function searchTarget(target: Target, searcher: Searcher): Promise<SearchResult[]> {
  const folder = mkdtempSync(join(tmpdir(), "faultline-search-"));
  const subject = target.prepare(folder);
  const results: SearchResult[] = [];
  for (const seed of seeds) {
    const result = await searcher.search({ ...subject, ...limits, seed });
    const columns = [target.name.padEnd(48), `seed ${seed}`.padEnd(12), result.seconds.toFixed(1).padStart(6)];
    console.log(`  ${columns.join("")} s  ${describeResult(result)}`);
    if (options.correct) printCoverage(subject.design, result);
    if (options.scenarios) printScenarios(result);
    results.push(result);
  }
  rmSync(folder, { recursive: true });
  return results;
}

/** Each group gets a new process, so that its speed does not depend on the code that V8 compiled for other groups. */
async function searchGroup(group: string, targets: readonly Target[]): Promise<void> {
  const results: SearchResult[] = [];
  const searcher = await startSearcher(options.checkout);
  for (const target of targets) results.push(...(await searchTarget(target, searcher)));
  searcher.stop();
  const outcomes = results.flatMap(({ ended }) => ended?.outcome ?? []);
  const found = outcomes.filter((outcome) => outcome === "found").length;
  console.log(`${group} ${found} of ${results.length} searches had a finding\n`);
  if (outcomes.length > (options.correct ? 0 : found)) process.exitCode = 1;
}

if (!seeds.every(Number.isSafeInteger) || !(limits.runs > 0 && limits.seconds > 0)) refuse(USAGE);
// A search gives its runs consecutive seeds, so two searches from close seeds would not be independent.
if (seeds.some((seed, place) => seeds.slice(0, place).some((other) => Math.abs(seed - other) < limits.runs)))
  refuse(`the first seeds must be at least ${limits.runs} apart`);
const chosen = (options.correct ? CORRECT : FLAWED).filter(({ name }) => isChosen(name, options.only));
if (chosen.length === 0) refuse(`no name begins with ${options.only}\n${USAGE}`);
// Models import the checkout's library.
bundleSources(options.checkout);
for (const group of new Set(chosen.map(groupOf))) {
  const targets = chosen.filter((target) => groupOf(target) === group);
  await searchGroup(group, targets);
}
