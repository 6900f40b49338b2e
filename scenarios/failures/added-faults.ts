import { MILLISECOND } from "../../host/time.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { ADDED_COMMON } from "../../topologies/definition/fault-model.ts";
import { failover } from "./failover.ts";
import { ANY_ROLE } from "../hazards/busy-cluster.ts";
import { defineScenario, drawFaults, type DrawnKind } from "../kit.ts";

/**
 * Mixes a kind of fault into those of `failover`. It is a new scenario, so that all existing seeds keep their plans.
 */
export function createFailoverWith(kind: DrawnKind): Scenario {
  return defineScenario({
    name: `failover-with-${kind}`,
    summary: `the same as failover, with the fault ${kind} in addition`,
    expectations: [...failover.expectations].filter(([, expectation]) => expectation.kind === "holds"),
    plan(random, seed) {
      const { faults = [], ...plan } = failover.plan(random, seed);
      const span = Math.max(100 * MILLISECOND, ...faults.map(({ at }) => at));
      const added = drawFaults(random(`faults/${kind}`), { classes: [kind], roles: ANY_ROLE, span, longest: 2 * span });
      return { ...plan, faults: [...faults, ...added].sort((a, b) => a.at - b.at) };
    },
  });
}

export const addedFaultScenarios: readonly Scenario[] = ADDED_COMMON.map(createFailoverWith);
