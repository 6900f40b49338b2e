/**
 * One property, five designs, all hazards: whatever plan is drawn, the design keeps its promises. fast-check shrinks a plan that
 * breaks one, and prints its story with the command that replays it. Each design has a file, so that they run side by side.
 *
 *     FAULTLINE_PLANS=1000 FAULTLINE_PROPERTY_SEED=random npx vitest run test/topologies/hazards
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { planArbitrary, runPlan as runAndTell } from "../../../library/test/index.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { HAZARDS } from "../../../scenarios/hazards/all.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { plansToTry } from "../../support/thorough.ts";
import { OCCURS } from "./occurrence.ts";

const HUNTED = HAZARDS.flatMap(({ id, hunt }) => (id === "lag" || hunt === undefined ? [] : { id, hunt }));

/** The property. A run that has judged nothing does not pass either. */
export async function keepsItsPromises(plan: Plan): Promise<void> {
  const { verdict, findings, remarks } = await runAndTell(plan);
  expect(verdict, [...findings.map(({ text }) => text), ...remarks].join("\n")).toBe("holds");
}

/** Tests the property on the careful modes of a design. It would prove little if the hazards did not occur, so they are counted. */
export function testUnderHazards(modes: readonly string[], occurs = OCCURS): void {
  test.each(HUNTED)(
    "under the hazard $id, which occurs in three of eight plans or more",
    { timeout: 0 },
    async (hazard) => {
      const numRuns = plansToTry(10, 50);
      const needed = Math.floor((3 * numRuns) / 8);
      let occurred = 0;
      const plans = fc.oneof(...modes.map((mode) => planArbitrary(hazard.hunt.name, mode)));
      const property = fc.asyncProperty(plans, async (plan) => {
        // A whole trace takes time, so it is kept only until enough plans have shown the hazard.
        if (occurred < needed) {
          const trace = new RetainedTrace();
          const report = await runPlan(plan, { drain: new NodeDrain(), trace, unmeasured: true });
          if (occurs[hazard.id](report, trace.records, plan.topology.startsWith("shared-disk:"))) occurred++;
          if (report.verdict === "holds" && conclusionOf(report).gaps.length === 0) return;
        }
        await keepsItsPromises(plan);
      });
      await fc.assert(property, { numRuns });
      expect(occurred, "plans in which the hazard occurred").toBe(needed);
    },
  );
}
