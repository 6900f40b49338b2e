import fc from "fast-check";
import { expect, test } from "vitest";
import { partitionPoint } from "../../host/partition-point.ts";

test("finds the place that a linear search finds, in the whole list and in a range of it", () => {
  const small = fc.nat(8);
  fc.assert(
    fc.property(fc.array(small), small, small, small, (numbers, limit, skipped, cut) => {
      const sorted = numbers.toSorted((a, b) => a - b);
      const isBefore = (number: number): boolean => number < limit;
      expect(partitionPoint(sorted, isBefore)).toBe(sorted.filter(isBefore).length);
      const from = Math.min(skipped, sorted.length);
      const to = Math.max(from, sorted.length - cut);
      expect(partitionPoint(sorted, isBefore, from, to)).toBe(from + sorted.slice(from, to).filter(isBefore).length);
    }),
  );
});
