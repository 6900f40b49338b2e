import { h } from "preact";
import { expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { ComparisonScreen } from "../../../report-ui/comparison/comparison-screen.tsx";
import { HazardTable } from "../../../report-ui/comparison/hazard-table.tsx";
import { NeedsScreen } from "../../../report-ui/decision/needs-screen.tsx";
import { parseRoute } from "../../../report-ui/shell/route.ts";
import { buildHazardTable } from "../../../report/hazard-table.ts";
import { english } from "../../../messages/english.ts";
import { languages, type Language } from "../../../messages/render.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { HAZARDS } from "../../../scenarios/hazards/all.ts";
import { holding, reportOf, single, violating } from "../../report/support/suite-reports.ts";
import { draw, type Drawn } from "../support/drawn.ts";

const measurements = SHIPPED["one-rack"];
const tableOf = (report?: SuiteReport): Drawn =>
  draw(h(HazardTable, { table: buildHazardTable(report, measurements), picked: [], showsAddresses: false }));
const firstScreen = (report?: SuiteReport, hash = "", language: Language = "en"): Drawn =>
  draw(h(ComparisonScreen, { report }), hash, language);
const rowOf = (part: Drawn, topology: string): Drawn | undefined =>
  part.all("tr").find(({ attributes }) => attributes.get("data-topology") === topology);
const numbersIn = (part: Drawn): number[] =>
  part.all("tbody").flatMap((body) => body.all(".hazards-address").map(({ text }) => Number(text)));
const cellsOf = (part: Drawn | undefined): Drawn[] => part?.all("td").flatMap((td) => td.all(".hazard-cell")) ?? [];

test("every cell shows its severity, and leads to the story of its run and its harm", () => {
  const { rows } = buildHazardTable(undefined, measurements);
  const expected = rows.flatMap(({ cells }) => cells);
  const table = tableOf();
  const drawn = rows.flatMap(({ topology }) => cellsOf(rowOf(table, topology)));
  expect(drawn.map(({ attributes }) => attributes.get("data-severity"))).toEqual(
    expected.map(({ severity }) => severity),
  );
  expect(drawn.map(({ attributes }) => parseRoute(attributes.get("href") ?? ""))).toMatchObject(
    expected.map(({ run, harm: finding }) => ({
      code: { scenario: run?.scenario, topology: run?.topology, seed: run?.seed, screen: "story", finding },
    })),
  );
});

test("a page without runs of its own says where its cells come from", () => {
  expect(firstScreen().text).toContain(english["hazard-recorded"]);
});

test("a run of the report that lost a write replaces the recorded ones, and its cell says so without colour", () => {
  const data = { state: "allowed", harms: [{ harm: "lost-writes", allowed: true }] } as const;
  const subject = { ...single, scenario: "primary-crash", topology: "raft:lease", planned: 2 };
  const row = rowOf(tableOf(reportOf([[subject, [holding(1), { ...holding(2), data }]]])), "raft:lease");
  expect(cellsOf(row).at(4)?.text).toBe("loses some. Raft, lease reads; crash; in 1 of 2 runs.");
});

const SAFE = { state: "safe", harms: [] } as const;
const STALE = { state: "allowed", harms: [{ harm: "stale-reads", allowed: true }] } as const;
const LOST = { state: "broken", harms: [{ harm: "lost-writes", allowed: false }] } as const;
const BROKEN = { state: "broken", harms: [] } as const;
const COLUMNS = HAZARDS.map(({ column }) => column.name);

/** Draws a report with a run under each hazard in turn. A further outcome is that of another scenario. */
const screenAfter = (
  topology: string,
  outcomes: readonly (typeof SAFE | typeof STALE | typeof LOST | typeof BROKEN)[],
): Drawn =>
  firstScreen(
    reportOf(
      outcomes.map((data, at) => [
        { ...single, topology, scenario: COLUMNS[at] ?? "failover", planned: 1 },
        [{ ...holding(1), data }],
      ]),
    ),
  );

test("rows have numbers only if all are shown, and a cell always tells its address", { tags: ["slow"] }, () => {
  const all = buildHazardTable(undefined, measurements).rows.map(({ number }) => number);
  const screen = firstScreen();
  expect(screen.all(".hazards-address")).toEqual([]);
  expect(cellsOf(rowOf(screen, "wal-stream:async"))[4]?.attributes.get("title")).toMatch(/^D4: /);
  expect(screen.all("button")[0]?.text).toBe("Show all rows, numbered");
  expect(parseRoute("#comparison?modes=all").at).toBe("comparison");
  expect(numbersIn(firstScreen(undefined, "#comparison?modes=all")).sort((a, b) => a - b)).toEqual(all);
});

test("each pick marks its row, and leads to needs for which it is chosen", { tags: ["slow"] }, () => {
  const screen = firstScreen();
  const picks = screen.all(".pick");
  expect(picks.length).toBeGreaterThanOrEqual(3);
  expect(screen.all(".hazards-pick")).toHaveLength(picks.length);
  for (const { attributes } of picks) {
    const design = attributes.get("data-picked") ?? "";
    expect(rowOf(screen, design)?.all(".hazards-pick")).toHaveLength(1);
    const needs = draw(h(NeedsScreen, { report: undefined }), attributes.get("href"));
    expect(needs.all(".candidate")[0]?.attributes.get("data-topology")).toBe(design);
    expect(needs.all("h2")[0]?.text).toMatch(/^Choose /);
  }
});

test("one card is the default, unless its design broke a promise in the report", { tags: ["slow"] }, () => {
  const defaultsIn = (report?: SuiteReport) =>
    firstScreen(report)
      .all(".pick")
      .filter((card) => card.all(".pick-default").length > 0)
      .map(({ attributes }) => attributes.get("data-picked"));
  expect(defaultsIn()).toEqual(["raft:read-index"]);
  const broken = [{ ...single, topology: "raft:read-index" }, [violating(7, { kind: "lost-write" })]] as const;
  expect(defaultsIn(reportOf([broken]))).toEqual([]);
});

test("each figure of a card is also in its row or behind its link", { tags: ["slow"] }, () => {
  const screen = firstScreen();
  const found = screen.all(".pick").flatMap((card) => {
    const row = rowOf(screen, card.attributes.get("data-picked") ?? "");
    const linked = draw(h(NeedsScreen, { report: undefined }), card.attributes.get("href")).all(".candidate")[0];
    const [, outage] = /back (.+?) after a machine dies/.exec(card.text) ?? [];
    const [, loss] = /measured: (.+?)\)/.exec(card.text) ?? [];
    const inRow = row?.all(".hazards-figure")[0]?.all("a")[0]?.childNodes[0]?.text;
    return [...(outage ? [[outage, inRow]] : []), ...(loss ? [[`✔ ${loss}`, linked?.all("td")[0]?.text]] : [])];
  });
  expect(found).toHaveLength(4);
  expect(found.map(([onCard]) => onCard)).toEqual(found.map(([, elsewhere]) => elsewhere));
});

