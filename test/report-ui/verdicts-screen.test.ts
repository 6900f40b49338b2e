import { h } from "preact";
import { expect, test } from "vitest";
import { VerdictsScreen } from "../../report-ui/verdicts/verdicts-screen.tsx";
import type { RecordedRun } from "../../report/entry-record.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { holding, reportOf, single, violating } from "../report/support/suite-reports.ts";
import { draw } from "./support/drawn.ts";

const reportWith = (...runs: RecordedRun[]): SuiteReport => reportOf([[{ ...single, planned: runs.length }, runs]]);

function cellOf(report: SuiteReport): (string | undefined)[] {
  const [cell] = draw(h(VerdictsScreen, { report }), "#verdicts").all(".matrix-cell");
  return [cell?.attributes.get("data-state"), cell?.all("b")[0]?.text, cell?.all(".matrix-count")[0]?.text];
}

test("a mode that keeps its promises but loses a write is not shown as safe", () => {
  const safe = { ...holding(1), data: { state: "safe", harms: [] } } as const;
  const losing = {
    ...holding(2),
    data: { state: "allowed", harms: [{ harm: "lost-writes", allowed: true }] },
  } as const;
  expect(cellOf(reportWith(safe))).toEqual(["safe", "✔ safe", "1 of 1"]);
  expect(cellOf(reportWith(safe, losing))).toEqual(["allowed", "~ loses writes", "1 of 2 · #2"]);
});

test("an older report is never shown as safe, and its violations stay broken promises", () => {
  const older = (run: RecordedRun): SuiteReport => {
    const report = reportWith(run);
    return { ...report, entries: report.entries.map(({ data: _, ...entry }) => entry) };
  };
  expect(cellOf(older(holding(1)))).toEqual(["untested", "? not recorded", "1 of 1"]);
  expect(cellOf(older(violating(1, { kind: "lost-write" })))).toEqual(["broken", "✘ breaks a promise", "1 of 1 · #1"]);
});
