import { PlanError } from "../../runs/plans/plan-error.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../runs/run.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { topologyNamed } from "../catalogue.ts";

/** Returns the topology that a plan names. @throws PlanError if it is unknown */
export function topologyOf(plan: Plan): Topology {
  const topology = topologyNamed(plan.topology);
  if (topology === undefined) throw new PlanError(`the plan's topology '${plan.topology}' is unknown`);
  return topology;
}

/** Runs a plan on its topology and judges the run. @throws PlanError if the topology is unknown */
export async function runPlan(plan: Plan, options: RunPlanOptions): Promise<RunReport> {
  return runPlanOn(topologyOf(plan), plan, options);
}
