/** Shows that the central property can fail, in each design and under each hazard. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { planArbitrary } from "../../../library/test/index.ts";
import type { Plan } from "../../../runs/plan.ts";
import { planSize } from "../../../runs/shrink/items.ts";
import { keepsItsPromises } from "./property.ts";

/** Enough to show that a plan shrinks. The smallest plan takes several hundred runs. */
const MAX_SHRINKS = 24;

test.each([
  { bug: "shared-disk:careful+SS-1", hazard: "hazard-compaction" },
  { bug: "wal-stream:semi+PB-9", hazard: "hazard-partition" },
  { bug: "raft:read-index+RF-17", hazard: "hazard-manifest" },
  { bug: "sharded:read-index+SR-23", hazard: "hazard-crash" },
])("$bug fails the property under $hazard, and its plan shrinks", { tags: ["slow"] }, async ({ bug, hazard }) => {
  const plans = fc.limitShrink(planArbitrary(hazard, bug), MAX_SHRINKS);
  const settings = { numRuns: 50, seed: 1, verbose: true };
  const { failures } = await fc.check(fc.asyncProperty(plans, keepsItsPromises), settings);
  const sizes = failures.map(([plan]: [Plan]) => planSize(plan));
  expect(sizes).not.toEqual([]);
  expect(sizes.at(-1)).toBeLessThan(sizes[0] as number);
});
