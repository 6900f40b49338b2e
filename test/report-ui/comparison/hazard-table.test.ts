import { h } from "preact";
import { expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { ComparisonScreen } from "../../../report-ui/comparison/comparison-screen.tsx";
import { HazardTable } from "../../../report-ui/comparison/hazard-table.tsx";
import { parseRoute } from "../../../report-ui/shell/route.ts";
import { firstStepText } from "../../../report/hazard-headline.ts";
import { buildHazardTable } from "../../../report/hazard-table.ts";
import { english } from "../../../messages/english.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { HAZARDS } from "../../../scenarios/hazards/all.ts";
import { holding, reportOf, single } from "../../report/support/suite-reports.ts";
import { draw, type Drawn } from "../support/drawn.ts";

const measurements = SHIPPED["one-rack"];
const tableOf = (report?: SuiteReport): Drawn =>
  draw(h(HazardTable, { table: buildHazardTable(report, measurements), chosen: "raft:lease" }));
const firstScreen = (report?: SuiteReport): Drawn => draw(h(ComparisonScreen, { report }));
const cellsOf = (part: Drawn | undefined): Drawn[] => part?.all("td").flatMap((td) => td.all(".hazard-cell")) ?? [];

test("every cell shows its severity, and leads to the story of its run and its harm", () => {
  const [singleNode, ...others] = buildHazardTable(undefined, measurements).rows;
  const expected = others.concat(singleNode ?? []).flatMap(({ cells }) => cells);
  const drawn = cellsOf(tableOf());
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
  const [row] = tableOf(reportOf([[subject, [holding(1), { ...holding(2), data }]]])).all(".chosen");
  expect(cellsOf(row).at(3)?.text).toBe("loses some. Raft, lease reads; crash; in 1 of 2 runs.");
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

test("the headline says only what the cells show", { tags: ["slow"] }, () => {
  const passed = "Raft, with ReadIndex reads, passed all 5 tests.";
  expect(firstScreen().all("h1")[0]?.text).toBe(`Replicas on a shared disk broke. ${passed}`);
  expect(screenAfter("shared-disk:as-written", [STALE, STALE]).all("h1")[0]?.text).toBe(passed);
  expect(screenAfter("raft:read-index", [LOST]).all("h1")[0]?.text).toBe(
    "Raft, with ReadIndex reads, lost acknowledged writes.",
  );
  expect(screenAfter("raft:local-reads", [SAFE, SAFE, SAFE, SAFE, SAFE]).text).not.toContain("that spoil");
});

test("the answer to the document's question changes with the cells and with the choice", { tags: ["slow"] }, () => {
  expect(firstScreen().text).toMatch(/or Raft\? Raft: it lost no write .* returned old values if semi-synchronous/);
  expect(screenAfter("raft:read-index", [LOST]).text).toContain("or Raft? The runs of this report do not settle it.");
  expect(screenAfter("wal-stream:semi", [SAFE, SAFE, LOST]).text).toContain("lost acknowledged writes if semi");
  const table = buildHazardTable(undefined, measurements);
  expect(firstStepText(table, "wal-stream:standby", "en")).toMatch(/^For this system and its needs, WAL streaming/);
  expect(firstStepText(table, "sharded:read-index", "en")).toMatch(/^Neither/);
});

test("the heading does not say that a user's design has a primary", () => {
  expect(screenAfter("./mine.ts", [SAFE]).text).toContain("Losing a node (the primary, if any)");
});

test.each([
  ["passed all 5 tests", [SAFE, SAFE, SAFE, SAFE, SAFE]],
  ["has not been fully tested", [SAFE]],
  ["broke a promise", [SAFE, BROKEN]],
  ["returned old values. In another test, it broke a promise", [STALE, BROKEN]],
  ["returned old values", [SAFE, STALE]],
  ["lost acknowledged writes, and broke a promise", [STALE, LOST]],
  ["lost acknowledged writes, and broke a promise", [SAFE, SAFE, SAFE, SAFE, SAFE, LOST]],
])("a user's design has the headline and the first row: it %s", (words, outcomes) => {
  const screen = screenAfter("./mine.ts", outcomes);
  expect(screen.all("h1")[0]?.text).toBe(`Your design ./mine.ts ${words}.`);
  expect(screen.all("tbody")[0]?.all("tr")[0]?.attributes.get("data-topology")).toBe("./mine.ts");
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
    expect(headlines).toEqual(["Your design ./mine.ts passed all 5 tests.", untested, untested]);
  },
);

test("every row has words instead of an id, and on the first screen it has figures", { tags: ["slow"] }, () => {
  expect(tableOf().text + firstScreen().text).not.toMatch(/overview-|as-written|raft:/);
  expect(firstScreen().text).not.toContain(english["overview-unmeasured"]);
});
