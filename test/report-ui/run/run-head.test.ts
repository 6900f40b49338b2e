// @module-tag slow
import { h } from "preact";
import { expect, test } from "vitest";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { RunHead } from "../../../report-ui/run/run-head.tsx";
import { buildHazardTable } from "../../../report/hazard-table.ts";
import { saying } from "../../support/saying.ts";
import { draw } from "../support/drawn.ts";

function readHead(address: string): string {
  const cells = buildHazardTable(undefined, comparedBy({})).rows.flatMap((row) => row.cells);
  const subject = cells.find((cell) => cell.address === address)?.run;
  return draw(h(RunHead, { opened: { subject }, screen: "story" })).text;
}

test("the story of a cell without added harm points to the column of lag, and other stories do not", () => {
  // The page begins the sentence with a capital letter.
  expect(readHead("A4")).toMatch(new RegExp(saying("replay-only-lag", { address: "A4", lag: "F4" }), "i"));
  for (const address of ["A2", "F4"]) expect(readHead(address)).not.toMatch(new RegExp(saying("replay-only-lag"), "i"));
});
