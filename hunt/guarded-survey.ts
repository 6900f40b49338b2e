import { makeSurvey, type PlanRunner, type SurveyRequest } from "./plan-runner.ts";
import { NodeDrain } from "../host/nodejs/drain.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { isSlowProgram } from "../runs/program-run.ts";
import type { DesignSurvey } from "../scenarios/survey/design-survey.ts";
import { calmPlan } from "../scenarios/survey/survey-plan.ts";
import { planTrialOfRules } from "../scenarios/survey/survey-scenario.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { Attempt } from "./search.ts";

class SurveyStopped extends Error {}

/**
 * Leaves a survey to `run`, which the command line executes on a worker with a watchdog.
 *
 * @returns the run instead that could not be judged, if there was one; undefined if the user has interrupted the survey
 */
export async function surveyGuarded(
  design: Topology,
  request: SurveyRequest,
  run: PlanRunner,
): Promise<DesignSurvey | Attempt | undefined> {
  const plan = calmPlan(design);
  const isSlow = isSlowProgram(design);
  const trial = request === "begin" && isSlow ? planTrialOfRules(design) : undefined;
  if (trial !== undefined) {
    const result = await run(trial);
    if (result === undefined || result.verdict === "failed") return result && { number: 0, plan: trial, run: result };
  }
  const tried = await run(plan, undefined, { surveys: request, triesOnce: !isSlow });
  if (tried === undefined) return undefined;
  // No plan of a slow program runs twice, so a survey that hangs is blamed on the given plan.
  if (isSlow) return tried.verdict === "failed" ? { number: 0, plan, run: tried } : tried.survey;
  return tried.hasFailedRun === false ? tried.survey : findFailedRun(design, request, run);
}

/** Surveys on this thread, where an endless loop could not be stopped. So each plan is passed to `run` first. */
async function findFailedRun(
  design: Topology,
  request: SurveyRequest,
  run: PlanRunner,
): Promise<DesignSurvey | Attempt | undefined> {
  let failed: Attempt | undefined;
  const beforeRun = async (plan: Plan): Promise<void> => {
    const tried = await run(plan);
    if (tried?.verdict === "failed") failed = { number: 0, plan, run: tried };
    if (tried === undefined || failed !== undefined) throw new SurveyStopped();
  };
  try {
    return await makeSurvey(design, request, { drain: new NodeDrain(), beforeRun });
  } catch (error) {
    if (error instanceof SurveyStopped) return failed;
    throw error;
  }
}
