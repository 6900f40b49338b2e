import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import fc from "fast-check";
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { planArbitrary } from "../../../runs/shrink/plan-arbitrary.ts";
import { planSize } from "../../../runs/shrink/items.ts";
import carelessScenario from "../../cli/fixtures/careless.mjs";

const race = planArbitrary(scenarios.get("compaction-race") as Scenario, "shared-disk:as-written");
const register = planArbitrary(scenarios.get("register") as Scenario, "single");

test("a scenario draws a different plan each time, and the same ones for the same seed", () => {
  const [first, again] = [fc.sample(race, { seed: 5, numRuns: 20 }), fc.sample(race, { seed: 5, numRuns: 20 })];
  expect(again).toEqual(first);
  expect(new Set(first.map(({ seed }) => seed)).size).toBe(20);
  for (const plan of first) expect(parsePlan(plan)).toEqual(plan);
});

test.each([
  {
    failing: "a client with four steps",
    arbitrary: race,
    holds: (plan: Plan) => plan.clients.every(({ steps }) => steps.length < 4),
    min: 4,
  },
  { failing: "a plan with two faults", arbitrary: register, holds: (plan: Plan) => plan.faults.length < 2, min: 2 },
  // This would never end if simplifications could undo one another.
  { failing: "every plan", arbitrary: register, holds: () => false, min: 0 },
])("if $failing fails, shrinking ends with a counterexample of size $min", ({ arbitrary, holds, min }) => {
  const details = fc.check(fc.property(arbitrary, holds), { seed: 1, numRuns: 200 });
  expect(details.failed).toBe(true);
  expect(planSize(details.counterexample?.[0] as Plan)).toBe(min);
});

test(
  "the document's compaction race is found and shrunk to a few operations within 250 runs",
  { tags: ["slow"] },
  async () => {
    // Most plans of this scenario fail, and they are short.
    const careless = planArbitrary(carelessScenario, "shared-disk:as-written");
    let runs = 0;
    const vanished = async (plan: Plan): Promise<boolean> => {
      runs++;
      const { findings } = await runPlan(plan, { drain: new NodeDrain(), maxEvents: 100_000 });
      return findings.some(({ kind }) => kind === "table-vanished");
    };
    // fast-check does not limit the number of shrinking steps, so from this run on, every plan passes.
    const max = 250;
    const details = await fc.check(
      fc.asyncProperty(careless, async (plan) => runs >= max || !(await vanished(plan))),
      { seed: 1, numRuns: 100 },
    );
    const plan = details.counterexample?.[0] as Plan;
    expect(details.failed).toBe(true);
    expect(planSize(plan)).toBeLessThanOrEqual(25);
    // The plan is complete: saved to a file and read again, it shows the same.
    expect(await vanished(parsePlan(JSON.parse(JSON.stringify(plan))))).toBe(true);
  },
);
