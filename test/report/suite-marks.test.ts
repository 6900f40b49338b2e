import { describe, expect, test } from "vitest";
import { say } from "../../messages/render.ts";
import { markProblems } from "../../report/describe-entry.ts";
import { ENGINE_MARKS } from "../../engine/marks.ts";
import { mergeReports } from "../../report/merge-reports.ts";
import marksEnglish from "../../messages/en/marks.json" with { type: "json" };
import { judgeMarks, needsOf } from "../../report/suite-marks.ts";
import { readSuiteReport, type SuiteReport } from "../../report/suite-report.ts";
import { MARKS, marksReached, type MarkNeeds } from "../../runs/marks.ts";
import { suites } from "../../scenarios/suites/suites.ts";
import { saying } from "../support/saying.ts";
import { holding, reportOf, single } from "./support/suite-reports.ts";

const { tornLog, twoSnapshots, writeStall } = ENGINE_MARKS;
const ALL = MARKS.map(({ name }) => name);

/** A report of two seeds that together reach all marks but one. */
function reportWithout(missing: string, needs?: MarkNeeds, shard?: { index: number; of: number }): SuiteReport {
  const marks = ALL.filter((name) => name !== missing);
  const runs = [
    { ...holding(1), marks: marks.slice(0, 20) },
    { ...holding(2), marks: marks.slice(10) },
  ];
  const own = shard === undefined ? runs : runs.filter(({ seed }) => seed % shard.of === shard.index % shard.of);
  const report = reportOf([[single, own]], shard);
  const coverage = { whole: shard === undefined, topology: null };
  return { ...report, marks: judgeMarks(needsOf(needs), report.entries, coverage) };
}

test("a run reaches the marks that its nodes report, and those that follow from other events", () => {
  const records = [tornLog.event, { ...writeStall.event, level0: 4 }, { kind: "flush-started" }, tornLog.event];
  expect(marksReached(records.map((data) => ({ data })))).toEqual([tornLog.name, writeStall.name]);
});

test("every mark has a name of its own and is described, and every exemption names one", () => {
  expect(new Set(ALL).size).toBe(ALL.length);
  const described = Object.keys(marksEnglish);
  expect(ALL.filter((name) => !described.includes(`mark-${name}`))).toEqual([]);
  for (const { marks } of suites.values()) {
    for (const [name, reason] of Object.entries(marks?.exempt ?? {})) {
      expect(ALL).toContain(name);
      expect(described).toContain(`exemption-${reason}`);
    }
  }
});

describe("a suite that must reach all marks", () => {
  const needs = { withinSeeds: 2, exempt: {} };

  test("names the one that no run reached, also after merging shards", () => {
    const { marks } = reportWithout(tornLog.name, needs);
    expect(marks?.problems).toEqual([tornLog.name]);
    expect(marks?.reached).toContainEqual({ name: ALL[15], runs: 2 });
    const parts = [1, 2].map((index) => reportWithout(tornLog.name, needs, { index, of: 2 }));
    expect(parts.map((part) => part.marks?.problems)).toEqual([[], []]);
    const merged = mergeReports(parts.map((report, index) => ({ name: `${index}`, report })));
    expect(merged.marks).toEqual(marks);
    expect(merged.verdict).toBe("unexpected");
    expect(markProblems(merged)).toEqual([
      say("en", "problem-mark-never-reached", { name: tornLog.name, what: say("en", "mark-torn-log-recovered") }),
    ]);
    expect(readSuiteReport(JSON.parse(JSON.stringify(merged)))).toEqual(merged);
  });

  test("does not miss an exempt one, but objects if a run reaches it", () => {
    const exempt = { [twoSnapshots.name]: "no-snapshots" };
    expect(reportWithout(twoSnapshots.name, { withinSeeds: 2, exempt }).marks?.problems).toEqual([]);
    const report = reportWithout("", { withinSeeds: 2, exempt });
    expect(report.marks?.problems).toEqual([twoSnapshots.name]);
    expect(markProblems(report)[0]).toMatch(
      saying("problem-mark-exempt-reached", { runs: "1 run", reason: say("en", "exemption-no-snapshots") }),
    );
  });

  test("decides nothing with fewer seeds, or on some topologies only", () => {
    expect(reportWithout(tornLog.name, { withinSeeds: 3, exempt: {} }).marks?.problems).toEqual([]);
    const { entries } = reportWithout(tornLog.name);
    expect(judgeMarks(needsOf(needs), entries, { whole: true, topology: "single" }).problems).toEqual([]);
  });
});
