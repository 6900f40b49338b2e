/**
 * Measures how many seeds of a small express test `faultline/node` runs in a second of CPU time, with all threads
 * and the warm-up counted: `npm run bench programs [SEEDS]`.
 */
import { strictEqual } from "node:assert";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { simulate, type Sim } from "../programs/node/index.ts";
import { print, cpuSeconds } from "./measure.ts";

const WANTED = 20;

const seeds = Number(process.argv[2] ?? 200);
// The bundle lies in dist/bench/programs/bench/.
const examples = join(import.meta.dirname, "../../../../examples");

/** The test of examples/bank/, with an idempotency key. */
async function countsOnce(sim: Sim): Promise<void> {
  await fetch("http://bank/balance");
  sim.drop("bank", "test");
  setTimeout(sim.heal, sim.random.between(0, 3_000));
  const request = { method: "POST", headers: { "Idempotency-Key": "deposit-1" } };
  const deposit = () => fetch("http://bank/deposit", { ...request, signal: AbortSignal.timeout(1_000) });
  while ((await deposit().catch(() => undefined)) === undefined) await sim.sleep(100);
  strictEqual(await (await fetch("http://bank/balance")).json(), 1);
}

if (!existsSync(join(examples, "node_modules/express"))) {
  const { status } = spawnSync("npm", ["ci", "--no-audit", "--no-fund"], { cwd: examples, stdio: "inherit" });
  if (status !== 0) throw new Error(`npm ci in ${examples} failed; the benchmark needs express`);
}

const before = cpuSeconds();
await simulate({ seeds, nodes: { bank: { file: join(examples, "bank/server.mjs") } } }, countsOnce);
const rate = seeds / (cpuSeconds() - before);

console.log(`express and fetch, ${seeds} seeds, Node ${process.versions.node}`);
print([
  ["seeds per CPU second", `${rate.toFixed(1)} (at least ${WANTED} are wanted)`],
  ["peak memory", `${Math.round(process.resourceUsage().maxRSS / 1_024)} MB`],
]);
if (rate < WANTED) process.exitCode = 1;
