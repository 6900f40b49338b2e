// @module-tag slow
import { expect, test } from "vitest";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { toClientOperation } from "../../../../runs/plans/operation-table.ts";
import { drawnWithoutProfile } from "../../../support/scenarios.ts";
import { keysOf } from "../../../../topologies/operations/operation.ts";

test("the keys and values of scenarios have only the characters that docs/server-reference.md names", () => {
  const operations = drawnWithoutProfile
    .flatMap((scenario) => drawPlan(scenario, "single", 1).clients)
    .flatMap(({ steps }) => steps.map(({ operation }) => toClientOperation(operation)));
  const values = operations.flatMap((operation) => (operation.op === "write" ? operation.value : []));
  expect(values.length).toBeGreaterThan(1000);
  expect(operations.flatMap(keysOf).filter((key) => /[^a-z\d~-]/.test(key))).toEqual([]);
  expect(values.filter((value) => /[^a-z\d~|.-]/.test(value))).toEqual([]);
});
