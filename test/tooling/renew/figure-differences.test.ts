import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { differences, outdatedDesigns } from "../../../tooling/renew/figure-differences.js";
import { measured, type Changes } from "../../evaluation/support/measured.ts";

const shipped = measured({ single: {} });
const wrongWith = (changes: Changes): string[] =>
  differences(shipped, measured({ single: changes }, undefined, 1)).wrong;

test("shipped figures no longer hold once a design is 1.25 times slower, or loses writes", () => {
  expect(wrongWith({})).toEqual([]);
  expect(wrongWith({ load: { writeP50: 1.1 * MILLISECOND } })).toEqual([]);
  expect(wrongWith({ load: { writeP50: 1.25 * MILLISECOND } })).toHaveLength(1);
  expect(wrongWith({ rate: { rate: 40_000 } })).toHaveLength(1);
  expect(wrongWith({ machine: { lost: 1 } })).toHaveLength(1);
});

test("a sample in which runs are missing confirms nothing", () => {
  expect(differences(shipped, { batches: shipped.batches.slice(1) }).wrong).toHaveLength(1);
  expect(differences(shipped, { batches: [] }).wrong).toEqual(["nothing was measured"]);
});

test("a design is measured again if one value of its first seed has moved at all, and the others are not", () => {
  const both = measured({ single: {}, "raft:lease": {} });
  const outdatedWith = (changes: Changes): string[] =>
    outdatedDesigns(both, measured({ single: {}, "raft:lease": changes }, undefined, 1));
  expect(outdatedWith({})).toEqual([]);
  expect(outdatedWith({ load: { writeP50: MILLISECOND + 1 } })).toEqual(["raft:lease"]);
  expect(outdatedDesigns(shipped, both)).toEqual(["raft:lease"]);
});
