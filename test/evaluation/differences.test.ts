import { expect, test } from "vitest";
import { MILLISECOND } from "../../host/time.ts";
import { differences } from "./support/differences.js";
import { measured, type Changes } from "./support/measured.ts";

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
