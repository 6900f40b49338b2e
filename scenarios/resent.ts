import { defineScenario, SECOND, type Scenario } from "./kit.ts";

/** Between them, these scenarios cause the requests that the designs call idempotent. */
const ORIGINALS: ReadonlySet<string> = new Set([
  ...["failover", "double-failover", "membership", "shard-chaos", "failing-coordinator", "divided-members"],
  ...["add-replicas-struck", "upgrade-chaos", "upgrade-to-shards-struck"],
]);

/** Returns the variant of a scenario in which idempotent requests arrive again, if it has one. */
export function resentVariantsOf(scenario: Scenario): Scenario[] {
  const { name, expectations } = scenario;
  if (!ORIGINALS.has(name)) return [];
  return [
    defineScenario({
      name: `resent-${name}`,
      summary: `like ${name}, but idempotent requests arrive again, up to seconds later`,
      // A single node has no idempotent requests.
      expectations: [...expectations].filter(([design, { kind }]) => kind === "holds" && design !== "single"),
      plan: (random) => ({ ...scenario.plan(random), resentRequests: { copies: 2, within: 8 * SECOND } }),
    }),
  ];
}
