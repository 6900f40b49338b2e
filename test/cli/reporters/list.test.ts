import { expect, test } from "vitest";
import { DotReporter } from "../../../cli/reporters/dot.ts";
import { ListReporter } from "../../../cli/reporters/list.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { SeedResult } from "../../../cli/workers/worker-messages.ts";
import { mergeReports } from "../../../report/merge-reports.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { failing, holding, losing, reportOf, shared, single, violating } from "../../report/support/suite-reports.ts";

const vanished = { kind: "table-vanished", claim: "SD-2" } as const;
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
  expect(buffer.text).toContain(
    "✘ compaction-race · single · breaks a promise · not as expected · expected: keeps its promises",
  );
  expect(buffer.text).toContain("faults        0   injected, from 0 of 6 kinds; never took effect: bit-rot,");
  expect(buffer.text).toContain("some runs could not be judged · 2 of 2 results failed");
  expect(buffer.text).toMatch(
    /replay:\n {2}npx faultline replay compaction-race --design single --seed 2 --build \S+\n$/,
  );
});

test("a kind of fault that never struck is named, even if the expectation is met", () => {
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
  expect(printed(29)).not.toContain("but never tested with");
  expect(printed(30)).toContain("    but never tested with disk-full: none of 30 planned faults took effect\n");
});

test("a mode that keeps its promises and loses writes gets no tick, and no command to replay it", () => {
  const buffer = textTerminal();
  const lossy = { ...single, topology: "wal-stream:async" };
  const report = reportOf([
    [single, [holding(1)]],
    [lossy, [holding(1), losing(2)]],
  ]);
  new ListReporter(buffer).end({ ...report, suite: null });
  expect(buffer.text).toContain("✔ compaction-race · single · safe");
  expect(buffer.text).toMatch(
    /~ compaction-race · wal-stream:async · loses writes · kept its promises, as expected\n +data +1 +loses writes, which breaks no promise +smallest seed 2\n/,
  );
  expect(buffer.text).toContain("✔: no harm in 1 run; up to 95");
  expect(buffer.text).toContain("~ the data came to harm that the design allows in 1 of 2 results\nas expected");
  expect(buffer.text).not.toContain("replay:");
});

test("an expected violation gets a cross, and only the unexpected ones are named at the end", () => {
  const buffer = textTerminal();
  new ListReporter(buffer).end(reportOf([shared, single].map((subject) => [subject, [violating(1, vanished)]])));
  expect(buffer.text).toContain(
    "✘ compaction-race · shared-disk:as-written · breaks a promise · violates SD-2, as expected",
  );
  expect(buffer.text).toContain("\nnot as expected: compaction-race · single\n");
});

test("a suite gives one line to an entry that is as expected, and prints its failures last", () => {
  const buffer = textTerminal();
  new ListReporter(buffer).end(reportOf([single, shared].map((subject) => [subject, [violating(1, vanished)]])));
  expect(buffer.text).toMatch(/^✘ .* violates SD-2, as expected\n\n✘ compaction-race · single .* not as expected/);
});

test("an older report, which has not recorded what happened to the data, is never called safe", () => {
  const buffer = textTerminal();
  const report = reportOf([[single, [holding(1)]]]);
  const older = { ...report, entries: report.entries.map(({ data: _, ...entry }) => entry) };
  new ListReporter(buffer).end(mergeReports([{ name: "older", report: readSuiteReport(older) }]));
  expect(buffer.text).toContain("? not recorded · kept its promises, as expected");
  expect(buffer.text).not.toMatch(/✔|safe/);
});

test("the dot reporter prints a dot for each seed, a hundred in a line, and then the list", () => {
  const buffer = textTerminal();
  const reporter = new DotReporter(buffer);
  reporter.begin(TITLE);
  for (let seed = 1; seed <= 101; seed++) reporter.result(result(holding(seed)), false);
  reporter.result(result(losing(105)), false);
  reporter.result(result(violating(102, vanished)), false);
  reporter.result(result(violating(103, vanished)), true);
  reporter.result(result(failing(104, "broken")), true);
  reporter.end(reportOf([[single, [holding(1)]]]));
  expect(buffer.text).toContain(`\n${".".repeat(100)}\n.~xX!\n`);
  expect(buffer.text).toContain("✔ safe · kept its promises, as expected");
});

test("the last line has a rate only for several seeds, and never rounds it to zero", () => {
  const printed = (seeds: readonly number[], file: string | null): string => {
    const buffer = textTerminal();
    const report = reportOf([[single, seeds.map((seed) => holding(seed))]]);
    const entries = report.entries.map((entry) => ({ ...entry, case: file }));
    new ListReporter(buffer).end({ ...report, entries, timings: { ...report.timings, seconds: 100 } });
    return buffer.text;
  };
  expect(printed([1, 2], null)).toContain("(100.0 s, 0.02 seeds/s)");
  expect(printed([1], null)).toContain("(100.0 s)");
  expect(printed([1, 2], "lost.json")).toContain("(100.0 s)");
});

test("runs that broke a promise only outside the fault model have a row that says so", () => {
  const buffer = textTerminal();
  new ListReporter(buffer).end(reportOf([[single, [holding(1), { ...violating(2, vanished), verdict: "excused" }]]]));
  expect(buffer.text).toContain("outside       1   broke a promise, but only outside the fault model\n");
});
