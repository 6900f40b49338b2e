/**
 * Measures the speed of native servers. PostgreSQL must reach a fixed number of runs in a hunt. Redis and etcd are compared
 * with another checkout, and both run the first plans of this checkout's hunt. It needs Debian's packages of the three.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { thisThread } from "../hunt/plan-runner.ts";
import { huntSchedule } from "../hunt/schedule.ts";
import { findTopology } from "../loading/find-topology.ts";
import { loadTopology } from "../loading/load-topology.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { surveyDesign } from "../scenarios/design-survey.ts";
import { print } from "./measure.ts";
import { preparePostgres } from "./native/postgresql.ts";
import { readOptions, refuse } from "./options.ts";
import { timeCommand } from "./time-command.ts";
import { timeHunt } from "./time-hunt.ts";

const SERVERS = [
  { name: "redis", program: "/usr/bin/redis-server", adapter: "./examples/redis/alone.mjs", runs: 30 },
  { name: "etcd", program: "/usr/bin/etcd", adapter: "./bench/native/etcd.mjs", runs: 8 },
] as const;

const POSTGRES = { program: "/usr/lib/postgresql/15/bin/postgres", runs: 40, runsPerMinute: 20 } as const;

/** More plans are drawn than run, because an older version cannot read those with newer fields. */
const PLANS_PER_RUN = 4;

const USAGE = `usage: npm run bench native -- [options]
  --against FOLDER  a built checkout of the version to compare with; without it, only postgresql is measured
  --only NAME       only postgresql or redis (one node each), or etcd (three nodes)
  --seed S          the first seed of the hunt (default 1)
  --runs N          the measured runs (default 40 for postgresql, 30 for redis, and 8 for etcd)
  --goal RATIO      fail unless this checkout is so many times as fast (default 1.5)`;

/** What native/run-plans.mjs prints. */
interface Timing {
  /** The places of the plans that the checkout could not read. */
  readonly skipped: readonly number[];
  readonly seconds: number;
  readonly succeeded: number;
  readonly struck: number;
}

async function drawPlans(adapter: string, firstSeed: number, count: number): Promise<Plan[]> {
  await loadTopology(adapter);
  const design = findTopology(adapter);
  const schedule = huntSchedule(design, await surveyDesign(design, thisThread));
  const plans: Plan[] = [];
  for (let turn = 0; plans.length < count; turn++) {
    const { scenario, seed, kind } = schedule.runAt(turn, firstSeed);
    // Older versions cannot run the items of the checklist.
    if (kind !== undefined) continue;
    const plan = drawPlan(scenario, "./design.mjs", seed);
    // Older versions withhold this fault, so the two runs would differ.
    if (!plan.faults.some(({ fault }) => fault.kind === "sync-failure" && fault.mode === "marked-clean"))
      plans.push(plan);
  }
  return plans;
}

function timePlans(root: string, adapter: string, plans: readonly Plan[], runs: number): Timing {
  const folder = mkdtempSync(join(tmpdir(), "faultline-native-"));
  process.on("exit", () => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(resolve(root), join(folder, "node_modules/faultline"));
  cpSync(adapter, join(folder, "design.mjs"));
  cpSync("bench/native/run-plans.mjs", join(folder, "run-plans.mjs"));
  writeFileSync(join(folder, "plans.json"), JSON.stringify({ plans, runs }));
  const { status, stdout, stderr } = spawnSync(process.execPath, ["run-plans.mjs"], { cwd: folder, encoding: "utf8" });
  return status === 0 ? (JSON.parse(stdout) as Timing) : refuse(`${root}: ${stderr.trim()}`);
}

function describeTiming({ seconds, succeeded, struck }: Timing, runs: number): string {
  return `${(runs / seconds).toFixed(2)} runs per processor second; ${succeeded} operations succeeded, ${struck} faults struck`;
}

/** The time includes the start of the command, the adapter check, and all processes of the server. */
function huntPostgres(seed: string, wanted: string): void {
  if (!existsSync(POSTGRES.program)) refuse(`${POSTGRES.program} is missing; install the package postgresql-15`);
  const folder = mkdtempSync(join(tmpdir(), "faultline-native-"));
  process.on("exit", () => rmSync(folder, { recursive: true }));
  const design = preparePostgres(folder);
  const { verdict, runs, seconds } = timeHunt({
    title: "postgresql",
    root: ".",
    folder,
    design,
    seed,
    runs: wanted,
    tries: 0,
  });
  const rate = (60 * runs) / seconds;
  console.log(`postgresql, a hunt of ${runs} runs, ${verdict}, Node ${process.versions.node}`);
  print([
    ["this checkout", `${rate.toFixed(1)} runs per processor minute (at least ${POSTGRES.runsPerMinute} are wanted)`],
  ]);
  if (verdict !== "nothing-found" || rate < POSTGRES.runsPerMinute) process.exitCode = 1;
}

const options = readOptions(USAGE, {
  against: { type: "string" },
  only: { type: "string" },
  seed: { type: "string", default: "1" },
  runs: { type: "string" },
  goal: { type: "string", default: "1.5" },
});
const { against = "", only = against === "" ? "postgresql" : undefined } = options;
const hasPostgres = only === undefined || only === "postgresql";
const servers = SERVERS.filter(({ name }) => against !== "" && name === (only ?? name));
const areCounts = [options.seed, options.runs ?? "1"].every((count) => /^[1-9]\d*$/.test(count));
if ((servers.length === 0 && !hasPostgres) || !areCounts || !(Number(options.goal) > 0)) refuse(USAGE);
if (servers.length > 0 && !existsSync(join(against, "dist/lib/test.js")))
  refuse(`${against} is no built checkout; run npm ci there`);
for (const { name, program } of servers)
  if (!existsSync(program)) refuse(`${program} is missing; install the package ${name}-server`);

// This bundles the sources again if they have changed.
timeCommand(".", ["--version"]);
if (hasPostgres) huntPostgres(options.seed, options.runs ?? String(POSTGRES.runs));
for (const { name, adapter, runs: usualRuns } of servers) {
  const runs = Number(options.runs ?? usualRuns);
  const plans = await drawPlans(adapter, Number(options.seed), PLANS_PER_RUN * (runs + 1));
  const other = timePlans(against, adapter, plans, runs);
  const common = plans.filter((_, index) => !other.skipped.includes(index));
  const own = timePlans(".", adapter, common, runs);
  const ratio = other.seconds / own.seconds;
  console.log(`${name}, ${runs} runs, ${other.skipped.length} plans skipped, Node ${process.versions.node}`);
  print([
    [against, describeTiming(other, runs)],
    ["this checkout", describeTiming(own, runs)],
    ["ratio", `${ratio.toFixed(2)} (at least ${options.goal} is wanted)`],
  ]);
  if (ratio < Number(options.goal)) process.exitCode = 1;
}
