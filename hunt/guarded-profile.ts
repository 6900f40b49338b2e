import { makeProfile, type PlanRunner, type SurveyRequest } from "./plan-runner.ts";
import { NodeDrain } from "../host/nodejs/drain.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { isSlowProgram } from "../runs/program-run.ts";
import type { DesignProfile } from "../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../scenarios/profile/profile-plan.ts";
import { planTrialOfRules } from "../scenarios/profile/profile-scenario.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { Attempt } from "./search.ts";

class ProfileStopped extends Error {}

/**
 * Leaves a profile to `run`, which the command line executes on a worker with a watchdog.
 *
 * @returns the run instead that could not be judged, if there was one; undefined if the user has interrupted the profile
 */
export async function profileGuarded(
  design: Topology,
  request: SurveyRequest,
  run: PlanRunner,
): Promise<DesignProfile | Attempt | undefined> {
  const plan = faultFreePlan(design);
  const isSlow = isSlowProgram(design);
  const trial = request === "begin" && isSlow ? planTrialOfRules(design) : undefined;
  if (trial !== undefined) {
    const result = await run(trial);
    if (result === undefined || result.verdict === "failed") return result && { number: 0, plan: trial, run: result };
  }
  const tried = await run(plan, undefined, { profiles: request, triesOnce: !isSlow });
  if (tried === undefined) return undefined;
  // No plan of a slow program runs twice, so a profile that hangs is blamed on the given plan.
  if (isSlow) return tried.verdict === "failed" ? { number: 0, plan, run: tried } : tried.profile;
  return tried.hasFailedRun === false ? tried.profile : findFailedRun(design, request, run);
}

/** Profiles on this thread, where an endless loop could not be stopped. So each plan is passed to `run` first. */
async function findFailedRun(
  design: Topology,
  request: SurveyRequest,
  run: PlanRunner,
): Promise<DesignProfile | Attempt | undefined> {
  let failed: Attempt | undefined;
  const beforeRun = async (plan: Plan): Promise<void> => {
    const tried = await run(plan);
    if (tried?.verdict === "failed") failed = { number: 0, plan, run: tried };
    if (tried === undefined || failed !== undefined) throw new ProfileStopped();
  };
  try {
    return await makeProfile(design, request, { drain: new NodeDrain(), beforeRun });
  } catch (error) {
    if (error instanceof ProfileStopped) return failed;
    throw error;
  }
}
