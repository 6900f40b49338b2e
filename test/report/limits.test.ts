import { readFileSync } from "node:fs";
import { join } from "node:path";
import { h } from "preact";
import { expect, onTestFinished, test, vi } from "vitest";
import { ReporterSet } from "../../cli/reporters/reporter-set.ts";
import { HuntScreen } from "../../report-ui/hunt/hunt-screen.tsx";
import { VerdictsScreen } from "../../report-ui/verdicts/verdicts-screen.tsx";
import { isHunt } from "../../report/hunt/hunt-summary.ts";
import { listLimits } from "../../report/limits.ts";
import { readSuiteReport, type SuiteReport } from "../../report/suite-report.ts";
import { NOTHING_TESTED, type GoalCount, type Tested } from "../../runs/results/tested.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { folderWith } from "../programs/node/support/programs.ts";
import { draw } from "../report-ui/support/drawn.ts";
import { holding, reportOf, shared, single } from "./support/suite-reports.ts";

const MISSED: GoalCount = { kind: "declared-faults", name: "bit-rot", count: 0 };
const LIMITED: Tested = {
  ...NOTHING_TESTED,
  goals: [MISSED, { kind: "actions", name: "defragment", count: 0 }],
  outsideDisk: [{ folder: "/opt/store", has: "growth", count: 1 }],
};
const NAMES = ["/opt/store", "bit-rot", "defragment"];

const runWith = (tested: Tested, seed = 1) => ({ ...holding(seed), tested });

function listMajor(report: SuiteReport): string[] {
  return listLimits(report, "en").flatMap(({ isMajor, names }) => (isMajor ? names : []));
}

function print(reporter: string, report: SuiteReport): string {
  const out = textTerminal();
  new ReporterSet([reporter], out).end(report, {});
  return out.text;
}

test.each([null, "hunt"])("every output of the suite %s has the same limits", { tags: ["slow"] }, (suite) => {
  const report = readSuiteReport(reportOf([[single, [runWith(LIMITED)]]], undefined, { suite }));
  const summary = join(folderWith({}), "summary.md");
  vi.stubEnv("GITHUB_STEP_SUMMARY", summary);
  onTestFinished(() => void vi.unstubAllEnvs());
  const page = draw(isHunt(report) ? h(HuntScreen, { report }) : h(VerdictsScreen, { report }), "#verdicts");
  const outputs = [
    ...["list", "junit", "github"].map((reporter) => print(reporter, report)),
    readFileSync(summary, "utf8"),
    page.all("header")[0]?.text,
  ];
  expect(listMajor(report)).toEqual(NAMES);
  for (const output of outputs) for (const name of NAMES) expect(output).toContain(name);
  expect(readSuiteReport(JSON.parse(print("json", report))).limits).toEqual(listLimits(report, "en"));
});

test("a goal that one scenario has reached is no limit of its design, but still is one of another", () => {
  const [missing, reaching] = [0, 1].map((count) => runWith({ ...NOTHING_TESTED, goals: [{ ...MISSED, count }] }));
  const report = reportOf([
    [single, [missing]],
    [{ ...single, scenario: "register" }, [reaching]],
    [shared, [missing]],
  ]);
  expect(listLimits(report, "en")).toMatchObject([{ design: shared.topology, names: ["bit-rot"] }]);
});

test("a saved case need not reach any goal", () => {
  expect(listMajor(reportOf([[{ ...single, case: "a.json" }, [runWith(LIMITED)]]]))).toEqual(["/opt/store"]);
});
