import { h } from "preact";
import { expect, test } from "vitest";
import { machinesOf } from "../../../evaluation/deployment.ts";
import { figureOf } from "../../../evaluation/figures/figures.ts";
import { roundValue } from "../../../messages/format-figure.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { familyOf } from "../../../topologies/families.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { ComparisonScreen } from "../../../report-ui/comparison/comparison-screen.tsx";
import { HazardTable } from "../../../report-ui/comparison/hazard-table.tsx";
import { NeedsScreen } from "../../../report-ui/decision/needs-screen.tsx";
import { SCRIPTS } from "../../../report-ui/film/scripts.ts";
import { parseRoute } from "../../../report-ui/shell/route.ts";
import { conditionalPicks, outageTime, pickText } from "../../../report/choice/picks.ts";
import { buildHazardTable } from "../../../report/hazard-table.ts";
import { designName, fullName, modeName } from "../../../messages/design-names.ts";
import type { MessageId } from "../../../messages/english.ts";
import { languages, say, type Language } from "../../../messages/render.ts";
import { showRows } from "../../../report/shown-rows.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { DOCUMENT_DESIGNS, VERSIONS } from "../../../scenarios/suites/comparison-suite.ts";
import { HAZARDS } from "../../../scenarios/hazards/all.ts";
import { holding, reportOf, single, violating } from "../../report/support/suite-reports.ts";
import { saying } from "../../support/saying.ts";
import { draw, type Drawn } from "../support/drawn.ts";

const measurements = SHIPPED["one-rack"];
const ALL_ROWS = "#comparison?modes=all";
const tableOf = (report?: SuiteReport): Drawn => {
  const table = buildHazardTable(report, measurements);
  const whatIf = { variants: [], add: () => undefined, remove: () => undefined };
  return draw(h(HazardTable, { table, system: "one-rack", picked: [], defaultPick: undefined, whatIf }));
};
const firstScreen = (report?: SuiteReport, hash = "", language: Language = "en"): Drawn =>
  draw(h(ComparisonScreen, { report }), hash, language);
const rowOf = (part: Drawn, topology: string): Drawn | undefined =>
  part.all("tr").find(({ attributes }) => attributes.get("data-topology") === topology);
const numbersIn = (part: Drawn): number[] =>
  part.all("tbody").flatMap((body) => body.all(".hazards-address").map(({ text }) => Number(text)));
const cellsOf = (part: Drawn | undefined): Drawn[] => part?.all("td").flatMap((td) => td.all(".hazard-cell")) ?? [];

const cellAt = (part: Drawn, address: string): Drawn | undefined =>
  cellsOf(part).find(({ attributes }) => attributes.get("data-address") === address);

test("every cell shows its severity, and leads to the story of its run and its harm", { tags: ["slow"] }, () => {
  const { rows } = buildHazardTable(undefined, measurements);
  const expected = rows.flatMap(({ cells }) => cells);
  const table = tableOf();
  const drawn = rows.flatMap(({ topology }) => cellsOf(rowOf(table, topology)));
  expect(drawn.map(({ attributes }) => attributes.get("data-severity"))).toEqual(
    expected.map(({ severity }) => severity),
  );
  expect(drawn.map(({ attributes }) => parseRoute(attributes.get("href") ?? ""))).toMatchObject(
    expected.map(({ run, topic: finding }) => ({
      code: { scenario: run?.scenario, topology: run?.topology, seed: run?.seed, screen: "story", finding },
    })),
  );
});

test("a page without runs of its own says where its cells come from", { tags: ["slow"] }, () => {
  expect(firstScreen().text).toMatch(saying("hazard-recorded"));
});

test("a run of the report that lost a write replaces the recorded ones, and its cell says so without colour", () => {
  const data = { state: "allowed", harms: [{ harm: "lost-writes", allowed: true }] } as const;
  const subject = { ...single, scenario: "primary-crash", topology: "raft:lease", planned: 2 };
  const cell = cellAt(tableOf(reportOf([[subject, [holding(1), { ...holding(2), data }]]])), "D10");
  expect(cell?.text).toMatch(saying("hazard-cell-lost-writes"));
  expect(cell?.text).toMatch(saying("hazard-in-runs", { showing: 1, runs: 2 }));
});

