import { h } from "preact";
import { expect, test } from "vitest";
import { VerdictsScreen } from "../../report-ui/verdicts/verdicts-screen.tsx";
import type { EntryRun } from "../../report/entry-record.ts";
import { readSuiteReport, type SuiteReport } from "../../report/suite-report.ts";
import { failing, holding, losing, reportOf, shared, single, violating } from "../report/support/suite-reports.ts";
import { pattern, saying } from "../support/saying.ts";
import { draw } from "./support/drawn.ts";

const reportWith = (...runs: EntryRun[]): SuiteReport => reportOf([[{ ...single, planned: runs.length }, runs]]);
const lost = violating(7, { kind: "lost-write" });

function read(report: SuiteReport, part: string, settings = ""): string[] {
  return draw(h(VerdictsScreen, { report }), `#verdicts?${settings}`)
    .all(part)
    .map(({ text }) => text.trim());
}

test("a failure comes first with its command, and an expected violation is no failure", () => {
  const report = reportOf([
    [shared, [violating(1, { kind: "table-vanished" })]],
    [single, [holding(1), lost]],
  ]);
  const names = ["compaction-race · single", "compaction-race · shared-disk:as-written"];
  expect(read(report, "h1")).toEqual(["Failed 1 of 2 results"]);
  expect(read(report, "code")).toEqual([
    "npx --no-install faultline replay compaction-race --design single --seed 7 --build abc1234 --finding lost-write",
  ]);
  expect(read(report, ".result-name", "show=violated")).toEqual(names);
  expect(read(report, ".result-name", "show=not-foreseen")).toEqual([names[0]]);
  expect(read(report, ".result-name", "text=RACE+shared")).toEqual([names[1]]);
});

test("a pass that loses a write says so, and is not shown as safe", () => {
  const [safe, harmed] = [reportWith(holding(1)), reportWith(holding(1), losing(2))];
  expect(read(safe, ".result-data")).toEqual(["✔ safe 1 of 1 run"]);
  expect(read(safe, "header")[0]).not.toMatch(saying("results-despite-allowed"));
  expect(read(harmed, ".result-data")).toEqual(["! loses writes 1 of 2 runs"]);
  expect(read(harmed, "header")[0]).toMatch(
    pattern`^Passed.*${saying("results-despite-allowed", { entries: "1 result" })}`,
  );
});

test("a report that did not pass gives the reason, also if no promise was broken", () => {
  const passed = reportWith(holding(1));
  const nondeterministic = [{ seed: 1, fingerprints: ["a", "b"], divergence: null }];
  const entries = passed.entries.map((entry) => ({ ...entry, nondeterministic }));
  const raftCore = { seeds: 1, commits: 1, reads: 1, failures: [{ problem: [], command: "repeat it" }] };
  const textOf = (changes: Partial<SuiteReport>) => read({ ...passed, ...changes }, "article")[0];
  expect(textOf({ verdict: "failed", entries })).toMatch(
    pattern`^Failed 1 of 1.*${saying("run-nondeterministic-seed", { seed: 1 })}`,
  );
  expect(textOf({ verdict: "unexpected", raftCore })).toMatch(/^Failed suite.*repeat it/);
  expect(textOf({ verdict: "undecided", ended: "interrupted" })).toMatch(/^Undecided suite.*interrupted/);
  expect(textOf(reportWith(failing(3, "it hangs")))).toMatch(/^Failed.*it hangs.*--seed 3/);
});

test("an older report is never shown as safe, and its violations stay broken promises", () => {
  const older = (run: EntryRun): SuiteReport => {
    const report = reportWith(run);
    return readSuiteReport({ ...report, entries: report.entries.map(({ data: _, ...entry }) => entry) });
  };
  expect(read(older(holding(1)), ".result-data")).toEqual(["? not recorded 1 of 1 run"]);
  expect(read(older(lost), ".result-data")).toEqual(["! breaks a promise 1 of 1 run"]);
});
