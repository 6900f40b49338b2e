import { describe, expect, test } from "vitest";
import { LISTED_RUNS } from "../../report/entry-record.ts";
import { readSuiteReport, ReportFormatError } from "../../report/suite-report.ts";
import { saying } from "../support/saying.ts";
import { failing, holding, reportOf, shared, single, violating } from "./support/suite-reports.ts";

const report = reportOf([
  [single, [holding(1), failing(2, "endless loop"), violating(3, { kind: "read-refused", claim: undefined })]],
  [shared, [violating(1, { kind: "table-vanished", claim: "SD-2" })]],
]);

describe("a report", () => {
  test("does not change when it is written and read", () => {
    const text = JSON.stringify(report);
    expect(JSON.stringify(readSuiteReport(JSON.parse(text)))).toBe(text);
  });

  test("is refused if it is no report, from a later build or invalid, and the error names the field", () => {
    const refused = (input: unknown) => expect(() => readSuiteReport(input));
    refused(7).toThrow(ReportFormatError);
    refused({ format: "other" }).toThrow(saying("report-foreign"));
    refused({ ...report, schema: 99 }).toThrow(saying("report-schema", { found: 99, known: 2 }));
    refused({ ...report, verdict: "fine" }).toThrow(/^verdict: /);
    refused({ ...report, entries: [{ ...report.entries[0], planned: -1 }] }).toThrow(/^entries\.0\.planned: /);
    refused({ ...report, extra: 1 }).toThrow(/extra/);
  });

  test("lists a limited number of unexpected runs, beginning with the smallest seed", () => {
    const runs = Array.from({ length: 500 }, (_, index) => failing(((index * 77) % 500) + 1, "failed"));
    const [entry] = reportOf([[single, runs]]).entries;
    expect(entry?.unexpected.map(({ seed }) => seed)).toEqual(Array.from({ length: LISTED_RUNS }, (_, at) => at + 1));
    expect(entry?.counts.verdicts.failed).toBe(500);
  });
});

describe("the verdict of a report", () => {
  const odd = { kind: "read-refused", claim: undefined } as const;
  const vanished = { kind: "table-vanished", claim: "SD-2" } as const;

  test.each([
    ["as-expected", [holding(1)], [violating(1, vanished)]],
    ["unexpected", [violating(1, odd)], [violating(1, vanished)]],
    ["undecided", [holding(1)], [holding(1)]],
    ["failed", [failing(1, "broken")], [holding(1)]],
  ] as const)("is %s", (verdict, onSingle, onShared) => {
    expect(
      reportOf([
        [single, onSingle],
        [shared, onShared],
      ]).verdict,
    ).toBe(verdict);
  });
});
