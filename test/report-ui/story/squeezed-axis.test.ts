import { expect, test } from "vitest";
import { squeezed } from "../../../report-ui/story/squeezed-axis.ts";

/** A write of 0.1 ms, three idle seconds, and a read of 0.1 ms. */
const TIMES = [0, 100_000, 3_000_100_000, 3_000_200_000];
const timeOf = (moment: number): number => TIMES[moment] ?? NaN;

test("idle seconds get more room than a round trip, but leave room for it", () => {
  const [start = 0, written = 0, asked = 0, end] = squeezed([0, 1, 2, 3], timeOf, [], 1000);
  expect([start, end]).toEqual([0, 1000]);
  expect(asked - written).toBeGreaterThan(written - start);
  expect(written - start).toBeGreaterThan(100);
});

test("an operation gets the room that its label needs", () => {
  const [start = 0, written = 0] = squeezed([0, 1, 2, 3], timeOf, [{ from: 0, to: 1, width: 300 }], 400);
  expect(written - start).toBeGreaterThanOrEqual(300);
});

test("labels that need more than there is share the width", () => {
  const claims = [0, 2].map((from) => ({ from, to: from + 1, width: 500 }));
  const [, written = 0, asked = 0, end = 0] = squeezed([0, 1, 2, 3], timeOf, claims, 400);
  expect(end).toBe(400);
  expect(written).toBeCloseTo(end - asked);
});
