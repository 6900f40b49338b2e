import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { firstRun, plansOf } from "../../explain/story/told.ts";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { raftClaims } from "../../../scenarios/claims/raft.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { raftScenarios } from "../../../scenarios/raft/all.ts";
import { CAREFUL } from "../../../scenarios/raft/expectations.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { modesOf, type Suite } from "../../../runs/suite.ts";
import { suites } from "../../../scenarios/suites/suites.ts";

const suite = suites.get("raft") as Suite;

test("suite raft runs each scenario on each topology, for the claims RA-1 to RA-10", () => {
  const modes = modesOf(suite, scenarios);
  const run = new Set(modes.map(({ scenario, topology }) => `${scenario.name} ${topology}`));
  for (const { name, expectations } of raftScenarios) {
    // The sharded cluster has a suite of its own.
    for (const topology of [...expectations.keys()].filter((id) => !id.startsWith("sharded:")))
      expect(run.has(`${name} ${topology}`), `${name} on ${topology}`).toBe(true);
  }
  expect(raftClaims.map(({ id }) => id)).toEqual(Array.from({ length: 10 }, (_, index) => `RA-${index + 1}`));
});

test("additional seeds of suite raft go only to random faults and membership changes in the careful modes", () => {
  const hunts = modesOf(suite, scenarios).filter(({ fixed }) => fixed === false);
  expect(hunts.map(({ scenario, topology }) => `${scenario.name} ${topology}`).sort()).toEqual(
    ["membership", "raft-chaos", "ranked-raft-chaos"]
      .flatMap((name) => CAREFUL.map((topology) => `${name} ${topology}`))
      .concat("raft-chaos raft:stale-reads", "ranked-raft-chaos raft:stale-reads")
      .sort(),
  );
});

const plan = (name: string, topology: string, seed: number): Plan =>
  drawPlan(scenarios.get(name) as Scenario, topology, seed);

/** Finds the first seed that shows a finding in Raft as written. */
async function seedWith(name: string, finding: string): Promise<number> {
  return (await firstRun(plansOf(name, "raft:as-written"), { kind: finding })).plan.seed;
}

describe("Raft as written", () => {
  test(
    "loses writes that were acknowledged when proposed, while the careful modes keep them in the same run",
    { tags: ["slow"] },
    async () => {
      const seed = await seedWith("early-answers", "lost-write");
      for (const topology of CAREFUL) {
        const { verdict } = await runPlan(plan("early-answers", topology, seed), { drain: new NodeDrain() });
        expect(verdict, topology).toBe("holds");
      }
    },
  );

  test(
    "shows a change on one node after another node showed it, while ReadIndex does not",
    { tags: ["slow"] },
    async () => {
      const seed = await seedWith("local-reads", "nonlinearizable");
      const { verdict } = await runPlan(plan("local-reads", "raft:read-index", seed), { drain: new NodeDrain() });
      expect(verdict).toBe("holds");
    },
  );

  test("violates its promises in the saved cases, while ReadIndex keeps them", { tags: ["slow"] }, async () => {
    const kept = [...keptCases().values()].filter((found) => found.plan.topology === "raft:as-written");
    expect(kept.length).toBe(3);
    for (const found of kept) {
      const asWritten = await runPlan(found.plan, { drain: new NodeDrain() });
      expect(asWritten.verdict, found.plan.scenario).toBe("violated");
      expect(asWritten.findings.map(({ kind }) => kind)).toContain(found.shows.finding);
      const careful = { ...found.plan, topology: "raft:read-index" };
      const { verdict } = await runPlan(careful, { drain: new NodeDrain() });
      expect(verdict, found.plan.scenario).toBe("holds");
    }
  });
});