test("a cell whose only harm is lag has neither the word nor the tick of a safe one", () => {
  const table = tableOf();
  expect(cellAt(table, "A4")?.text.startsWith(say("en", "hazard-cell-no-added-harm"))).toBe(true);
  expect(cellAt(table, "F4")?.attributes.get("data-harm")).toBe("stale-reads");
  expect(cellAt(table, "A9")?.text.startsWith(`✓${say("en", "hazard-cell-safe")}`)).toBe(true);
});

test("a loss that needs a second failure says so in its cell and in the legend", { tags: ["slow"] }, () => {
  for (const screen of [firstScreen(undefined, ALL_ROWS), firstScreen(undefined, "#comparison?version=repaired")]) {
    expect(cellAt(screen, "E13")?.text).toMatch(saying("hazard-note-second-failure"));
    expect(screen.text).toMatch(saying("cells-second-failure"));
    expect(screen.text).toMatch(saying("hazard-legend-none"));
  }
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
  hash = "",
): Drawn =>
  firstScreen(
    reportOf(
      outcomes.map((data, at) => [
        { ...single, topology, scenario: COLUMNS[at] ?? "failover", planned: 1 },
        [{ ...holding(1), data }],
      ]),
    ),
    hash,
  );

test("the first screen has a row and a panel for each design, in the chosen version", { tags: ["slow"] }, () => {
  for (const version of VERSIONS) {
    const screen = firstScreen(undefined, `#comparison?hazard=crash&version=${version}`);
    const designs = DOCUMENT_DESIGNS.map((design) => design[version]);
    const designsOf = (parts: Drawn[]) => parts.flatMap(({ attributes }) => attributes.get("data-topology") ?? []);
    expect([designsOf(screen.all("tr")), designsOf(screen.all(".film-panel"))]).toEqual([designs, designs]);
    expect(screen.all("h1")[0]?.text).toBe(say("en", "film-title-crash"));
    expect(cellsOf(screen)).toHaveLength(designs.length * Object.keys(SCRIPTS).length);
    expect([".hazards-address", ".pick"].flatMap((name) => screen.all(name))).toEqual([]);
  }
});

test("each film rests on the frame of its worst harm, with the word of its cell", { tags: ["slow"] }, () => {
  for (const version of VERSIONS) {
    for (const [column, hazard] of Object.keys(SCRIPTS).entries()) {
      const screen = firstScreen(undefined, `#comparison?hazard=${hazard}&version=${version}`);
      for (const panel of screen.all(".film-panel")) {
        const cell = cellsOf(rowOf(screen, panel.attributes.get("data-topology")))[column];
        expect(panel.all(".film-outcome")[0].text).toBe(cell.all("span")[0].text);
        const severity = cell.attributes.has("data-harm") ? cell.attributes.get("data-severity") : undefined;
        expect(panel.all(".picture")[0].attributes.get("data-severity")).toBe(severity);
      }
    }
  }
});

test("each design has its machines, its throughput and the purpose for which it is picked", { tags: ["slow"] }, () => {
  const screen = firstScreen(undefined, "#comparison?version=repaired");
  const picks = conditionalPicks(measurements);
  const purposes = DOCUMENT_DESIGNS.map(({ repaired }) => picks.find(({ chosen }) => chosen.topology.id === repaired));
  // The texts `short-table-purpose-FAMILY` state these conditions.
  expect(purposes.map((pick) => pick?.id)).toEqual([undefined, "manual", "automatic", "scale"]);
  for (const { repaired } of DOCUMENT_DESIGNS) {
    const [row, topology] = [rowOf(screen, repaired), topologyNamed(repaired)];
    const rate = roundValue(figureOf("highest-rate", topology, measurements).value, "per-second");
    const figures = row.all(".hazards-figure").map(({ text }) => text);
    expect(figures.slice(0, 2)).toEqual([String(machinesOf(topology, measurements.system)), rate]);
    expect(row.all(".hazards-purpose")[0].text).toMatch(saying(`short-table-purpose-${familyOf(repaired)}`));
  }
  const { chosen, measurements: large } = purposes.at(-1)!;
  const rate = roundValue(figureOf("highest-rate", chosen.topology, large).value, "per-second");
  expect(screen.text).toMatch(saying("short-table-price-sharded", { machines: large.system.machines.count, rate }));
});

test("an unknown hazard or version opens the first film", { tags: ["slow"] }, () => {
  const { attributes } = firstScreen(undefined, "#comparison?hazard=lag&version=best").all(".film")[0]!;
  expect([attributes.get("data-hazard"), attributes.get("data-version")]).toEqual(["compaction", "sketched"]);
});

test("one link leads to the table with all rows", { tags: ["slow"] }, () => {
  const { rows } = showRows(buildHazardTable(undefined, measurements), "all");
  expect(firstScreen().all(".comparison-other")[0]?.attributes.get("href")).toBe(ALL_ROWS);
  expect(numbersIn(firstScreen(undefined, ALL_ROWS))).toEqual(rows.map(({ number }) => number));
});

test("a sketched row that adds to its mode as-written leads to that mode", { tags: ["slow"] }, () => {
  const added = DOCUMENT_DESIGNS.filter(({ asWritten, sketched }) => asWritten !== sketched);
  const links = firstScreen(undefined, ALL_ROWS).all(".hazards-added")[0]!.all("a");
  expect(links.map(({ attributes }) => parseRoute(attributes.get("href") ?? ""))).toMatchObject(
    added.map(({ asWritten }) => ({ at: "playground", settings: { design: asWritten } })),
  );
});

test("the letter above a cell and the number before it make its address", () => {
  const table = tableOf();
  const letters = table.all("thead").flatMap((head) => head.all(".hazards-address").map(({ text }) => text));
  expect(cellsOf(table).map(({ attributes }) => attributes.get("data-address"))).toEqual(
    numbersIn(table).flatMap((number) => letters.map((letter) => `${letter}${number}`)),
  );
});

test("each pick marks its row, and leads to needs for which it is chosen", { tags: ["slow"] }, () => {
  const screen = firstScreen(undefined, ALL_ROWS);
  const picks = screen.all(".pick");
  expect(picks.length).toBeGreaterThanOrEqual(3);
  expect(screen.all(".hazards-pick")).toHaveLength(picks.length);
  for (const { attributes } of picks) {
    const design = attributes.get("data-picked") ?? "";
    expect(rowOf(screen, design)?.all(".hazards-pick")).toHaveLength(1);
    const needs = draw(h(NeedsScreen, { report: undefined }), attributes.get("href"));
    expect(needs.all(".candidate")[0]?.attributes.get("data-topology")).toBe(design);
    expect(needs.all("h2")[0]?.text).toContain(designName(design, "en"));
  }
});

test("one card is the default, unless its design broke a promise in the report", { tags: ["slow"] }, () => {
  const defaultsIn = (report?: SuiteReport) =>
    firstScreen(report, ALL_ROWS)
      .all(".pick")
      .filter((card) => card.all(".pick-default").length > 0)
      .map(({ attributes }) => attributes.get("data-picked"));
  expect(defaultsIn()).toEqual(["raft:read-index"]);
  const broken = [{ ...single, topology: "raft:read-index" }, [violating(7, { kind: "lost-write" })]] as const;
  expect(defaultsIn(reportOf([broken]))).toEqual([]);
  const adviceIn = (report?: SuiteReport) => firstScreen(report, ALL_ROWS).all(".comparison-advice")[0]?.text;
  expect(adviceIn()).toBe(say("en", "pick-if-unsure", { design: fullName("raft:read-index", "en") }));
  expect(adviceIn(reportOf([broken]))).toBe("");
  const markedIn = (report?: SuiteReport) =>
    firstScreen(report)
      .all("tr")
      .flatMap((row) => row.all(".hazards-pick").map(() => row.attributes.get("data-topology")));
  expect([markedIn(), markedIn(reportOf([broken]))]).toEqual([["raft:local-reads"], []]);
});

test("each figure of a card is also in its row or behind its link", { tags: ["slow"] }, () => {
  const screen = firstScreen(undefined, ALL_ROWS);
  const picks = conditionalPicks(measurements);
  const cards = screen.all(".pick");
  expect(cards).toHaveLength(4);
  for (const [place, pick] of picks.slice(0, 3).entries()) {
    const time = outageTime(pick.chosen, pick.measurements, "en");
    expect(cards[place]?.text).toMatch(saying("pick-outage-after-crash", { time }));
    expect(rowOf(screen, pick.chosen.topology.id)?.all(".hazards-figure")[0]?.all("a")[0]?.childNodes[0]?.text).toBe(
      time,
    );
  }
  const [backup] = draw(h(NeedsScreen, { report: undefined }), cards[0]?.attributes.get("href")).all(".candidate");
  const loss = backup?.all("td")[0]?.text.replace("✔ ", "");
  expect(cards[0]?.text).toMatch(saying("pick-measured-loss", { time: loss }));
});

test("the ratio on a card names its machines, because the table has another system", { tags: ["slow"] }, () => {
  const screen = firstScreen(undefined, ALL_ROWS);
  const { throughputRatio: ratio } = pickText(conditionalPicks(measurements).at(-1), "en");
  const machines = say("en", "pick-machines", { count: 12 });
  expect(screen.all(".pick").at(-1)?.text).toMatch(saying("pick-throughput", { ratio, machines }));
  expect(screen.all("thead")[0]?.text).toMatch(saying("needs-system-one-rack"));
});

test("the first screen warns of a pick that broke a promise in the report", { tags: ["slow"] }, () => {
  const broken = [{ ...single, topology: "wal-stream:standby" }, [violating(7, { kind: "lost-write" })]] as const;
  const warnings = firstScreen(reportOf([broken])).all(".decision-warning");
  expect(warnings.map(({ text }) => text)).toEqual([expect.stringContaining(modeName("wal-stream:standby", "en"))]);
});

test("a repaired design that broke a promise is the first thing on the screen", { tags: ["slow"] }, () => {
  const broken = [{ ...single, topology: "shared-disk:careful" }, [violating(7, { kind: "lost-write" })]] as const;
  const [first] = firstScreen(reportOf([broken])).all(".first-screen")[0]!.childNodes;
  expect(first?.text).toMatch(saying("decide-warning", { design: fullName("shared-disk:careful", "en") }));
});

test("each design of the document has a row as sketched, and then a repaired one", { tags: ["slow"] }, () => {
  const versions = firstScreen(undefined, ALL_ROWS)
    .all("tbody")
    .map((body) => body.all("b").map(({ text }) => text))
    .filter((names) => names.length > 0);
  expect(versions).toEqual(Array(4).fill([say("en", "hazard-version-sketched"), say("en", "hazard-version-repaired")]));
});

test("only an assumed time has a dashed bar", () => {
  const table = tableOf();
  const assumptionsOf = (design: string) =>
    rowOf(table, design)
      ?.all(".hazards-bar")
      .map(({ attributes }) => attributes.get("data-assumes"));
  expect(assumptionsOf("wal-stream:async")).toEqual(["person", undefined, undefined, undefined]);
  expect(assumptionsOf("raft:read-index")).toEqual([undefined, undefined, undefined, undefined]);
});

const VARIANT = "raft:read-index+reads=local";
const designsIn = (screen: Drawn): string[] =>
  screen.all("tr").flatMap(({ attributes }) => attributes.get("data-topology") ?? []);

test("a variant in a report stands below its base, and only its other cells are marked", { tags: ["slow"] }, () => {
  for (const hash of ["", ALL_ROWS]) {
    const screen = screenAfter(VARIANT, [SAFE, SAFE, STALE, SAFE, SAFE, SAFE], hash);
    const designs = designsIn(screen);
    expect(designs[designs.indexOf(VARIANT) - 1]).toBe("raft:read-index");
    const marked = cellsOf(screen).filter(({ attributes }) => attributes.get("data-differs") === "true");
    expect(marked.map(({ attributes }) => attributes.get("data-address"))).toEqual(["F17"]);
    expect(screen.all("h1")[0]?.text).toMatch(saying("variant-headline", { differing: 1, count: COLUMNS.length }));
  }
});

test("a user's design stands beside the repaired designs", { tags: ["slow"] }, () => {
  const repaired = DOCUMENT_DESIGNS.map((design) => design.repaired);
  expect(designsIn(screenAfter("./mine.ts", ALL_SAFE))).toEqual(["./mine.ts", ...repaired]);
});

test("a variant in the address gets one row under its full name, and a bad one a line", { tags: ["slow"] }, () => {
  const screen = firstScreen(undefined, `#comparison?what-if=raft+reads=local;${VARIANT};raft+reads=never;paxos`);
  expect(designsIn(screen).filter((design) => design.includes("+"))).toEqual([VARIANT]);
  expect(rowOf(screen, VARIANT)?.all(".is-pending")).toHaveLength(COLUMNS.length);
  expect(screen.all(".what-if-mistake").map(({ text }) => text)).toEqual([
    expect.stringMatching(/reads.*never/),
    expect.stringContaining("paxos"),
  ]);
});

test("the heading does not say that a user's design has a primary", { tags: ["slow"] }, () => {
  expect(screenAfter("./mine.ts", [SAFE], ALL_ROWS).text).toMatch(saying("hazard-loses-node"));
});

const headlineOf = (id: MessageId, harm?: "stale-reads" | "lost-writes"): string =>
  say("en", id, {
    design: "./mine.ts",
    count: COLUMNS.length,
    ...(harm && { harm: say("en", `overview-did-${harm}`) }),
  });
const ALL_SAFE = COLUMNS.map(() => SAFE);

test.for([
  { id: "overview-own-passed", outcomes: ALL_SAFE },
  { id: "overview-own-untested", outcomes: [SAFE] },
  { id: "overview-own-broken", outcomes: [SAFE, BROKEN] },
  { id: "overview-own-harm-apart", harm: "stale-reads", outcomes: [STALE, BROKEN] },
  { id: "overview-own-harm", harm: "stale-reads", outcomes: [SAFE, STALE] },
  { id: "overview-own-harm-broken", harm: "lost-writes", outcomes: [STALE, LOST] },
  { id: "overview-own-harm-broken", harm: "lost-writes", outcomes: [...ALL_SAFE, LOST] },
] as const)("a user's design has the first row, and the headline $id", { tags: ["slow"] }, ({ id, harm, outcomes }) => {
  const screen = screenAfter("./mine.ts", outcomes);
  expect(screen.all("h1")[0]?.text).toBe(headlineOf(id, harm));
  expect(screen.all("tbody")[0]?.all("tr")[0]?.attributes.get("data-topology")).toBe("./mine.ts");
  expect(cellsOf(rowOf(screen, "./mine.ts"))).toHaveLength(COLUMNS.length);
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
    const untested = headlineOf("overview-own-untested");
    expect(headlines).toEqual([headlineOf("overview-own-passed"), untested, untested]);
  },
);

test.each(languages)("in %s, every row has words instead of an id", { tags: ["slow"] }, (language) => {
  const screen = firstScreen(undefined, ALL_ROWS, language);
  // This note names two modes by their ids on purpose.
  expect(screen.text.replace(screen.all(".hazards-added")[0]!.text, "")).not.toMatch(/overview-|[a-z]:[a-z]|\{/);
});
