/**
 * One property, four designs, four hazards: whatever plan is drawn, the design keeps its promises. fast-check shrinks a plan that
 * breaks one, and prints its story with the command that replays it.
 *
 *     FAULTLINE_PLANS=1000 FAULTLINE_PROPERTY_SEED=random npx vitest run test/topologies/hazards.test.ts
 */
import fc from "fast-check";
import { describe, test } from "vitest";
import { planArbitrary } from "../../library/test/index.ts";
import { plansToTry } from "../support/thorough.ts";
import { DESIGNS, HAZARDS, keepsItsPromises } from "./support/hazards.ts";

describe.each(DESIGNS)("$name keeps its promises", ({ modes }) => {
  test.each(HAZARDS)("under $summary", { timeout: 0 }, async (hazard) => {
    const plans = fc.oneof(...modes.map((mode) => planArbitrary(hazard, mode)));
    await fc.assert(fc.asyncProperty(plans, keepsItsPromises), { numRuns: plansToTry(10, 50) });
  });
});
