import { defineScenario, type Scenario } from "../kit.ts";
import { failover } from "./failover.ts";
import { raftChaos } from "../raft/raft-chaos.ts";

/**
 * Returns a variant of a scenario in which each machine's CPU, disk and network have a fixed random delay. Only the
 * expectations that a mode holds are kept.
 */
function ranked(scenario: Scenario): Scenario {
  const { name, expectations, claims } = scenario;
  return defineScenario({
    name: `ranked-${name}`,
    summary: `like ${name}, but each machine's processor, disk and network are late by a fixed, random time`,
    claims,
    expectations: [...expectations].filter(([, { kind }]) => kind === "holds"),
    plan: (random) => ({ ...scenario.plan(random), priorities: true }),
  });
}

/**
 * Suites split their seeds between each original and its ranked variant, because some bugs show in only one of the two.
 */
export const rankedScenarios: readonly Scenario[] = [failover, raftChaos].map(ranked);
