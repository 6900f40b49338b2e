import { expect, test } from "vitest";
import { DotReporter } from "../../../cli/reporters/dot.ts";
import { ListReporter } from "../../../cli/reporters/list.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { SeedResult } from "../../../cli/workers/worker-messages.ts";
import { mergeReports } from "../../../report/merge-reports.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import {
  failing,
  holding,
  losing,
  reportOf,
  shared,
  single,
  untested,
  violating,
} from "../../report/support/suite-reports.ts";
import { pattern, saying } from "../../support/saying.ts";

const vanished = { kind: "table-vanished", claim: "SD-2" } as const;
const held = saying("run-held-as-expected");
const TITLE = { name: "compaction-race", details: ["single", "3 seeds"] };

const place = { time: 0, event: 0, host: "", task: "", lastEvents: [] };

function result(run: ReturnType<typeof holding>): SeedResult {
  const { failure } = run;
  return {
    ...run,
    findings: run.findings.map(({ kind, claim }) => ({ kind, claim })),
    failure: failure === undefined ? undefined : { message: failure.message, reason: "", place, exact: true },
    nodeDigest: "",
    events: 0,
    time: 0,
    seconds: 0,
  };
}

test("no line is wider than 100 columns, and the last line is the command to run next", { tags: ["slow"] }, () => {
  const buffer = textTerminal();
  const reporter = new ListReporter(buffer);
  const long = "a message that goes on and on ".repeat(10);
  const faults = ["kill", "power-loss", "partition", "bit-rot", "clock-step", "slow-link"].map((name) => ({
    class: name,
    planned: 3,
    fired: 0,
  }));
  const report = reportOf([
    [single, [failing(2, long), violating(7, vanished)]],
    [shared, Array.from({ length: 30 }, (_, index) => ({ ...holding(index + 1), faults }))],
  ]);
  reporter.begin(TITLE);
  reporter.result(result(failing(2, long)), true);
  reporter.end(report);
  for (const line of buffer.text.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
  expect(buffer.text).toMatch(
    pattern`✘ compaction-race · single · ${saying("data-broken")} · ${saying("run-unexpected")}`,
  );
  expect(buffer.text).toMatch(saying("run-faults-never", { some: 0, names: /bit-rot,/ }));
  expect(buffer.text).toMatch(
    /replay:\n {2}npx faultline replay compaction-race --design single --seed 2 --build \S+\n$/,
  );
});

test("a kind of fault that never hit is named, even if the expectation is met", () => {
  const buffer = textTerminal();
  const faults = [
    { class: "kill", planned: 1, fired: 1 },
    { class: "disk-full", planned: 1, fired: 0 },
  ];
  const printed = (seeds: number): string => {
    const runs = Array.from({ length: seeds }, (_, index) => ({ ...holding(index + 1), faults }));
    new ListReporter(buffer).end(reportOf([[single, runs]]));
    return buffer.text;
  };
  expect(printed(29)).not.toMatch(saying("problem-untested"));
  expect(printed(30)).toMatch(saying("problem-untested", { class: "disk-full", planned: 30 }));
});

test("a mode that keeps its promises and loses writes passes with its harm named, and gets no command to replay it", () => {
  const buffer = textTerminal();
  const lossy = { ...single, topology: "wal-stream:async" };
  const report = reportOf([
    [single, [holding(1)]],
    [lossy, [holding(1), losing(2)]],
  ]);
  new ListReporter(buffer).end({ ...report, suite: null });
  expect(buffer.text).toMatch(pattern`✔ compaction-race · single · ${saying("data-safe")}`);
  const lost = saying("harm-lost-writes");
  expect(buffer.text).toMatch(
    pattern`✔ compaction-race · wal-stream:async · ${lost} · ${held}\n +data +1 +${saying("data-harm-allowed", { harm: lost })} +${saying("run-smallest-seed", { seed: 2 })}\n`,
  );
  expect(buffer.text).toMatch(saying("compare-kept", { runs: saying("count-run-one"), share: /95 ?%/ }));
  expect(buffer.text).toMatch(pattern`\n  ${saying("data-entries-allowed", { count: 1, all: 2 })}\n`);
  expect(buffer.text).not.toMatch(saying("console-replay"));
});

test("a suite that passes with an expected violation prints no cross", () => {
  const buffer = textTerminal();
  new ListReporter(buffer).end(
    reportOf([
      [shared, [violating(1, vanished)]],
      [single, [holding(1)]],
    ]),
  );
  expect(buffer.text).toMatch(pattern`^✔ compaction-race · shared-disk:as-written · ${saying("data-broken")}`);
  expect(buffer.text).toMatch(saying("data-entries-expected", { count: 1, all: 2 }));
  expect(buffer.text).not.toContain("✘");
});

test("a suite gives one line to an entry that passed, and prints its undecided and failed entries last", () => {
  const buffer = textTerminal();
  new ListReporter(buffer).end(
    reportOf([
      [single, [violating(1, vanished)]],
      [{ ...shared, scenario: "stale-manifest" }, [holding(1)]],
      [shared, [violating(1, vanished)]],
    ]),
  );
  expect(buffer.text).toMatch(/^✔ compaction-race · shared.*\n\n\? stale-manifest [^]*\n✘ compaction-race · single /);
  expect(buffer.text).toMatch(pattern`\n✘ ${saying("run-not-met", { names: "compaction-race · single" })}\n`);
});

test("an entry whose seed gave two different runs gets a cross, although it met its expectation", () => {
  const buffer = textTerminal();
  const report = reportOf([[single, [holding(1)]]]);
  const nondeterministic = [{ seed: 1, fingerprints: ["a", "b"], divergence: null }];
  new ListReporter(buffer).end({ ...report, entries: [{ ...report.entries[0], nondeterministic }] });
  expect(buffer.text).toMatch(pattern`✘ ${saying("run-nondeterministic")} · `);
  expect(buffer.text).not.toContain("✔");
});

test("the summary of a suite names the results that had untested runs", () => {
  const buffer = textTerminal();
  const report = reportOf([
    [single, [holding(1)]],
    [{ ...single, scenario: "register" }, [holding(1), untested(2)]],
  ]);
  new ListReporter(buffer).end(report);
  const runs = saying("summary-untested-runs", { runs: "1 run" });
  expect(buffer.text).toMatch(pattern`\n {2}register · single: ${runs}`);
});

test("an entry whose data was untested gets no tick, and is undecided", () => {
  const buffer = textTerminal();
  const report = reportOf([[single, [untested(1)]]]);
  new ListReporter(buffer).end(report);
  expect(report.verdict).toBe("undecided");
  expect(buffer.text).toMatch(pattern`\? ${saying("data-untested")}`);
  expect(buffer.text).not.toContain("✔");
});

test("an older report, which has not recorded what happened to the data, is never called safe", () => {
  const buffer = textTerminal();
  const report = reportOf([[single, [holding(1)]]]);
  const older = { ...report, entries: report.entries.map(({ data: _, ...entry }) => entry) };
  new ListReporter(buffer).end(mergeReports([{ name: "older", report: readSuiteReport(older) }]));
  expect(buffer.text).toMatch(pattern`\? ${saying("data-unknown")} · ${saying("run-held")}`);
  expect(buffer.text).not.toMatch(saying("data-safe"));
});

test("the dot reporter prints a dot for each seed that passed, a hundred in a line, and then the list", () => {
  const buffer = textTerminal();
  const reporter = new DotReporter(buffer);
  reporter.begin(TITLE);
  for (let seed = 1; seed <= 101; seed++) reporter.result(result(holding(seed)), false);
  reporter.result(result(losing(105)), false);
  reporter.result(result(violating(102, vanished)), false);
  reporter.result(result(violating(103, vanished)), true);
  reporter.result(result(failing(104, "broken")), true);
  reporter.end(reportOf([[single, [holding(1)]]]));
  expect(buffer.text).toContain(`\n${".".repeat(100)}\n...X!\n`);
  expect(buffer.text).toMatch(pattern`✔ ${saying("data-safe")} · ${held}`);
});

test("runs that broke a promise only outside the fault model have a row that says so", () => {
  const buffer = textTerminal();
  new ListReporter(buffer).end(reportOf([[single, [holding(1), { ...violating(2, vanished), verdict: "excused" }]]]));
  expect(buffer.text).toMatch(pattern`${saying("run-outside-label")} +1 +${saying("run-outside-model")}\n`);
});
