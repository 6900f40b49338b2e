import { expect, test } from "vitest";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { careful } from "../../../scenarios/suites/careful-suite.ts";
import { plainScenarios, scenarios } from "../../../scenarios/catalogue.ts";
import { RESENT_SCENARIOS } from "../../../scenarios/failures/resent.ts";
import { withSchedule } from "../../../scenarios/schedules/with-schedule.ts";
import { SCHEDULED } from "../../../scenarios/definition/variations.ts";
import { reaches } from "./schedule.ts";
import { type Aim, DIRECTED_AIMS } from "./directed.ts";
import { SCHEDULED_AIMS } from "./scheduled.ts";

/** A quarter of the seeds must arrive. If fewer do, repair the plan, for example with a fault that waits for a step. */
const SEEDS = 16;
const NEEDED = 4;

/** These draw their faults at random, or are about a workload or a claim, and so aim at no single state. */
const UNDIRECTED: ReadonlySet<string> = new Set([
  "register",
  "counter",
  "set",
  "bank",
  "list-append",
  "hot-key",
  "long-fork",
  "broken-disk",
  "calm-steps",
  "repeated-failovers",
  "dense-faults",
  "overlapping-faults",
  "broken-procedures",
  "competing-operations",
  "interrupted-reactions",
  "operator-actions",
  "storage-faults",
  "busy-clients",
  "stalled-disk",
  "paused-reads",
  "tolerated-faults",
  "failover",
  "ranked-failover",
  "hard-failover",
  "long-outages",
  "blackouts",
  "membership",
  "upgrade-chaos",
  "raft-chaos",
  "ranked-raft-chaos",
  "shard-chaos",
  "add-replicas-struck",
  "upgrade-to-raft-struck",
  "upgrade-to-shards-struck",
  "disk-partition",
  "disk-server-down",
  "paused-replica",
  "chosen-sync-failover",
  "ablation",
  ...RESENT_SCENARIOS,
]);

async function expectArrivals(scenario: Scenario, { topology, isReached }: Aim): Promise<void> {
  let arrivals = 0;
  for (let seed = 1; seed <= SEEDS && arrivals < NEEDED; seed++) {
    if (await reaches(drawPlan(scenario, topology, seed), isReached)) arrivals++;
  }
  expect(arrivals, `of ${SEEDS} seeds`).toBe(NEEDED);
}

test.each(DIRECTED_AIMS)("$scenario on $topology arrives: $state", { tags: ["long"] }, (aim) =>
  expectArrivals(scenarios.get(aim.scenario), aim),
);

test.each(SCHEDULED_AIMS)("$schedule.name in $scenario on $topology arrives: $state", { tags: ["long"] }, (aim) => {
  const plain = plainScenarios.find(({ name }) => name === aim.scenario);
  const stage = SCHEDULED.get(aim.scenario);
  expect(stage.schedules).toContain(aim.schedule);
  const plan: Scenario["plan"] = (random) => {
    const draws = random("variation");
    return withSchedule(plain.plan(random), aim.schedule(draws, stage), draws);
  };
  return expectArrivals({ ...plain, plan }, aim);
});

test("every schedule has an aim", () => {
  const drawn = [...SCHEDULED.values()].flatMap(({ schedules }) => schedules);
  expect(new Set(SCHEDULED_AIMS.map(({ schedule }) => schedule))).toEqual(new Set(drawn));
});

test("every directed scenario of suite careful has an aim, or shows that it arrives by breaking a flawed mode", () => {
  const aimed = new Set(DIRECTED_AIMS.map(({ scenario }) => scenario));
  const breaksMode = (name: string): boolean =>
    [...scenarios.get(name).expectations.values()].some(({ kind }) => kind === "violates");
  const names = new Set(careful.entries.map(({ scenario }) => scenario));
  expect([...names].filter((name) => !aimed.has(name) && !UNDIRECTED.has(name) && !breaksMode(name))).toEqual([]);
});
