import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { assert, describe, expect, test } from "vitest";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { listResults } from "../../report/entry-result.ts";
import { buildHazardTable } from "../../report/hazard-table.ts";
import { isHunt, summarizeHunt } from "../../report/hunt/hunt-summary.ts";
import { listPromiseResults } from "../../report/hunt/promise-results.ts";
import { mergeReports } from "../../report/merge-reports.ts";
import { compareReports } from "../../report/report-difference.ts";
import { readSuiteReport, type SuiteReport } from "../../report/suite-report.ts";
import { holding, reportOf, single, violating } from "./support/suite-reports.ts";

/** Opens a report that the release in its name has written. */
function open(name: string): SuiteReport {
  const packed = readFileSync(join(import.meta.dirname, "fixtures", `${name}.json.gz`));
  return readSuiteReport(JSON.parse(gunzipSync(packed).toString()));
}

function readWithoutData(report: SuiteReport): SuiteReport {
  return readSuiteReport({ ...report, entries: report.entries.map(({ data: _, ...entry }) => entry) });
}

test.each(["run-0.1.0", "hunt-1.0.0", "hunt-1.3.0"])("%s opens, and can be saved and opened again", (name) => {
  const report = open(name);
  expect(readSuiteReport(JSON.parse(JSON.stringify(report)))).toEqual(report);
});

describe("a report that does not say what happened to the data", () => {
  const lost = violating(3, { kind: "lost-write" });

  test("keeps its broken promises, and calls no run safe", () => {
    const report = open("run-0.1.0");
    expect(report.entries.map(({ data }) => data)).toMatchObject([
      { state: "broken", notRecorded: true, runs: 2, smallestSeed: 1, fingerprint: "dcbf 40b3 5650 4236", harms: [] },
      { state: "untested", notRecorded: true, runs: 2, harms: [] },
    ]);
    expect(listResults(report).map(({ severity }) => severity)).toEqual(["serious", "unknown"]);
  });

  test("counts the runs with a violation apart from the others", () => {
    const [entry] = readWithoutData(reportOf([[single, [holding(1), holding(2), lost]]])).entries;
    expect(entry?.data?.states).toMatchObject([
      { state: "broken", runs: 1, smallestSeed: 3 },
      { state: "untested", runs: 2 },
    ]);
  });

  test("keeps its verdict when it is merged", () => {
    expect(mergeReports([{ name: "run", report: open("run-0.1.0") }]).verdict).toBe("as-expected");
  });

  test("still shows that a finding is gone", () => {
    const reports = [[lost], [holding(3)]].map((runs) => readWithoutData(reportOf([[single, runs]])));
    expect(compareReports(reports).findings).toMatchObject([{ finding: "lost-write", change: "resolved" }]);
  });

  test("leaves the table of hazards to the recorded runs", () => {
    const report = readWithoutData(reportOf([[{ ...single, scenario: "primary-crash" }, [holding(1), lost]]]));
    expect(buildHazardTable(report, comparedBy({}))).toEqual(buildHazardTable(undefined, comparedBy({})));
  });
});

test("a hunt of 1.0.0 has its case as a finding, and vouches for no promise", () => {
  const report = open("hunt-1.0.0");
  assert(isHunt(report));
  const { findings, counts, tolerated, repeat } = summarizeHunt(report);
  expect(findings).toMatchObject([{ kind: "lost-write", case: "cases/repeated-failovers-unsynced-4.json", seed: 4 }]);
  expect({ runs: counts.seeds, tolerated, repeat }).toEqual({ runs: 4, tolerated: null, repeat: null });
  const states = listPromiseResults(counts).map(({ state }) => state);
  expect(states).toContain("suspect");
  expect(states).not.toContain("kept");
});

test("a hunt of 1.3.0 keeps the promises that it has blamed", () => {
  const report = open("hunt-1.3.0");
  assert(isHunt(report));
  const { counts, hasEndedAtFinding } = summarizeHunt(report);
  expect(counts.blamed).toEqual({ broken: ["durable", "linearizable"], doubted: ["durable"] });
  expect(hasEndedAtFinding).toBe(false);
});
