import { describe, expect, test } from "vitest";
import { changedSource } from "../../report/changed-source.ts";
import { testedText } from "../../explain/describe-tested.ts";
import { summarizeTested } from "../../explain/summarize-tested.ts";
import type { EntryRun } from "../../report/entry-record.ts";
import { listPromiseResults } from "../../report/hunt/promise-results.ts";
import { judgedConsistency } from "../../report/judged-consistency.ts";
import { readSuiteReport, type SuiteReportEntry } from "../../report/suite-report.ts";
import { resultOf } from "../../report/entry-result.ts";
import { NOTHING_TESTED, type PromiseStatus } from "../../runs/results/tested.ts";
import { holding, reportOf, single } from "../report/support/suite-reports.ts";
import { saying } from "../support/saying.ts";

/** A run in which a read succeeded, a pause hit, and promises had these statuses. */
function judging(seed: number, promises: Readonly<Record<string, PromiseStatus>>): EntryRun {
  return {
    ...holding(seed),
    faults: [
      { class: "pause", planned: 1, fired: 1 },
      { class: "operator", planned: 1, fired: 1 },
      { class: "disk-full", planned: 1, fired: 0 },
    ],
    tested: {
      promises: Object.entries(promises).map(([property, status]) => ({ property, status, runs: 1 })),
      invariants: 2,
      operations: [
        { op: "read", readOnly: true, attempted: 5, succeeded: 4, skipped: 0 },
        { op: "scan", readOnly: true, attempted: 0, succeeded: 0, skipped: 3 },
      ],
      errors: [{ code: "timeout", count: 1 }],
      missedFaults: [{ class: "disk-full", reason: "vain", lacks: "", count: 1 }],
    },
  };
}

function entryOf(runs: readonly EntryRun[], topology = "single"): SuiteReportEntry {
  const saved: unknown = JSON.parse(JSON.stringify(reportOf([[{ ...single, topology }, runs]])));
  return readSuiteReport(saved).entries[0] as SuiteReportEntry;
}

describe("the evidence of an entry", () => {
  const entry = entryOf([
    judging(1, { linearizable: "judged", durable: "judged", converges: "no-occasion" }),
    judging(2, { linearizable: "judged", durable: "no-occasion", converges: "no-occasion" }),
  ]);

  test("names promises, operations and faults, and what was not tested", () => {
    expect(testedText(entry.counts, "en")).toMatchInlineSnapshot(`
      [
        "promises 2 checked: durable (1 of 2 runs), linearizable; invariants checked: 2; not checked: converges (nothing happened in the runs that could break it)",
        "ops 8 succeeded, of 10; errors: 2 × timeout; 6 left out, because they are not declared or their results cannot be read back: scan",
        "faults 4 injected: operator, pause; never took effect: disk-full (it changed nothing, or it aimed at a role, such as the primary, that no node had)",
      ]
    `);
    expect(testedText(entry.counts, "zh-CN").join()).not.toMatch(/[{}]|tested-/);
  });

  test("names the level of isolation, and counts conflicts apart from errors", () => {
    const run = judging(1, {});
    const promises = [{ property: "isolation", level: "snapshot-isolation", status: "judged", runs: 1 }] as const;
    const errors = ["conflict", "txn-conflict", "timeout"].map((code) => ({ code, count: 1 }));
    const isolated = entryOf([{ ...run, tested: { ...run.tested, promises, errors } }]);
    const [ofPromises, ofOperations] = testedText(isolated.counts, "en");
    expect(ofPromises).toContain("snapshot-isolation");
    expect(ofOperations).toMatch(saying("tested-conflicts", { count: 2 }));
    expect(ofOperations).toMatch(saying("tested-errors", { codes: "1\u00a0×\u00a0timeout" }));
    expect(summarizeTested(isolated.counts, "en")).toMatch(saying("summary-tested-conflicts", { conflicts: 2 }));
    expect(listPromiseResults(isolated.counts)).toMatchObject([{ name: "isolation", level: "snapshot-isolation" }]);
    expect(judgedConsistency(isolated.counts).params).toEqual({ level: "snapshot-isolation" });
  });

  test("leaves an entry undecided if nothing was tested, unless it is a saved case", () => {
    const runs = [{ ...holding(1), tested: NOTHING_TESTED }];
    const { entries } = reportOf([
      [single, runs],
      [{ ...single, case: "fixed.json" }, runs],
    ]);
    expect(entries.map((entry) => resultOf(entry).agreement)).toEqual(["undecided", "met"]);
  });
});

describe("the consistency of a mode", () => {
  const named = (runs: readonly EntryRun[], topology?: string): string =>
    judgedConsistency(entryOf(runs, topology).counts).id;

  test("comes from the report, so the design need not be at hand", () => {
    expect(named([judging(1, { linearizable: "judged" })], "./absent.mjs")).toBe("consistency-linearizable");
    expect(named([judging(1, { durable: "judged" })], "./absent.mjs")).toBe("consistency-others");
  });

  test("is not one that a single run may have broken unnoticed", () => {
    const runs = (["judged", "beyond-model"] as const).map((linearizable, seed) =>
      judging(seed, { linearizable, "values-written": "judged" }),
    );
    expect(named(runs)).toBe("consistency-values-only");
  });

  test("is not made up if the report does not say what was judged", () => {
    expect(named([holding(1)])).toBe("consistency-unnamed");
  });
});

test("sources differ if a file was edited, added or swapped with another, but not if it has only moved", () => {
  const files = (hashes: Readonly<Record<string, string>>) =>
    Object.entries(hashes).map(([path, hash]) => ({ path, hash }));
  const before = files({ a: "1", b: "2" });
  expect(changedSource(before, files({ a: "1", b: "3" }))).toBe("b");
  expect(changedSource(before, files({ a: "1", b: "2", c: "3" }))).toBe("c");
  expect(changedSource(before, files({ a: "2", b: "1" }))).toBe("a");
  expect(changedSource(before, files({ a: "1", "lib/b": "2" }))).toBeUndefined();
});
