import type { Drain } from "../../host/drain.ts";
import { recordRun, type Surroundings } from "../../explain/recording/record-run.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import { readRecordedReruns } from "../../explain/story/reruns/recorded-reruns.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { completeScenario } from "../../scenarios/definition/complete-scenario.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitScenario } from "../../scenarios/fitted.ts";
import type { ToEngineRoom } from "./messages.ts";

/** The requested scenario does not exist in this build. */
export class UnknownScenarioError extends Error {
  override readonly name = "UnknownScenarioError";
}

/**
 * Executes the run that the page has requested.
 *
 * @throws UnknownScenarioError
 * @throws PlanError for an unknown topology
 */
export async function carryOut({ subject, wanted, finding }: ToEngineRoom, around: Surroundings): Promise<RunOutcome> {
  const plan = await planOf(subject, around.drain);
  const withReruns = { ...around, reruns: { known: readRecordedReruns() } };
  return (await recordRun(plan, wanted === "recording" ? wanted : "verdict", withReruns, finding)).outcome;
}

/** @throws UnknownScenarioError @throws PlanShapeError for an invalid draft */
export async function planOf(subject: ToEngineRoom["subject"], drain: Drain): Promise<Plan> {
  if ("plan" in subject) return subject.plan;
  if ("draft" in subject) {
    const { name, draft, topology, seed } = subject;
    return parsePlan(drawPlan(completeScenario({ name, plan: draft }), topology, seed));
  }
  if (subject.drawn !== undefined) return { ...subject.drawn, topology: subject.topology };
  const design = topologyNamed(subject.topology);
  const scenario = scenarios.get(subject.scenario);
  if (scenario === undefined)
    throw new UnknownScenarioError(`there is no scenario '${subject.scenario}' in this build`);
  const fitted =
    design === undefined
      ? scenario
      : await fitScenario(scenario, design, (depth) => profileDesign(design, { drain }, depth));
  return drawPlan(fitted, subject.topology, subject.seed);
}
