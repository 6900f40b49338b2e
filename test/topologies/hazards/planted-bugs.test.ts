// @module-tag slow
/** Shows that the central property can fail, in each design and under each hazard. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { planArbitrary } from "../../../library/test/index.ts";
import { planSize } from "../../../runs/shrink/items.ts";
import { keepsItsPromises } from "./property.ts";

/** Enough to find one smaller plan that fails too. The smallest plan takes several hundred runs. */
const MAX_SHRINKS = 100;

test.each([
  { bug: "shared-disk:careful+SS-1", hazard: "hazard-compaction" },
  { bug: "wal-stream:semi+PB-9", hazard: "hazard-partition" },
  { bug: "raft:read-index+RF-17", hazard: "hazard-manifest" },
  { bug: "sharded:read-index+SR-23", hazard: "hazard-crash" },
])("$bug fails the property under $hazard, and its plan shrinks", async ({ bug, hazard }) => {
  const plans = fc.limitShrink(planArbitrary(hazard, bug), MAX_SHRINKS);
  const sizes: number[] = [];
  const property = fc.asyncProperty(plans, async (plan) => {
    // Once a plan has shrunk, the remaining candidates need not run.
    if (sizes.some((size) => size < (sizes[0] as number))) return;
    await keepsItsPromises(plan).catch((error: unknown) => {
      sizes.push(planSize(plan));
      throw error;
    });
  });
  await fc.check(property, { numRuns: 50, seed: 1 });
  expect(sizes).not.toEqual([]);
  expect(sizes.at(-1)).toBeLessThan(sizes[0] as number);
});
