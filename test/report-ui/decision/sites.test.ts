// @module-tag slow
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import JSON5 from "json5";
import { h } from "preact";
import { describe, expect, test } from "vitest";
import { readSystem, unstatedNeeds } from "../../../evaluation/choice/read-system.ts";
import { adviseSites } from "../../../evaluation/choice/sites/advise.ts";
import { noMeasurements } from "../../../evaluation/saved/measurements.ts";
import { mainDesignsFor } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { fullName } from "../../../messages/design-names.ts";
import { NeedsScreen } from "../../../report-ui/decision/needs-screen.tsx";
import {
  draftOf,
  EXAMPLE,
  readDraft,
  settingsOfDraft,
  withAddedSite,
  withLeaderRank,
  withoutSite,
  withSite,
  type Draft,
} from "../../../report-ui/decision/sites/draft.ts";
import { systemOfDraft } from "../../../report-ui/decision/sites/system-of-draft.ts";
import { formatRoute } from "../../../report-ui/shell/route.ts";
import { sitesText } from "../../../report/choice/sites.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { reportOf } from "../../report/support/suite-reports.ts";
import { saying } from "../../support/saying.ts";
import { draw, type Drawn } from "../support/drawn.ts";

const FOLDER = join(import.meta.dirname, "../../../examples/sites");
const readExample = (name: string) => readSystem(JSON5.parse(readFileSync(join(FOLDER, name), "utf8")));

function screen(settings: Record<string, string>, report: SuiteReport = reportOf([])): Drawn {
  return draw(h(NeedsScreen, { report }), formatRoute({ at: "needs", settings }));
}

const rowsOf = (table: Drawn): string[][] =>
  table
    .all("tr")
    .slice(1)
    .map(({ childNodes }) => childNodes.map(({ text }) => text));

function systemOf(draft: Draft) {
  const read = systemOfDraft(draft, DEFAULT_SYSTEM);
  if ("id" in read) throw new Error(`the draft is invalid: ${read.id}`);
  return read.system;
}

describe.each(readdirSync(FOLDER))("the deployment %s", (name) => {
  const { system } = readExample(name);
  const settings = settingsOfDraft(draftOf(system) as Draft);

  test("passes through the address unchanged", () => {
    expect(systemOfDraft(readDraft(settings) as Draft, system)).toMatchObject({ system, mistakes: [] });
  });

  test("of a report gets the answer that the saved file gets", () => {
    const report = { ...reportOf([]), measurements: { ...noMeasurements(system, "quick"), batches: [OTHER_RUNS] } };
    const page = screen({ system: "report" }, report);
    const saved = readSystem(JSON5.parse(page.all("pre")[1].text));
    expect([saved.system.sites, saved.system.leader, saved.mistakes]).toEqual([system.sites, system.leader, []]);
    const designs = mainDesignsFor(saved.system);
    const advice = adviseSites(designs, noMeasurements(saved.system, "quick"), {
      unstated: unstatedNeeds(saved.defaults),
    });
    const { clients, losses } = sitesText(advice, "en", (id) => fullName(id, "en"));
    expect(page.all(".sites-tables")[0].all("table").map(rowsOf)).toEqual([clients.rows, losses.rows]);
    expect(page.all(".candidate")[0].attributes.get("data-topology")).toBe(advice.choice.standings[0].topology.id);
  });
});

/** A report lists its system only if it has runs. No answer uses these. */
const OTHER_RUNS = { design: "single", experiment: "rest", build: "abc", date: "", seeds: [], values: {} } as const;

describe("an edit", () => {
  const preferring = withLeaderRank(withLeaderRank(EXAMPLE, 2, 0), 1, 0);

  test("of a name keeps the site's round trips and its rank as the leader", () => {
    const { sites, leader } = systemOf(withSite(preferring, 2, { name: "__proto__" }));
    expect(leader).toEqual(["central", "__proto__"]);
    expect(sites?.[2].roundTrips).toEqual(systemOf(EXAMPLE).sites?.[2].roundTrips);
  });

  test("that removes a site leaves the others as they were", () => {
    const draft = withoutSite({ ...withSite(preferring, 0, { clients: "1" }), losses: [[1], [1, 2]] }, 1);
    const { sites, leader, needs } = systemOf(draft);
    expect([sites?.[0].roundTrips[1], leader, needs.siteLoss?.of]).toEqual([60e6, ["west"], [["west"]]]);
  });

  test("that adds a site keeps the form valid", () => {
    const names = systemOf(withAddedSite(withSite(EXAMPLE, 2, { name: "site-4" }))).sites?.map(({ name }) => name);
    expect(names).toEqual(["east", "central", "site-4", "site-5"]);
  });
});

describe("the address of sites", () => {
  const example = settingsOfDraft(EXAMPLE);

  test("shows the loss of the site that it names, with the new leader", () => {
    const page = screen({ ...example, leader: "1-3", lose: "east" });
    const [lost] = rowsOf(page.all(".sites-tables")[0].all("table")[1]);
    const shown = page.all("figcaption")[0].all("dd");
    expect(["east", ...shown.map(({ text }) => text)]).toEqual(lost);
    const leads = (site: Drawn): boolean =>
      site.all("i").some(({ attributes }) => attributes.get("data-member") === "leader");
    expect(page.all(".site").map(leads)).toEqual([false, false, true]);
  });

  test.each([
    [{ machines2: "two" }, "system-file-whole", "sites.central.machines"],
    [{ "trip1-3": "far" }, "site-form-duration", "sites.east.to.west"],
    [{ "trip2-3": "" }, "site-form-no-trip", "sites.central.to.west"],
    [{ "site-rto": "soon" }, "site-form-duration", "needs.siteLoss.writesBackWithin"],
    [{ machines3: "" }, "system-file-empty-site", "sites.west"],
    [{ clients1: "50%" }, "system-file-shares", undefined],
    [{ site3: "east" }, "site-form-name-twice", "sites.east"],
  ] as const)("with %j gets one line instead of an answer, and keeps its drawing", (change, id, field) => {
    const page = screen({ ...example, ...change });
    const [notice, ...others] = page.all(".bad");
    expect([notice.text, others]).toEqual([expect.stringMatching(saying(id)), []]);
    const marked = page.all("input").find(({ attributes }) => attributes.get("aria-invalid") === "true");
    expect(marked?.attributes.get("name")).toBe(field);
    expect([page.all(".decision-answer").length, page.all(".site").length]).toEqual([0, 3]);
  });
});
