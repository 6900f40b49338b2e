import { h } from "preact";
import { expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { Header } from "../../../report-ui/shell/header.tsx";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { comparison } from "../../../scenarios/suites/comparison-suite.ts";
import { holding, reportOf, single } from "../../report/support/suite-reports.ts";
import { draw } from "../support/drawn.ts";

const OWN_RUNS = reportOf([[single, [holding(1)]]]);

/** Returns the address behind the page's name, and then those of the tabs. */
const linksOf = (report: SuiteReport | undefined) =>
  draw(h(Header, {}), "", "en", report)
    .all("a")
    .map(({ attributes }) => attributes.get("href"));

test("the page of the comparison has the same tabs as one without a report", () => {
  const links = ["#comparison", "#comparison", "#figures", "#needs", "#document", "#lesson", "#playground"];
  expect(linksOf(undefined)).toEqual(links);
  expect(linksOf({ ...OWN_RUNS, suite: comparison.name })).toEqual(links);
});

test("a page of the user's own runs leads to no comparison of the built-in designs", () => {
  expect(linksOf(OWN_RUNS)).toEqual(["#verdicts", "#verdicts", "#lesson", "#playground"]);
});

test("such a page keeps the tabs that show its own measurements and claims", () => {
  expect(linksOf({ ...OWN_RUNS, measurements: SHIPPED["one-rack"] })).toEqual(
    expect.arrayContaining(["#figures", "#needs"]),
  );
  expect(linksOf({ ...OWN_RUNS, claims: [{ id: "SD-1" }] })).toContain("#document");
});
