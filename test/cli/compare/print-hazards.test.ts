import { expect, test } from "vitest";
import { printHazards } from "../../../cli/compare/print-hazards.ts";
import { displayWidth, textTerminal } from "../../../terminal/terminal.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { buildHazardTable, RECORDED_ENTRIES } from "../../../report/hazard-table.ts";
import { showRows } from "../../../report/shown-rows.ts";
import { languages, say, type Language } from "../../../messages/render.ts";
import { saying } from "../../support/saying.ts";
import { withoutColours } from "../support/faultline.ts";

const table = showRows(buildHazardTable({ entries: structuredClone(RECORDED_ENTRIES) }, comparedBy({})), "main");

function printed(language: Language, colours = false, width = 100): string {
  const out = textTerminal(language, colours, width);
  printHazards(out, table, comparedBy({}).system.load.rate);
  return out.text;
}

const WINDOWS = languages.flatMap((language) => [50, 80, 100, 160].map((width) => ({ language, width })));

test.each(WINDOWS)("in $language and $width columns, the marks of a column are aligned", ({ language, width }) => {
  const [grid = "", legend = ""] = printed(language, false, width).split("\n\n");
  const placesIn = (line: string): number[] =>
    [...line.matchAll(/[✔=~!✘]/g)].map(({ index }) => displayWidth(line.slice(0, index)));
  const rows = grid.split("\n").flatMap((line) => (placesIn(line).length > 0 ? [placesIn(line)] : []));
  expect(rows).toEqual(table.rows.map(() => rows[0]));
  expect(rows[0]).toHaveLength(table.hazards.length);
  expect(Math.max(...`${grid}\n${legend}`.split("\n").map(displayWidth))).toBeLessThanOrEqual(width);
});

test.each(WINDOWS)("in $language and $width columns, the legend has every symbol", ({ language, width }) => {
  const [grid, legend] = printed(language, false, width)
    .split("\n\n")
    .map((part) => new Set(part.match(/[✔=~!✘¹²†]/g)));
  expect(grid?.size).toBeGreaterThanOrEqual(6);
  expect(legend).toEqual(grid);
});

test.each(languages)("in %s, a window of 80 columns has words, and a wider one the figures too", (language) => {
  const parts = [say(language, "hazard-means-failed-reads"), "0.24 ms", say(language, "hazard-explain-assumed")];
  const found = [80, 120].map((width) => parts.map((part) => printed(language, false, width).includes(part)));
  expect(found).toEqual([
    [true, false, false],
    [true, true, true],
  ]);
});

test("only the times of an operator or a repair are marked as assumed", () => {
  const outages = [...printed("en").matchAll(/ [\d.]+ (s|min|h)(†?)(?= +[\d.]+ ms)/g)];
  expect(outages.map(([, , mark]) => mark === "†")).toEqual(outages.map(([, unit]) => unit !== "s"));
  expect(outages).toHaveLength(8);
});

test("a table of marks explains each mark and each letter", () => {
  const narrow = printed("en", false, 50);
  expect(narrow).toContain(`✘ ${say("en", "hazard-legend-severe")}`);
  expect(narrow).toContain(`A ${say("en", "hazard-name-compaction")}`);
});

test("a user's row says under which hazards it broke a promise, which the marks do not", () => {
  const own = { ...table.rows[4]!, topology: "./mine.mjs", group: "own", version: undefined, number: 16 } as const;
  const out = textTerminal("en", false, 100);
  printHazards(out, { ...table, rows: [own] }, 4_000);
  const hazards = (["lag", "partition", "crash", "disk-lost"] as const).map((id) => say("en", `hazard-name-${id}`));
  expect(out.text).toMatch(saying("hazard-broken", { hazards: hazards.join(", ") }));
});

test("only what is safe is green, and colours change no text", () => {
  const coloured = printed("en", true);
  const green = coloured
    .split("\u001b[32m")
    .slice(1)
    .map((rest) => rest.split("\u001b")[0]);
  expect(new Set(green.map((text) => text?.split(":")[0]))).toEqual(new Set([`✔ ${say("en", "hazard-cell-safe")}`]));
  expect(withoutColours(coloured)).toBe(printed("en"));
});
