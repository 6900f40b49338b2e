import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";

/** Returns the same data with the keys of every object in reverse order. */
function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed);
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).reverse();
  return Object.fromEntries(fields.map(([name, field]) => [name, reversed(field)]));
}

test.each([
  ["register", "shared-disk:careful"],
  ["list-append", "wal-stream:semi"],
  ["bank", "raft:read-index"],
  ["counter", "single"],
  ["set", "single"],
])("the order of keys in a plan of %s changes nothing on %s", { tags: ["slow"] }, async (name, topology) => {
  const drawn = drawPlan(scenarios.get(name) as Scenario, topology, 3);
  const plan = { ...drawn, clients: drawn.clients.map((client) => ({ ...client, steps: client.steps.slice(0, 15) })) };
  const { fingerprint } = await runPlan(plan, { drain: new NodeDrain() });
  expect(await runPlan(parsePlan(reversed(plan)), { drain: new NodeDrain() })).toMatchObject({ fingerprint });
});
