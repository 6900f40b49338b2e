import { expect, test } from "vitest";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { scenarios } from "../../scenarios/catalogue.ts";

const plans = Array.from({ length: 50 }, (_, seed) => drawPlan(scenarios.get("overlapping-faults"), "raft", seed));

test("a plan begins faults at three to five times, and ends them all before the healing", () => {
  for (const { faults, healing } of plans) {
    expect([3, 4, 5]).toContain(new Set(faults.map(({ at }) => at)).size);
    expect(Math.max(...faults.map(({ at, lasts }) => at + lasts))).toBeLessThan(healing.notBefore);
  }
});

test("in most plans, a fault begins while another one lasts", () => {
  const overlapping = plans.filter(({ faults }) =>
    faults.some((one) => faults.some(({ at }) => at > one.at && at < one.at + one.lasts)),
  );
  expect(overlapping.length).toBeGreaterThan(plans.length / 2);
});
