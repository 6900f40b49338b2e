import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { ClientStep } from "../../../runs/plans/plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { LEANNESS, leanPlan } from "../../../scenarios/definition/lean-plans.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";

test.each([...LEANNESS.keys()])("%s draws both lean plans and full ones, and both can be saved", (name) => {
  const plans = Array.from({ length: 20 }, (_, seed) => drawPlan(scenarios.get(name) as Scenario, "single", seed));
  expect(plans.some(({ healing }) => healing?.calmSteps !== undefined)).toBe(true);
  expect(plans.some(({ cluster }) => (cluster.engine.writeBufferBytes ?? Infinity) < 65_536)).toBe(true);
  for (const plan of plans.slice(0, 4)) expect(parsePlan(plan)).toEqual(plan);
});

test("a client of a lean plan stops five steps after the last fault, but keeps a step that has its own time", async () => {
  const write = (value: number): ClientStep => ({
    wait: 10 * MILLISECOND,
    operation: { op: "write", key: "k", value: String(value), bytes: 10 },
  });
  const steps = [...Array.from({ length: 40 }, (_, value) => write(value)), { ...write(99), at: SECOND }];
  const scenario = completeScenario({
    plan: {
      clients: [{ name: "writer", workload: "register", steps }],
      faults: [{ fault: "pause", at: 50 * MILLISECOND, lasts: 100 * MILLISECOND }],
    },
  });
  const full = drawPlan(scenario, "single", 1);
  const lean = { ...full, ...leanPlan(full, { threeNodes: false }) };
  const { verdict, operations, faults } = await runPlan(lean, { drain: new NodeDrain() });
  const over = faults[0]?.injection?.to ?? NaN;
  const afterwards = operations.filter(({ by, invoked }) => by === "client" && invoked > over);
  expect(verdict).toBe("holds");
  expect(afterwards).toHaveLength(6);
  expect(afterwards.at(-1)?.input).toBe("99");
});
