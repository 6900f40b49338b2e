/** Decides how the terminal, JUnit and the page count and order the entries of a report, and which runs they offer. */

import type { Agreement } from "../runs/results/agreement.ts";
import { propertiesOf } from "../runs/judge/finding-table.ts";
import { HARMS } from "../runs/judge/data-outcome.ts";
import { worstFinding } from "../runs/results/tally.ts";
import { dataLabel, nameHarm } from "../explain/describe-data.ts";
import { compareFindingNeeds } from "./describe-known.ts";
import { entryName, worstSeed } from "./describe-entry.ts";
import { harmOf, hasUnjudgedRuns, summarize, type Severity } from "./hazard-table.ts";
import type { MessageId } from "../messages/english.ts";
import type { SuiteReport, SuiteReportEntry } from "./suite-report.ts";

export interface EntryResult {
  readonly entry: SuiteReportEntry;
  /** Unlike the entry's own agreement, this is also "missed" if a seed gave two different runs. */
  readonly agreement: Agreement;
  /** Names the worst thing that happened to the data, as a cell of the table of hazards does. */
  readonly label: MessageId;
  readonly severity: Severity;
  /** The number of runs to which the label applies. */
  readonly runs: number;
  /** The seed to replay. */
  readonly seed: number;
  /** The kind of finding, or the harm, whose story to tell. The seed's run may have several. */
  readonly finding: string | undefined;
}

export function resultOf(entry: SuiteReportEntry): EntryResult {
  const { data, counts, expectation, firstSeed } = entry;
  const agreement = hasUnjudgedRuns(entry) ? "missed" : entry.agreement;
  const broken = worstFinding(counts, expectation);
  const violation = { seed: worstSeed(entry) ?? firstSeed, finding: hasUnjudgedRuns(entry) ? undefined : broken?.kind };
  // A harm that the mode allows must not hide the one for which the entry failed.
  const harms = data?.harms.filter(({ allowed }) => !allowed || agreement !== "missed" || broken === undefined);
  const cell = summarize(entry, harms);
  const harm = harmOf(cell);
  return {
    entry,
    agreement,
    label: harm === undefined ? dataLabel(data) : `harm-${harm}`,
    severity: cell.severity,
    runs: cell.showing,
    ...(agreement === "missed" ? violation : { seed: cell.run?.seed ?? firstSeed, finding: cell.harm }),
  };
}

/** Returns the results that people are shown: the failures, the worst first, and then the others in their own order. */
export function listResults(report: SuiteReport): EntryResult[] {
  const results = report.entries.map(resultOf);
  // The cases of a hunt are its findings, and its scenarios only say where they were met.
  const isFinding = ({ entry }: EntryResult): number => Number(report.suite === "hunt" && entry.case !== null);
  const failures = results
    .filter(({ agreement }) => agreement === "missed")
    .sort(
      (a, b) =>
        isFinding(b) - isFinding(a) ||
        compareFindingNeeds(a.entry.found, b.entry.found) ||
        rankFailure(a.entry) - rankFailure(b.entry),
    );
  return [...failures, ...results.filter(({ agreement }) => agreement !== "missed")];
}

/** Returns the entries that failed, the worst first. */
export function listFailures(report: SuiteReport): EntryResult[] {
  return listResults(report).filter(({ agreement }) => agreement === "missed");
}

/** The worst first. Runs that cannot be judged, and crashes, lead because the other failures may only follow from them. */
const FAILURES = ["unjudged", "crash", "lost-all", ...HARMS, "other-finding", "no-finding"] as const;

function rankFailure(entry: SuiteReportEntry): number {
  return FAILURES.indexOf(classifyFailure(entry));
}

function classifyFailure(entry: SuiteReportEntry): (typeof FAILURES)[number] {
  if (hasUnjudgedRuns(entry)) return "unjudged";
  const finding = worstFinding(entry.counts, entry.expectation);
  if (finding === undefined || entry.unexpected.length === 0) return "no-finding";
  if (propertiesOf(finding.kind).severity === "crash") return "crash";
  const harm = entry.data?.harms.find(({ allowed }) => !allowed);
  return harm === undefined ? "other-finding" : nameHarm(harm);
}

/** These names appear in the page's URLs, so renaming one breaks links. */
export const RESULT_FILTERS = ["all", "not-foreseen", "open", "violated"] as const;

export type ResultFilter = (typeof RESULT_FILTERS)[number];

/** Returns the results that pass a filter and whose names contain all words of a text. */
export function filterResults(results: readonly EntryResult[], filter: ResultFilter, text: string): EntryResult[] {
  const words = text.toLowerCase().split(/\s+/);
  return results.filter(({ entry, agreement }) => {
    const passes = {
      all: true,
      "not-foreseen": agreement === "missed",
      open: agreement === "undecided",
      violated: entry.counts.verdicts.violated > 0,
    };
    return passes[filter] && words.every((word) => entryName(entry).toLowerCase().includes(word));
  });
}
