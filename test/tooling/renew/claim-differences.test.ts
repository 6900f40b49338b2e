import { expect, test } from "vitest";
import { savedJudgement } from "../../../report/judge-claims.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import records from "../../../scenarios/claims/outcomes.json" with { type: "json" };
import { movedFigures, outdatedClaims } from "../../../tooling/renew/claim-differences.js";

const recorded = { "SD-10": { experiment: "a", runs: "b", figures: "c" } };
const outdatedWith = (changes: object): string[] =>
  outdatedClaims(recorded, { "SD-10": { ...recorded["SD-10"], ...changes } });

test("a record no longer holds once its experiment has changed, or the same runs are measured otherwise", () => {
  expect(outdatedWith({})).toEqual([]);
  expect(outdatedWith({ experiment: "x" })).toEqual(["SD-10: its experiment has changed since its record"]);
  expect(outdatedWith({ figures: "x" })).toEqual(["SD-10: the same runs now give other figures"]);
  expect(outdatedClaims({}, recorded)).toEqual(["SD-10 has no record"]);
});

test("runs that take another schedule are left to the sample", () => {
  expect(outdatedWith({ runs: "x", figures: "x" })).toEqual([]);
});

test("a figure of the sample may scatter, but may not triple or vanish", () => {
  const claim = savedJudgement(ledger.get("SD-1"));
  const movedBy = (factor: number): string[] => {
    const observations = claim.observations.map((each) => ({ ...each, figure: { value: each.figure.value * factor } }));
    return movedFigures(records, [{ ...claim, observations }]);
  };
  expect([1, 1.5, 3, 0].map((factor) => movedBy(factor).length)).toEqual([0, 0, 1, 1]);
  expect(movedFigures({}, [claim])).toEqual(["SD-1: its record has other observations"]);
});
