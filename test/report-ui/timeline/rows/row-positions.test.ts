import { expect, test } from "vitest";
import { MAX_SCROLL_HEIGHT, RowPositions } from "../../../../report-ui/timeline/rows/row-positions.ts";

test("an offset belongs to the row that covers it, or to the nearest one", () => {
  const positions = new RowPositions(3, (row) => (row === 1 ? 20 : 30));
  expect([-5, 29, 30, 49, 50, 999].map((offset) => positions.rowAt(offset))).toEqual([0, 0, 1, 1, 2, 2]);
});

test("the last of a million rows can be reached, although no element may be that tall", () => {
  const positions = new RowPositions(1_000_000, () => 40);
  expect(positions.scrollHeight).toBe(MAX_SCROLL_HEIGHT);
  expect((positions.scrollHeight - 600) * positions.speed(600) + 600).toBeCloseTo(40_000_000);
});

test("a visible row does not move, the next one moves just into view, and a far one to the middle", () => {
  const positions = new RowPositions(1000, () => 30);
  expect([5, 20, 500, 999].map((row) => positions.reveal(row, 0, 600))).toEqual([0, 30, 14_715, 29_400]);
});
