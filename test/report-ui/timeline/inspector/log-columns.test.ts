import { expect, test } from "vitest";
import type { CellScene } from "../../../../explain/picture/scene.ts";
import { fitLogColumns, formatIndexes } from "../../../../report-ui/timeline/inspector/log-columns.ts";

const BY_IMPORTANCE = [12, 30, 29, 28, 27];

const logOf = (first: number, last: number) =>
  BY_IMPORTANCE.map(
    (index) => ({ index, state: index < first ? "trimmed" : index > last ? "absent" : "durable" }) as CellScene,
  );

function fit(logs: CellScene[][], room: number): string {
  const columns = fitLogColumns(logs, ({ index }) => String(index), room);
  return columns.map(({ index, skips }) => (skips ? `… ${index}` : index)).join(" ");
}

test("a narrow row keeps the most important indexes, and shows where others are left out", () => {
  expect(fit([logOf(1, 30)], 100)).toBe("12 … 29 30");
});

test("a range never includes an index that was not given", () => {
  expect(formatIndexes([1, 2, 3, 5, 8, 9])).toBe("1–3, 5, 8–9");
});

test("an index that no log has takes no room", () => {
  expect(fit([logOf(1, 12), logOf(28, 30)], 1000)).toBe("12 … 28 29 30");
});
