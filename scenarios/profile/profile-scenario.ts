/** Lets a command replay what a profile begins with, because a hunt ends there if the design does not start. */

import type { Plan } from "../../runs/plans/plan.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { FAULT_FREE, faultFreePlan, PROFILE_SCENARIO } from "./profile-plan.ts";

/**
 * Users write the rules and the methods of an application themselves, and should not wait for a profile after each mistake.
 * So its hunt begins with this run, which also makes the final reads. Returns undefined for other designs.
 */
export function planTrialOfRules(design: Topology): Plan | undefined {
  if (realProgramOf(design)?.mayHaveApplications !== true || design.workload === undefined) return undefined;
  return { ...faultFreePlan(design), healing: { after: 2 * FAULT_FREE, core: 0 } };
}

export function profileScenarioOf(design: Topology): Scenario {
  return {
    name: PROFILE_SCENARIO,
    summary: "the nodes start, and one client makes a few operations without faults",
    claims: [],
    expectations: new Map(),
    plan: () => planTrialOfRules(design) ?? faultFreePlan(design),
  };
}
