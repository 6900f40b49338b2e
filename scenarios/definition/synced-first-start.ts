import type { Scenario } from "../../runs/scenario.ts";
import { realProgramOf, type WithRealProgram } from "../../topologies/definition/real-program.ts";

/**
 * Linux writes dirty pages back within about half a minute, so a server in production has long had the files of its
 * first start. Without this, one missing sync there would fail every run that has a power loss, and hide all other bugs.
 * A plan that hits the first start, or that makes its own choice, stays as it is.
 */
export function withSyncedFirstStart(scenario: Scenario, design: WithRealProgram): Scenario {
  if (realProgramOf(design) === undefined) return scenario;
  return {
    ...scenario,
    plan(random, seed) {
      const plan = scenario.plan(random, seed);
      if (plan.faults?.some(({ fromStart }) => fromStart === true) === true) return plan;
      return { ...plan, disks: { syncsFirstStart: true, ...plan.disks } };
    },
  };
}
