import { runPlan } from "../../scenarios/run-plan.ts";
import { beforeAll, expect, test } from "vitest";
import type { SeedJob } from "../../cli/workers/worker-messages.ts";
import { WorkerPool } from "../../cli/workers/worker-pool.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { scenarios, topologies } from "../../scenarios/catalogue.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { fingerprintRuns } from "../../scenarios/fingerprint-suite.ts";
import { firstDivergence } from "../../sim/divergence.ts";
import { StepLog } from "../../sim/step-log.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { bundled } from "../cli/support/faultline.ts";
import { workerProgram } from "../cli/support/worker-program.ts";
import { plansToTry } from "../support/thorough.ts";

/** test:browser and test:node-versions run the same seeds in other JavaScript engines. */
const SEEDS = plansToTry(6, 200);

beforeAll(bundled, 120_000);

const nameOf = ({ scenario, topology, seed }: SeedJob): string => `${scenario} ${topology} ${seed}`;

async function onThisThread(jobs: readonly SeedJob[]): Promise<Map<string, string>> {
  const seen = new Map<string, string>();
  for (const job of jobs) {
    const plan = drawPlan(scenarios.get(job.scenario) as Scenario, job.topology, job.seed);
    const { verdict, fingerprint, nodeDigest } = await runPlan(plan, { drain: new NodeDrain() });
    seen.set(nameOf(job), `${verdict} ${fingerprint} ${nodeDigest}`);
  }
  return seen;
}

async function onAnotherThread(jobs: readonly SeedJob[]): Promise<Map<string, string>> {
  const seen = new Map<string, string>();
  const pool = new WorkerPool({ workers: 1, program: workerProgram });
  await pool.run(jobs, (result) => {
    // A single worker runs its jobs in order.
    const job = jobs[seen.size] as SeedJob;
    expect(job.seed).toBe(result.seed);
    seen.set(nameOf(job), `${result.verdict} ${result.fingerprint} ${result.nodeDigest}`);
  });
  return seen;
}

test(`${SEEDS} seeds give the same runs in reversed order and in another thread`, { timeout: 0 }, async () => {
  const jobs = fingerprintRuns(SEEDS);
  const [first, again] = [await onThisThread(jobs), await onAnotherThread([...jobs].reverse())];
  const mismatches = [...first].filter(([job, result]) => again.get(job) !== result);
  expect(mismatches).toEqual([]);
  expect(again.size).toBe(SEEDS);
  // If all seeds gave the same run, the comparison would prove nothing.
  expect(new Set(first.values()).size).toBe(SEEDS);
});

test("keeping the trace and a log of steps does not change a run", async () => {
  // The test is about the recording and not about the scenario, so one mode of each design and a few steps are enough.
  const designs = new Map([...topologies.keys()].map((id) => [id.split(":")[0], id]));
  for (const topology of designs.values()) {
    const whole = drawPlan(scenarios.get("compaction-race") as Scenario, topology, 11);
    const plan = { ...whole, clients: whole.clients.map((each) => ({ ...each, steps: each.steps.slice(0, 30) })) };
    const drain = new NodeDrain();
    const steps = [new StepLog(), new StepLog()] as const;
    const bare = await runPlan(plan, { drain });
    const traced = await runPlan(plan, { drain, trace: new RetainedTrace(), steps: steps[0] });
    await runPlan(plan, { drain, steps: steps[1], batch: 1 });
    expect(traced).toEqual(bare);
    expect(firstDivergence(...steps)).toBeUndefined();
    expect(steps[0].length).toBe(bare.events);
  }
});

test("a seed creates the same situation for every topology", () => {
  for (const scenario of scenarios.values()) {
    const plans = [...scenario.expectations.keys()].map((topology) => drawPlan(scenario, topology, 5));
    const situations = new Set(plans.map((plan) => JSON.stringify({ ...plan, topology: "" })));
    expect(situations.size, scenario.name).toBe(1);
    expect(drawPlan(scenario, "single", 6)).not.toEqual(drawPlan(scenario, "single", 5));
  }
});
