import { expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { figuresCsv, figuresMarkdown } from "../../../report/designs/copy-figures.ts";
import { designRows, figureIn, type DesignRow } from "../../../report/designs/design-rows.ts";
import { pattern, saying } from "../../support/saying.ts";

const measurements = SHIPPED["one-rack"];
const single = designRows(measurements).find(({ design }) => design === "single") as DesignRow;

test("copied Markdown names the system, has a row for each design, and names stay text", () => {
  const lines = figuresMarkdown([single, { ...single, design: "a|<b>" }], measurements, "en").split("\n");
  const [head = "", rule = "", first = "", second] = lines.slice(4);
  expect(lines[0]).toMatch(pattern`^${saying("needs-system-one-rack")}`);
  expect(head).toMatch(/^\| design and mode \| consistency promised \| throughput ops\/s \|/);
  expect([rule, first].map((line) => line.split("|").length)).toEqual([10, 10]);
  expect(second).toBe(first.replace("single", String.raw`a\|\<b\>`));
});

test("copied CSV has plain numbers, leaves out what is no number, and no name becomes a formula", () => {
  const lines = figuresCsv([single, { ...single, design: "=1,2" }]).split("\r\n");
  const [, , value, , , unit] = lines.find((line) => line.startsWith("single,write-under-load,"))?.split(",") ?? [];
  expect((Number(value) * MILLISECOND) / (figureIn(single, "write-under-load")?.value ?? 0)).toBeCloseTo(1, 2);
  expect(unit).toBe("ms");
  expect(lines).toContain("single,lost-writes,,,,,all data");
  expect(lines).toContain(`"'=1,2",lost-writes,,,,,all data`);
});
