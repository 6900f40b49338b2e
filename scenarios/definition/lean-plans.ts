/**
 * Lean plans find more bugs per second: they skip work that has little to do with most bugs of a protocol. They never
 * replace the others, because some bugs need frequent flushes, five nodes or a long time after the last fault.
 */
import type { DrawnPlan, Scenario } from "../../runs/scenario.ts";

/** How a scenario's plans are made lean. */
export interface Leanness {
  /** How many of every three plans are lean. If all were, a bug that needs a full plan would never be found. */
  readonly thirds: 1 | 2;
  /** Whether a lean plan is limited to three nodes. It must be false if faults or operator actions need more nodes. */
  readonly threeNodes: boolean;
}

/**
 * The scenarios with a share of lean plans, which catch more bugs per second there. `failover` and `long-outages` have
 * none, because the bugs of a shared disk need compactions. No bug is planted in an upgrade, so most of those plans
 * stay full.
 */
export const LEANNESS: ReadonlyMap<string, Leanness> = new Map([
  ["raft-chaos", { thirds: 2, threeNodes: true }],
  ["ranked-raft-chaos", { thirds: 2, threeNodes: true }],
  ["membership", { thirds: 2, threeNodes: false }],
  ["upgrade-chaos", { thirds: 1, threeNodes: false }],
  ["shard-chaos", { thirds: 2, threeNodes: false }],
  ["lost-answers", { thirds: 2, threeNodes: false }],
  ["moving-accounts", { thirds: 2, threeNodes: false }],
]);

/** With these limits, an engine hardly ever flushes, compacts or reopens a table. */
const ROOMY_ENGINE = { writeBufferBytes: 65_536, blockCacheBytes: 65_536, maxOpenTables: 64, manifestBytes: 65_536 };
/** Enough client steps after healing to show the damage of the last fault. The final reads follow in any case. */
const FAULT_FREE_STEPS = 5;

/** Returns a plan with the same clients and faults that takes less time to run. */
export function leanPlan(plan: DrawnPlan, { threeNodes }: Pick<Leanness, "threeNodes">): DrawnPlan {
  const { cluster, healing, faults = [] } = plan;
  const replicas = threeNodes ? Math.min(cluster.replicas, 2) : cluster.replicas;
  return {
    ...plan,
    cluster: { ...cluster, replicas, engine: { ...cluster.engine, ...ROOMY_ENGINE } },
    // Do not shorten a plan without faults, because it tests what breaks during long normal operation.
    ...(healing === undefined || faults.length === 0 ? {} : { healing: { ...healing, calmSteps: FAULT_FREE_STEPS } }),
  };
}

/** Returns a scenario with its share of lean plans, if it has one. */
export function withLeanPlans(scenario: Scenario): Scenario {
  const leanness = LEANNESS.get(scenario.name);
  if (leanness === undefined) return scenario;
  return {
    ...scenario,
    plan(random) {
      const plan = scenario.plan(random);
      return random("lean").chance(leanness.thirds, 3) ? leanPlan(plan, leanness) : plan;
    },
  };
}
