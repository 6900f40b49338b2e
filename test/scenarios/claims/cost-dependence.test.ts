import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { describeObservation } from "../../../report/describe-claim.ts";
import { figuresAsRuns } from "../../../runs/metrics/figures-as-runs.ts";
import type { Threshold } from "../../../scenarios/claims/claim.ts";
import { compared, type Comparing } from "../../../scenarios/claims/compared.ts";
import { flipsOf, withCostDependence, type VariedFigures } from "../../../scenarios/claims/cost-dependence.ts";
import { judgeClaim, standingOf, type JudgedObservation } from "../../../scenarios/claims/judge-claim.ts";
import { pattern, saying } from "../../support/saying.ts";

const HIGH: Threshold = { is: "at-least", than: { times: 0.8 } };
const MESSAGE = { constant: "message", assumed: 5_000 } as const;

/** Judges a design against a baseline, each with the same value in all seeds. */
function observed(
  value: number,
  baseline: number,
  threshold = HIGH,
  figure: Comparing["figure"] = "throughput",
): JudgedObservation {
  const observation = compared("one-rack", { design: "design", figure, threshold, against: "single" });
  const id = observation.measure.of === "comparison" ? observation.measure.figure : "";
  const runs = Object.entries({ design: value, single: baseline }).map(([design, each]) =>
    figuresAsRuns("one-rack", design, [{ id, seeds: [1, 2].map((seed) => ({ seed, value: each })) }]),
  );
  return judgeClaim({ id: "T", words: "", observations: [observation] }, runs, true)
    .observations[0] as JudgedObservation;
}

function varied(observation: JudgedObservation, ...variations: VariedFigures[]): JudgedObservation {
  return { ...observation, costs: { varied: "each", flips: flipsOf(observation, variations) } };
}

describe("the break-even point", () => {
  test("of a throughput is the cost at which the ratio meets its threshold", () => {
    // An operation takes a fixed time, and that of the design also some messages.
    const design = fc.record({ fixed: fc.integer({ min: 10, max: 100 }), messages: fc.integer({ min: 1, max: 40 }) });
    const property = fc.property(design, fc.constantFrom(0.5, 2), ({ fixed, messages }, factor) => {
      const rate = (multiple: number): number => 1e9 / (fixed + messages * multiple);
      const exact = (fixed / 0.8 - fixed) / messages;
      fc.pre(Math.min(Math.abs(exact - 1), Math.abs(exact - factor)) > 0.01);
      const change = { ...MESSAGE, factor, figure: rate(factor) / rate(1), baseline: 1 };
      const points = flipsOf(observed(rate(1), rate(0)), [change]).map(({ breakEven }) => breakEven);
      const isBetween = (exact - 1) * (exact - factor) < 0;
      expect(points).toEqual(isBetween ? [expect.closeTo(exact, 2)] : []);
    });
    fc.assert(property, { numRuns: 30 });
  });

  test("of a latency lies on the line between the two measurements", () => {
    const slower = observed(110, 100, { is: "at-most", than: { times: 1.25 } }, "write");
    const flips = flipsOf(slower, [{ ...MESSAGE, factor: 2, figure: 140 / 110, baseline: 1 }]);
    expect(flips).toMatchObject([{ ...MESSAGE, factor: 2, outcome: "contradicts" }]);
    expect(flips[0]?.breakEven).toBeCloseTo(1.5, 2);
  });

  test("is also found at the upper end of a range", () => {
    const medium = observed(70, 100, { is: "at-least", than: { times: 0.3 }, belowTimes: 0.8 });
    expect(flipsOf(medium, [{ ...MESSAGE, factor: 0.5, figure: 1.3, baseline: 1 }])).toMatchObject([
      { outcome: "contradicts" },
    ]);
  });

  test("does not exist if both designs slow down alike", () => {
    expect(flipsOf(observed(81, 100), [{ constant: "all", factor: 2, figure: 0.5, baseline: 0.5 }])).toEqual([]);
  });
});

describe("a claim", () => {
  const flipping = varied(observed(75, 100), { ...MESSAGE, factor: 0.5, figure: 8 / 7, baseline: 1 });
  const standing = (verdict: "confirmed" | "qualified" | "refuted", ...observations: JudgedObservation[]): string =>
    standingOf(withCostDependence({ id: "T", words: "", observations, verdict }));

  test("depends on assumptions if another cost would change its verdict, and names the constant and the point", () => {
    expect(standing("refuted", flipping)).toBe("assumptions");
    const points = saying("costs-even-message", { cost: /3\.[78]/, assumed: /5(\.0)?/ });
    expect(describeObservation(flipping, "en")).toMatch(pattern`${saying("costs-break-even", { points })}$`);
  });

  test("keeps its verdict if no figure crosses its threshold, if the one that does is not counted, or if it is qualified anyway", () => {
    const [high, low] = [observed(90, 100), observed(20, 100)];
    expect(standing("refuted", varied(low, { ...MESSAGE, factor: 0.5, figure: 1.2, baseline: 1 }))).toBe("refuted");
    expect(standing("confirmed", high, { ...flipping, aside: true })).toBe("confirmed");
    expect(standing("qualified", high, low, flipping)).toBe("qualified");
  });
});