test("the first screen warns of a pick that broke a promise in the report", { tags: ["slow"] }, () => {
  const broken = [{ ...single, topology: "wal-stream:standby" }, [violating(7, { kind: "lost-write" })]] as const;
  const warnings = firstScreen(reportOf([broken])).all(".decision-warning");
  expect(warnings.map(({ text }) => text)).toEqual([expect.stringContaining("standby) broke a promise")]);
});

test("only a mode that runs the document's code is tagged as in the document", () => {
  const tagged = tableOf()
    .all("tr")
    .filter((row) => row.all(".hazards-tag")[0]?.text === "as in the document")
    .map(({ attributes }) => attributes.get("data-topology"));
  expect(tagged).toEqual(["shared-disk:as-written", "sharded:as-written"]);
});

test("only an assumed time has a dashed bar", () => {
  const table = tableOf();
  const assumptionsOf = (design: string) =>
    rowOf(table, design)
      ?.all(".hazards-bar")
      .map(({ attributes }) => attributes.get("data-assumes"));
  expect(assumptionsOf("wal-stream:async")).toEqual(["person", undefined, undefined]);
  expect(assumptionsOf("raft:read-index")).toEqual([undefined, undefined, undefined]);
});

test("the heading does not say that a user's design has a primary", () => {
  expect(screenAfter("./mine.ts", [SAFE]).text).toContain("Losing a node (the primary, if any)");
});

test.each([
  ["passed all 6 tests", [SAFE, SAFE, SAFE, SAFE, SAFE, SAFE]],
  ["has not been fully tested", [SAFE]],
  ["broke a promise", [SAFE, BROKEN]],
  ["returned old values. In another test, it broke a promise", [STALE, BROKEN]],
  ["returned old values", [SAFE, STALE]],
  ["lost acknowledged writes, and broke a promise", [STALE, LOST]],
  ["lost acknowledged writes, and broke a promise", [SAFE, SAFE, SAFE, SAFE, SAFE, LOST]],
])("a user's design has the headline and the first row: it %s", { tags: ["slow"] }, (words, outcomes) => {
  const screen = screenAfter("./mine.ts", outcomes);
  expect(screen.all("h1")[0]?.text).toBe(`Your design ./mine.ts ${words}.`);
  expect(screen.all("tbody")[0]?.all("tr")[0]?.attributes.get("data-topology")).toBe("./mine.ts");
  expect(screen.text.indexOf(english["pick-title"])).toBeGreaterThan(screen.text.indexOf(english["overview-figures"]));
});

test(
  "a user's design has not passed if a run of another scenario failed, or could not be repeated",
  { tags: ["slow"] },
  () => {
    const report = reportOf(
      [...COLUMNS, "failover"].map((scenario) => [
        { ...single, topology: "./mine.ts", scenario, planned: 1 },
        [{ ...holding(1), data: SAFE }],
      ]),
    );
    const { counts } = report.entries[0]!;
    const failed = { counts: { ...counts, verdicts: { ...counts.verdicts, holds: 0, failed: 1 } } };
    const headlines = [{}, failed, { nondeterministic: [{ seed: 1 }] }].map((change) => {
      const entries = report.entries.map((entry) => (entry.scenario === "failover" ? { ...entry, ...change } : entry));
      return firstScreen({ ...report, entries } as typeof report).all("h1")[0]?.text;
    });
    const untested = "Your design ./mine.ts has not been fully tested.";
    expect(headlines).toEqual(["Your design ./mine.ts passed all 6 tests.", untested, untested]);
  },
);

test.each(languages)("in %s, every row has words instead of an id", { tags: ["slow"] }, (language) => {
  expect(firstScreen(undefined, "#comparison?modes=all", language).text).not.toMatch(/overview-|[a-z]:[a-z]|\{/);
});
