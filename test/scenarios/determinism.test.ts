import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { beforeAll, expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { scenarios, scenariosOfDesigns } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { firstDivergence } from "../../sim/divergence.ts";
import { StepLog } from "../../sim/step-log.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { bundled } from "../cli/support/faultline.ts";
import { workerProgram } from "../cli/support/worker-program.ts";
import { runBackwardsOnWorker } from "../determinism/on-worker.ts";
import { runHere, samplePlans } from "../determinism/sample.ts";

beforeAll(bundled);

const sample = [...samplePlans()];

test("the sample that platforms compare has every scenario and every topology", () => {
  expect(new Set(sample.map(({ scenario }) => scenario))).toEqual(new Set(scenariosOfDesigns.map(({ name }) => name)));
  expect(sample.map(({ topology }) => topology)).toEqual(expect.arrayContaining([...topologies.keys()]));
});

// `npm run test:determinism` compares the whole sample.
test("seeds give the same runs in reversed order and in another thread", { tags: ["slow"] }, async () => {
  const plans = sample.slice(0, 6);
  const first = await runHere(plans, new NodeDrain());
  expect(await runBackwardsOnWorker(plans, workerProgram)).toEqual(first);
  // If all seeds gave the same run, the comparison would prove nothing.
  expect(new Set(first.map((line) => line.split(": ")[1])).size).toBe(plans.length);
});

test("keeping the trace and a log of steps does not change a run", { tags: ["slow"] }, async () => {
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

test("a seed creates the same situation for every topology", { tags: ["slow"] }, () => {
  for (const scenario of scenariosOfDesigns) {
    const plans = [...scenario.expectations.keys()].map((topology) => drawPlan(scenario, topology, 5));
    const situations = new Set(plans.map((plan) => JSON.stringify({ ...plan, topology: "" })));
    expect(situations.size, scenario.name).toBe(1);
    expect(drawPlan(scenario, "single", 6)).not.toEqual(drawPlan(scenario, "single", 5));
  }
});
