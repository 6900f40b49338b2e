/** Says which plans of a server may begin from the disks of an earlier set-up; see `runs/set-up-once.ts`. */
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { toleratesRestarts } from "../faults/excuse.ts";
import type { DrawnPlan, Scenario } from "../scenario.ts";
import type { Plan } from "./plan.ts";

/** One random run in this many begins from empty disks, because a bug may need a cluster that was never restarted. */
const EMPTY_EVERY = 16;

/** Such a run begins with a restart of all nodes, so the design must tolerate that. */
export function allowPreparedDisks(design: Topology): Pick<Plan, "preparedDisks"> {
  const preparedDisks = realProgramOf(design)?.preparedDisks;
  return preparedDisks !== undefined && toleratesRestarts(design.faultModel) ? { preparedDisks } : {};
}

/** @param isRandom whether the scenario draws its plans at random, unlike an item of the checklist */
export function withPreparedDisks(scenario: Scenario, design: Topology, isRandom: boolean): Scenario {
  const allowed = allowPreparedDisks(design);
  if (allowed.preparedDisks === undefined) return scenario;
  return {
    ...scenario,
    plan(random, seed) {
      const plan = scenario.plan(random, seed);
      // A scenario that returns a saved plan must repeat that plan's run.
      if ("schema" in plan || needsFirstStart(plan)) return plan;
      return isRandom && random("prepared-disks").chance(1, EMPTY_EVERY) ? plan : { ...plan, ...allowed };
    },
  };
}

/** A drawn setting may shape the files. Each combination would need its own set-up, which costs more than a first start. */
function needsFirstStart({ faults = [], disks, drawnSettings = [] }: DrawnPlan): boolean {
  return (
    faults.some(({ fromStart }) => fromStart === true) || disks.syncsFirstStart === false || drawnSettings.length > 0
  );
}

/** Returns the plan for a case. It says for certain how its run began, so that no later version decides otherwise. */
export function fixStart(plan: Plan, beganPrepared = false): Plan {
  const { preparedDisks: _, ...fromEmptyDisks } = plan;
  return beganPrepared ? { ...plan, preparedDisks: "always" } : fromEmptyDisks;
}
