import { fillTable } from "../runs/results/comparison-table.ts";
import { sumLedger } from "../runs/results/ledger.ts";
import { changedSource, withoutMadeImages } from "./changed-source.ts";
import { sumKnown } from "./describe-known.ts";
import { withoutSamples } from "./entry-record.ts";
import { joinEntries } from "./join-entries.ts";
import { judgeClaims } from "./judge-claims.ts";
import { judgeSuite } from "./judge-suite.ts";
import type { MessageId } from "../messages/english.ts";
import { MessageError } from "../messages/message-error.ts";
import { judgeMarks } from "./suite-marks.ts";
import type { SuiteReport } from "./suite-report.ts";

/** Thrown if the reports are not parts of one run. */
export class MergeError extends MessageError {
  override readonly name = "MergeError";

  constructor(id: MessageId, params: Readonly<Record<string, string | number>> = {}) {
    super({ id, params });
  }
}

/** A shard's report, and its name for error messages. */
export interface NamedReport {
  readonly name: string;
  readonly report: SuiteReport;
}

/**
 * Joins the reports of all shards of a run into the report that one machine would have made of all of it.
 *
 * @throws MergeError for reports of different builds, suites or options, and for a shard that is missing or there twice
 */
export function mergeReports(parts: readonly NamedReport[]): SuiteReport {
  const first = checkParts(parts);
  const ordered = parts.map(({ report }) => report).sort((a, b) => (a.shard?.index ?? 1) - (b.shard?.index ?? 1));
  const { options, sources, entries, claims, tables } = first.report;
  const merged = entries.map((subject, index) =>
    joinEntries(
      { ...subject, listed: subject.runs !== undefined },
      ordered.flatMap((report) => report.entries[index] ?? []),
    ),
  );
  const known = sumKnown(ordered);
  const ended = latest(ordered.map((report) => report.ended));
  // The claims of a shard only say what to judge. Judge them again with the merged runs.
  const judged = judgeClaims(claims, merged, true);
  const needs = first.report.marks;
  const marks = needs && judgeMarks(needs, merged, { whole: true, topology: options.topology });
  const { engine, raftCore, leftOut, skippedCases } = ordered[0] ?? first.report;
  const ledger = sumLedger(ordered.flatMap((report) => report.ledger ?? []));
  const alone = { ...(engine && { engine }), ...(raftCore && { raftCore }), ...(leftOut && { leftOut }) };
  return {
    format: "faultline-report",
    schema: first.report.schema,
    build: first.report.build,
    suite: first.report.suite,
    ...(first.report.scenarioFiles === undefined ? {} : { scenarioFiles: first.report.scenarioFiles }),
    options,
    ...(sources === undefined ? {} : { sources }),
    shard: null,
    ended,
    verdict: judgeSuite(merged, judged, ended, marks, { ...alone, ledger }),
    entries: merged.map(withoutSamples),
    ...(known.length > 0 && { known }),
    ...(skippedCases && { skippedCases }),
    ...(ledger.length > 0 && { ledger }),
    claims: judged,
    ...(marks === undefined ? {} : { marks }),
    ...alone,
    tables: tables.map((table) => fillTable(table, merged)),
    timings: mergeTimings(ordered),
  };
}

/** Returns the first part. @param free the options in which the parts may differ */
export function checkParts(parts: readonly NamedReport[], free: readonly Option[] = []): NamedReport {
  const [first] = parts;
  if (first === undefined) throw new MergeError("merge-nothing");
  for (const part of parts) checkSame(first, part, free);
  checkShards(parts);
  return first;
}

type Option = keyof SuiteReport["options"];

function checkSame(first: NamedReport, other: NamedReport, free: readonly Option[]): void {
  const names = { first: first.name, other: other.name };
  const [a, b] = [first.report, other.report];
  if (a.build !== b.build) throw new MergeError("merge-builds-differ", { ...names, a: a.build, b: b.build });
  if (a.suite !== b.suite) {
    throw new MergeError("merge-suites-differ", { ...names, a: a.suite ?? "none", b: b.suite ?? "none" });
  }
  for (const option of Object.keys(a.options) as Option[]) {
    const [left, right] = [a.options[option], b.options[option]];
    if (left === right || free.includes(option)) continue;
    const values = { a: String(left ?? "none"), b: String(right ?? "none") };
    throw new MergeError("merge-options-differ", { ...names, option, ...values });
  }
  const path = changedSource(withoutMadeImages(a.sources), withoutMadeImages(b.sources));
  if (path !== undefined) throw new MergeError("merge-source-differs", { ...names, path });
  // A hunt chooses its scenarios as it goes.
  if (a.hunt === undefined && subjects(a) !== subjects(b)) throw new MergeError("merge-entries-differ", names);
}

/** Describes the entries of a report as a single text, for comparison. */
function subjects({ entries }: SuiteReport): string {
  return JSON.stringify(
    entries.map(({ scenario, topology, case: file, expectation, firstSeed, planned }) => [
      [scenario, topology, file, firstSeed, planned],
      // The exceptions depend on the known findings that a part has met.
      { ...expectation, except: undefined },
    ]),
  );
}

function checkShards(parts: readonly NamedReport[]): void {
  const of = parts[0]?.report.shard?.of ?? 1;
  const seen = new Map<number, string>();
  for (const { name, report } of parts) {
    const { index, of: total } = report.shard ?? { index: 1, of: 1 };
    if (total !== of) {
      throw new MergeError("merge-totals-differ", { first: parts[0]?.name ?? "", a: of, other: name, b: total });
    }
    const baseline = seen.get(index);
    if (baseline !== undefined) {
      throw new MergeError("merge-shard-twice", { shard: `${index}/${of}`, first: baseline, other: name });
    }
    seen.set(index, name);
  }
  const missing = Array.from({ length: of }, (_, index) => index + 1).filter((index) => !seen.has(index));
  if (missing.length > 0) {
    const shards = missing.map((index) => `${index}/${of}`).join(", ");
    throw new MergeError(missing.length === 1 ? "merge-shard-missing" : "merge-shards-missing", { shards });
  }
}

/** Picks the ending that is furthest from a complete run. */
export function latest(ends: readonly SuiteReport["ended"][]): SuiteReport["ended"] {
  return (["interrupted", "bail", "time"] as const).find((end) => ends.includes(end)) ?? "complete";
}

/**
 * Merges timings. Shards run concurrently, so the elapsed time is the longest one, while the numbers of workers add up.
 */
export function mergeTimings(reports: readonly SuiteReport[]): SuiteReport["timings"] {
  const timings = reports.map((report) => report.timings);
  const [commit, ...others] = new Set(timings.map((each) => each.commit));
  return {
    startedAt: timings.map(({ startedAt }) => startedAt).sort()[0] ?? "",
    ...(commit === undefined || others.length > 0 ? {} : { commit }),
    seconds: Math.max(...timings.map(({ seconds }) => seconds)),
    workers: timings.reduce((sum, { workers }) => sum + workers, 0),
    entrySeconds: (timings[0]?.entrySeconds ?? []).map((_, index) =>
      rounded(timings.reduce((sum, { entrySeconds }) => sum + (entrySeconds[index] ?? 0), 0)),
    ),
  };
}

function rounded(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
