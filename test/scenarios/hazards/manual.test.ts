import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { HAZARD_COUNT, HAZARDS } from "../../../scenarios/hazards/all.ts";

/** Returns the letters of the columns with such reads: "A and B", "C to E" or "A, B and F". */
function nameColumns(reads: string): string {
  const letters = HAZARDS.flatMap((hazard) => (hazard.reads === reads ? hazard.letter : []));
  const isRange = letters.length > 2 && "ABCDEFGHIJ".includes(letters.join(""));
  return isRange ? `${letters[0]} to ${letters.at(-1)}` : new Intl.ListFormat("en-GB").format(letters);
}

test.each<readonly [string, string, RegExp]>([
  ["docs/report.md", HAZARD_COUNT.en, /\w+(?= scenarios, the \*\*hazards)/g],
  ["docs/report.md", `${nameColumns("replica")}; ${nameColumns("primary")}`, /\b([A-Z], )*[A-Z] (and|to) [A-Z]\b/g],
  [
    "docs/report.md",
    HAZARDS.map(({ column, letter }) => `${letter}, \`${column.name}\``).join("; "),
    /\b[A-Z], `[\w-]+`/g,
  ],
])("%s agrees with the list of hazards: %s", (page, expected, pattern) => {
  const text = readFileSync(page, "utf8").replaceAll(/\s+/g, " ");
  expect([...new Set(text.match(pattern))].join("; ")).toBe(expected);
});
