// @module-tag long
import { expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { huntSchedule } from "../../hunt/schedule.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { simulatePlan } from "../../runs/simulate-plan.ts";
import { topologies } from "../../topologies/families.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";

/** About half of these are tiny runs, which have few kinds of faults. */
const RUNS = 400;

test.each([...topologies])("a hunt hits %s with every kind of fault that it tolerates", async (id, design) => {
  const options = { drain: new NodeDrain(), answersOnly: true };
  const schedule = huntSchedule(design, await profileDesign(design, options));
  const plans = Array.from({ length: RUNS }, (_, index) => {
    const { scenario, seed } = schedule.runAt(index, 1);
    return drawPlan(scenario, id, seed);
  });
  const missing = new Set(design.faultModel.within.keys());
  const countMissing = ({ faults }: Plan): number =>
    [...missing].filter((kind) => faults.some(({ fault }) => fault.kind === kind)).length;
  // To save time, run only the plans with the most kinds that have not hit yet.
  for (;;) {
    const plan = plans.sort((a, b) => countMissing(b) - countMissing(a)).shift();
    if (plan === undefined || countMissing(plan) === 0) break;
    const { faults } = await simulatePlan(design, plan, options, undefined);
    // A fault beyond the model excuses the design, so its run does not test the claim.
    if (faults.some(({ beyond }) => beyond)) continue;
    for (const { planned, fate, injection } of faults) {
      const { kind } = planned.fault;
      // The careful shared disk tolerates lost locks by taking none, so that fault hits it without any effect.
      if (kind === "lost-locks" ? injection !== undefined : fate === "fired") missing.delete(kind);
    }
  }
  expect([...missing]).toEqual([]);
});
