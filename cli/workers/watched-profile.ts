import { NodeDrain } from "../../host/nodejs/drain.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { workerProgram } from "../../files/worker-program.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { isSlowProgram } from "../../runs/program-run.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { profileDesign, type DesignProfile, type ProfileDepth } from "../../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../../scenarios/profile/profile-plan.ts";
import { chooseDepth, fittedScenarios, fitToProfile, fitWithoutProfile } from "../../scenarios/fitted.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { interruption } from "../shell/interruption.ts";
import type { SeedJob, SeedResult } from "./worker-messages.ts";
import { WorkerPool } from "./worker-pool.ts";

/**
 * Profiles a design. Nothing could end an endless loop on this thread, so a user's design runs each plan on a watched
 * thread first.
 *
 * @returns the plan instead, if its run never came to an end there, or if a real program has failed before any fault
 * @throws the reason of the interruption, if the user has pressed Ctrl-C
 * @throws MessageError if a later run of a slow program's profile never came to an end
 */
export async function profileWatched(
  topology: string,
  depth: ProfileDepth = "basic",
): Promise<DesignProfile | { readonly unfinished: Plan }> {
  const design = findTopology(topology);
  if (isSlowProgram(design)) return profileOnWorker(design, { ...faultFreePlan(design), topology }, depth);
  let unfinished: Plan | undefined;
  const beforeRun = async (plan: Plan): Promise<void> => {
    if (!isOwnDesign(topology) || !isUnfinished(design, await runOnWorker({ ...plan, topology }))) return;
    unfinished = plan;
    throw new Error("a run of the survey did not end");
  };
  try {
    return await profileDesign(design, { drain: new NodeDrain(), beforeRun }, depth);
  } catch (error) {
    if (unfinished === undefined) throw error;
    return { unfinished };
  }
}

/** Runs no plan twice, unless the profile does not end. The given plan is blamed only if it fails by itself too. */
async function profileOnWorker(
  design: Topology,
  plan: Plan,
  depth: ProfileDepth,
): Promise<DesignProfile | { readonly unfinished: Plan }> {
  const result = await runOnWorker(plan, { profiles: depth });
  if (result?.profile !== undefined)
    return hasFailedWithoutFaults(design, result) ? { unfinished: plan } : result.profile;
  if (isUnfinished(design, await runOnWorker(plan))) return { unfinished: plan };
  // A replay of the plan would pass, although nothing that was asked for has run.
  const reason = result?.failure?.message ?? "";
  throw new MessageError(text("error-survey-unfinished", { topology: plan.topology, reason }));
}

async function runOnWorker(plan: Plan, more: Pick<SeedJob, "profiles"> = {}): Promise<SeedResult | undefined> {
  const { scenario, topology, seed } = plan;
  const job = { scenario, topology, seed, plan, unmeasured: true, ...more };
  let found: SeedResult | undefined;
  const { signal: interrupted } = interruption;
  await new WorkerPool({ workers: 1, program: workerProgram, interrupted }).run(
    [job],
    (result) => void (found = result),
  );
  interrupted.throwIfAborted();
  return found;
}

function isUnfinished(design: Topology, result: SeedResult | undefined): boolean {
  return result?.data === undefined || result.repeated === true || hasFailedWithoutFaults(design, result);
}

/** The profile of a program that does not start shows nothing, so the items of the checklist would seem not to fit it. */
function hasFailedWithoutFaults(design: Topology, { verdict, faults }: SeedResult): boolean {
  return realProgramOf(design) !== undefined && verdict === "failed" && faults.every(({ fired }) => fired === 0);
}

/**
 * Like `fitScenario`, but with a watchdog. If a run of the profile hangs or fails, the returned scenario has that run's plan for
 * every seed, so that a replay shows why.
 */
export async function fitWatched(scenario: Scenario, topology: string): Promise<Scenario> {
  if (!fittedScenarios.includes(scenario)) return fitWithoutProfile(scenario, findTopology(topology));
  const profile = await profileWatched(topology, chooseDepth(scenario));
  if (!("unfinished" in profile)) return fitToProfile(scenario, findTopology(topology), profile);
  return { ...scenario, plan: () => ({ ...profile.unfinished, chanceSeed: profile.unfinished.seed }) };
}
