import { expect, test } from "vitest";
import { printOverview } from "../../../cli/compare/print-overview.ts";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import type { EntryRun } from "../../../report/entry-record.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { holding, reportOf, single, violating } from "../../report/support/suite-reports.ts";

/** Returns the overview of a report with one run of Raft. */
function overviewAfter(run: EntryRun): string {
  const out = textTerminal("en", false);
  const report = reportOf([[{ ...single, topology: "raft:read-index" }, [run]]]);
  printOverview(out, report, comparedBy({}), "out");
  return out.text;
}

/** Returns the pick for an automatic failover and the line after it. */
function pickAfter(run: EntryRun): string | undefined {
  return /If it must recover by itself.*\n.*/.exec(overviewAfter(run))?.[0];
}

test("the picks name the default, the failure behind each outage, and their prices", { tags: ["slow"] }, () => {
  const text = overviewAfter(holding(1)).replaceAll(/\s+/g, " ");
  expect(text).toContain("If you are unsure, choose Raft, row 9.");
  expect(text).toMatch(/row 13: [^:]* after a crash; losing the standby stops writes too If it must recover/);
  expect(text).toMatch(/row 12: 12 machines, \d+\.\d× the throughput of Raft /);
});

test("a design that broke a promise in the report is not the default", { tags: ["slow"] }, () => {
  expect(overviewAfter(violating(1, { kind: "lost-write" }))).not.toContain("If you are unsure");
});

test(
  "a pick whose design broke a promise in the report has a warning instead of its promises",
  { tags: ["slow"] },
  () => {
    expect(pickAfter(holding(1))).toContain("no write lost");
    expect(pickAfter(violating(1, { kind: "lost-write" }))).toMatch(
      /Raft, row 9\nWarning: raft:read-index broke a promise/,
    );
  },
);
