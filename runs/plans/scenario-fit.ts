/** Decides from the first plans of a scenario whether it can test a design. */

import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { drawPlan } from "./draw-plan.ts";
import type { Plan } from "./plan.ts";
import type { Scenario } from "../scenario.ts";
import { missingOperations } from "./supported-operations.ts";
import { fitToOperations } from "../fit-to-design.ts";
import { total } from "../results/tested.ts";

/** How many seeds and client steps to examine: enough to meet rare kinds of plans, within a tenth of a second. */
const MAX_SEEDS = 100;
const MAX_STEPS = 10_000;

/** Draws the plans of the first seeds. A seed for which the scenario throws is left to its run, which reports that. */
export function* firstPlans(scenario: Scenario, topology: string): Generator<Plan> {
  for (let seed = 1, steps = 0; seed <= MAX_SEEDS && steps < MAX_STEPS; seed++) {
    let plan: Plan;
    try {
      plan = drawPlan(scenario, topology, seed);
    } catch {
      continue;
    }
    yield plan;
    steps += total(plan.clients, (client) => client.steps.length);
  }
}

/** Whether a design supports some of a scenario's operations, and some of its faults if the scenario has any. */
export function canRun(scenario: Scenario, design: Topology): boolean {
  const isPossible = ({ fault }: Plan["faults"][number]): boolean =>
    fault.kind === "operator"
      ? design.actions.some(({ name }) => name === fault.action)
      : realProgramOf(design)?.unsupportedFaults?.includes(fault.kind) !== true;
  let [hasOperations, hasFaults, canInject] = [false, false, false];
  for (const plan of firstPlans(fitToOperations(scenario, design), design.id)) {
    // A load needs a prepared database, and a design does not declare whether it can prepare one.
    if (plan.load !== undefined) return false;
    if (plan.cluster.build === "old" && realProgramOf(design)?.upgrade === undefined) return false;
    if (plan.resentRequests !== undefined && design.isIdempotent === undefined) return false;
    hasOperations ||= missingOperations(plan, design).length === 0;
    hasFaults ||= plan.faults.length > 0;
    canInject ||= plan.faults.some(isPossible);
    if (hasOperations && canInject) return true;
  }
  return hasOperations && !hasFaults;
}

/**
 * Whether every plan of a scenario goes beyond a design's fault model: either the plan is `unbounded` and has a fault
 * outside the model, or its upgrades or all its faults are outside and would be withheld. Plans without faults are
 * ignored.
 */
export function isBeyondModel(scenario: Scenario, { id, faultModel }: Topology): boolean {
  const isBeyond = ({ fault: { kind } }: Plan["faults"][number]): boolean =>
    kind !== "operator" && !toleratesKind(faultModel, kind);
  let hasFaults = false;
  for (const { faults, unbounded } of firstPlans(scenario, id)) {
    if (faults.length === 0) continue;
    const lacksUpgrades = faults.some((planned) => planned.fault.kind === "upgrade" && isBeyond(planned));
    if (!lacksUpgrades && !(unbounded === true ? faults.some(isBeyond) : faults.every(isBeyond))) return false;
    hasFaults = true;
  }
  return hasFaults;
}
