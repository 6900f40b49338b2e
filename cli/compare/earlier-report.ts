/** Lets `faultline start` make only the runs that the report in its folder lacks. */
import { isDeepStrictEqual } from "node:util";
import { build } from "../../files/build.ts";
import { isCacheOn } from "../../files/result-cache.ts";
import type { EntrySubject } from "../../report/entry-record.ts";
import { judgeSuite } from "../../report/judge-suite.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import { UsageError } from "../../terminal/usage-error.ts";
import { readSavedReport } from "../inputs/saved-report.ts";
import { subjectsOf, type RequestedMode, type SuiteRequest } from "../run/suite-request.ts";

/** At least one of the two is present. */
export interface EarlierRuns {
  /** A report whose runs need not be made again. */
  readonly report?: SuiteReport;
  /** The part of the request that it lacks. */
  readonly missing?: SuiteRequest;
}

/** @param usable the requests whose reports may be reused. Each has all runs of `request`, or a part of them */
export function findEarlierRuns(path: string, request: SuiteRequest, usable: readonly SuiteRequest[]): EarlierRuns {
  const report = findEarlierReport(path, usable);
  if (report === undefined) return { missing: request };
  const isDone = ({ scenario, topology }: RequestedMode): boolean =>
    report.entries.some(
      (entry) => entry.case === null && entry.scenario === scenario.name && entry.topology === topology,
    );
  const modes = request.modes.filter((mode) => !isDone(mode));
  return { report, ...(modes.length > 0 && { missing: { ...request, modes, cases: [] } }) };
}

/**
 * Returns the report at a path if this build has made it from the same files, and it has exactly the runs of one of some
 * requests. Its measurements are left out, because newer ones may have been saved since.
 */
function findEarlierReport(path: string, requests: readonly SuiteRequest[]): SuiteReport | undefined {
  if (!isCacheOn()) return undefined;
  let saved: SuiteReport;
  try {
    saved = readSavedReport(path);
  } catch (error) {
    // A missing or damaged report is no mistake of the user's: new runs replace it.
    if (error instanceof UsageError) return undefined;
    throw error;
  }
  const { measurements: _, ...report } = saved;
  return requests.some((request) => isReportOf(report, request)) ? report : undefined;
}

function isReportOf(report: SuiteReport, request: SuiteRequest): boolean {
  const subjects = subjectsOf(request);
  return (
    report.build === build &&
    report.suite === request.suite &&
    report.ended === "complete" &&
    report.shard === null &&
    isDeepStrictEqual(report.options, request.options) &&
    isDeepStrictEqual(report.sources ?? [], request.sources ?? []) &&
    report.entries.length === subjects.length &&
    subjects.every((subject) => report.entries.some((entry) => hasAllRuns(entry, subject)))
  );
}

/** Joins the reports of the two parts of a request, in the order of that request. One of them may be missing. */
export function joinReports(
  earlier: SuiteReport | undefined,
  later: SuiteReport | undefined,
  request: SuiteRequest,
): SuiteReport {
  if (earlier === undefined || later === undefined) return (earlier ?? later) as SuiteReport;
  const all = [earlier, later].flatMap(({ entries, timings }) =>
    entries.map((entry, place) => ({ entry, seconds: timings.entrySeconds[place] ?? 0 })),
  );
  const ordered = subjectsOf(request).flatMap((subject) => all.find(({ entry }) => isOf(entry, subject)) ?? []);
  const entries = ordered.map(({ entry }) => entry);
  const seconds = earlier.timings.seconds + later.timings.seconds;
  return {
    ...later,
    entries,
    verdict: judgeSuite(entries, [], later.ended),
    timings: { ...later.timings, seconds, entrySeconds: ordered.map((each) => each.seconds) },
  };
}

function isOf(entry: SuiteReportEntry, subject: EntrySubject): boolean {
  return (["scenario", "topology", "case", "firstSeed"] as const).every((field) => entry[field] === subject[field]);
}

function hasAllRuns(entry: SuiteReportEntry, subject: EntrySubject): boolean {
  return (
    isOf(entry, subject) &&
    entry.counts.seeds === subject.planned &&
    // The report of `faultline run --suite comparison` does not list its runs, which the page and `why` need.
    (subject.listed !== true || entry.runs?.length === subject.planned)
  );
}
