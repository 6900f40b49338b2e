import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan } from "../../../scenarios/run-plan.ts";

// Each was found by this seed.
test.each([
  ["shows no entry that only it has", "restarted-primary", "wal-stream:semi", 6_100_000_022],
  ["does not lead with the lease of its former term", "late-renewals", "wal-stream:semi:supervised", 6_100_000_124],
])("a primary that is promoted again %s", async (_what, name, topology, seed) => {
  const plan = drawPlan(scenarios.get(name) as Scenario, topology, seed);
  expect(await runPlan(plan, { drain: new NodeDrain() })).toMatchObject({ verdict: "holds", findings: [] });
});

test.each([
  ["a node whose disk is full answers the request for a promise", "blackouts", 20_261_225_154],
  ["resync does not take an earlier copy for its own", "renewed-replicas", 20_261_225_139],
])("%s", async (_what, name, seed) => {
  const plan = drawPlan(scenarios.get(name) as Scenario, "wal-stream:semi", seed);
  expect(await runPlan(plan, { drain: new NodeDrain() })).toMatchObject({ verdict: "holds", findings: [] });
});
