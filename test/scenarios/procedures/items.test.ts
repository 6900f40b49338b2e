import fc from "fast-check";
import { expect, test } from "vitest";
import { listCombinations } from "../../../scenarios/procedures/items.ts";

const range = (length: number): number[] => Array.from({ length }, (_, value) => value);
const sizes = fc.tuple(fc.integer({ min: 1, max: 11 }), fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 5 }));

test("a step gets every combination once, from any offset", () => {
  fc.assert(
    fc.property(sizes, fc.nat(500), ([a, b, c], offset) => {
      const all = listCombinations(range(a), range(b), range(c), offset);
      expect(new Set(all.map(String)).size).toBe(a * b * c);
    }),
    { seed: 1 },
  );
});

test("a step meets every way before it meets one again, and every pair of values within a third of its items", () => {
  const all = listCombinations(range(11), range(5), range(5), 0);
  expect(new Set(all.slice(0, 11).map(([way]) => way)).size).toBe(11);
  const early = all.slice(0, all.length / 3);
  const countPairs = (one: number, other: number) => new Set(early.map((each) => `${each[one]} ${each[other]}`)).size;
  expect([countPairs(0, 1), countPairs(0, 2), countPairs(1, 2)]).toEqual([55, 55, 25]);
});
