import type { RandomStream } from "../../host/random.ts";
import type { DrawnPlan, Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import type { Enrichment } from "./enrichment.ts";
import { withPairedFaults } from "./paired-faults.ts";
import { withTriggeredFaults } from "./triggered-faults.ts";

/** Only what `npm run bench plans` has shown to pay; see docs/benchmarks.md. */
export const ENRICHMENTS: ReadonlyMap<string, Enrichment> = new Map([
  ["paired-faults", withPairedFaults],
  ["triggered-faults", withTriggeredFaults],
]);

/** The scenarios with random faults that have a rich counterpart. Together they run on every design. */
export const ENRICHED: readonly string[] = ["failover", "raft-chaos", "shard-chaos", "upgrade-chaos"];

/** Applies the named enrichments, each with a random stream of its own. */
export function enriched(
  plan: DrawnPlan,
  names: readonly string[],
  random: (purpose: string) => RandomStream,
): DrawnPlan {
  return [...ENRICHMENTS].reduce(
    (drawn, [name, enrich]) => (names.includes(name) ? enrich(drawn, random(name)) : drawn),
    plan,
  );
}

/** Draws at least one of the enrichments; all such choices are equally likely. */
export function drawEnrichments(random: RandomStream): string[] {
  const bits = random.between(1, (1 << ENRICHMENTS.size) - 1);
  return [...ENRICHMENTS.keys()].filter((_, place) => (bits & (1 << place)) !== 0);
}

/** Returns a scenario whose plans are enriched. It has a name of its own, so that the seeds of the other keep their plans. */
export function rich(scenario: Scenario): Scenario {
  const { name, expectations, claims } = scenario;
  return {
    name: `rich-${name}`,
    summary: `like ${name}, with further faults that follow other faults or rare events`,
    claims,
    expectations: new Map(hold(...[...expectations].flatMap(([id, { kind }]) => (kind === "holds" ? [id] : [])))),
    plan: (random) => enriched(scenario.plan(random), drawEnrichments(random("enrichments")), random),
  };
}
