import { expect, test } from "vitest";
import { printHazards } from "../../../cli/compare/print-hazards.ts";
import { displayWidth, textTerminal } from "../../../terminal/terminal.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { buildHazardTable, RECORDED_ENTRIES } from "../../../report/hazard-table.ts";
import { languages, type Language } from "../../../messages/render.ts";
import { withoutColours } from "../support/faultline.ts";

const table = buildHazardTable({ entries: structuredClone(RECORDED_ENTRIES) }, comparedBy({}));

function printed(language: Language, colours = false, width = 100): string {
  const out = textTerminal(language, colours, width);
  printHazards(out, table, comparedBy({}).system.load.rate);
  return out.text;
}

test.each(languages)(
  "in %s, a window of 80 columns has room for all hazards, and a wider one for the figures too",
  (language) => {
    const narrow = printed(language, false, 80);
    expect(Math.max(...narrow.split("\n").map(displayWidth))).toBeLessThanOrEqual(80);
    expect(narrow).toMatch(/ A .* B .* C .* D .* E /);
    expect([narrow, printed(language)].map((text) => text.includes("0.18 ms"))).toEqual([false, true]);
  },
);

test("explains the figures only where it shows some", () => {
  expect([80, 100].map((width) => printed("en", false, width).includes("Figures"))).toEqual([false, true]);
});

test("a user's row says under which hazards it broke a promise, which the marks do not", () => {
  const own = { ...table.rows[4], topology: "./mine.mjs", group: "own", number: 13 } as const;
  const out = textTerminal("en", false, 100);
  printHazards(out, { ...table, rows: [own] }, 4_000);
  expect(out.text).toContain("✘ breaks a promise: partition, crash, disk lost\n");
});

test("only what is safe is green, and colours change no text", () => {
  const coloured = printed("en", true);
  const green = coloured
    .split("\u001b[32m")
    .slice(1)
    .map((rest) => rest.split("\u001b")[0]);
  expect(new Set(green)).toEqual(new Set(["✔ safe", "✔ no harm in 5 runs"]));
  expect(withoutColours(coloured)).toBe(printed("en"));
});
