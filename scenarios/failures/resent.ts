import { defineScenario, SECOND, type Scenario } from "../kit.ts";
import { familyOf, type Family } from "../../topologies/families.ts";

/** The scenarios in which designs send idempotent requests, each with the families of those designs. */
const ORIGINALS: ReadonlyMap<string, readonly Family[]> = new Map([
  ["failover", ["shared-disk", "wal-stream"]],
  ["double-failover", ["wal-stream"]],
  ["membership", ["raft"]],
  ["shard-chaos", ["sharded"]],
  ["failing-coordinator", ["sharded"]],
  ["add-replicas-struck", ["upgrade"]],
  ["upgrade-chaos", ["upgrade"]],
  ["upgrade-to-shards-struck", ["upgrade"]],
]);

export const RESENT_SCENARIOS: readonly string[] = [...ORIGINALS.keys()].map((name) => `resent-${name}`);

/** Returns the variant of a scenario in which idempotent requests arrive again, if it has one. */
export function resentVariantsOf(scenario: Scenario): Scenario[] {
  const { name, expectations } = scenario;
  const designs = ORIGINALS.get(name);
  if (designs === undefined) return [];
  return [
    defineScenario({
      name: `resent-${name}`,
      summary: `like ${name}, but idempotent requests arrive again, up to seconds later`,
      expectations: [...expectations].filter(([id, { kind }]) => kind === "holds" && designs.includes(familyOf(id))),
      drawsSettings: scenario.drawsSettings === true,
      plan: (random) => ({ ...scenario.plan(random), resentRequests: { copies: 2, within: 8 * SECOND } }),
    }),
  ];
}
