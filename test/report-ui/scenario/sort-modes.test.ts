import { expect, test } from "vitest";
import { formatSorting, readSorting } from "../../../report-ui/scenario/sort-modes.ts";

test("an address keeps the sort order of the comparison, and ignores an unknown one", () => {
  for (const sorting of [
    { by: "write-p50", descending: true },
    { by: "exposure", descending: false },
    { by: "mode", descending: false },
  ] as const) {
    expect(readSorting(formatSorting(sorting))).toEqual(sorting);
  }
  expect(readSorting("-nonsense")).toEqual({ by: "mode", descending: false });
});
