/** Lets a command replay what a survey begins with, because a hunt ends there if the design does not start. */

import type { Scenario } from "../runs/scenario.ts";
import type { Topology } from "../topologies/topology.ts";
import { calmPlan, SURVEY_SCENARIO } from "./survey-plan.ts";

export function surveyScenarioOf(design: Topology): Scenario {
  return {
    name: SURVEY_SCENARIO,
    summary: "the nodes start, and one client makes a few operations without faults",
    claims: [],
    expectations: new Map(),
    plan: () => calmPlan(design),
  };
}
