/** Converts the reports of earlier releases to today's form, so that their readers need to know no other. */
import { DataTally, type DataSummary, type StateCount } from "../runs/results/data-tally.ts";
import type { HuntDetails } from "./hunt/hunt-schema.ts";
import type { SuiteReport, SuiteReportEntry } from "./suite-report.ts";

/** Fills in what can be derived, and marks the rest as not recorded. A report of this build stays as it is. */
export function migrateReport(report: SuiteReport): SuiteReport {
  const promises = report.entries.flatMap(({ counts }) => counts.tested?.promises ?? []);
  // If a report does not say which promises its findings break, it vouches for none.
  const blamed = { broken: [], doubted: [...new Set(promises.map(({ property }) => property))].sort() };
  const entries = report.entries.map((entry) => {
    const { counts, data = deriveData(entry) } = entry;
    const isUnblamed = counts.findings.length > 0 && counts.blamed === undefined && promises.length > 0;
    return { ...entry, ...(data && { data }), ...(isUnblamed && { counts: { ...counts, blamed } }) };
  });
  return { ...report, entries, ...(report.suite === "hunt" && { hunt: report.hunt ?? deriveHunt(entries) }) };
}

/** A violation is a broken promise. The other runs may have had harm that their design allows, so none is safe. */
function deriveData({ counts: { seeds, verdicts, findings }, firstSeed }: SuiteReportEntry): DataSummary | undefined {
  const [first] = findings.toSorted((a, b) => a.smallestSeed - b.smallestSeed);
  const { smallestSeed = firstSeed, fingerprint = "" } = first ?? {};
  const states: StateCount[] = [
    { state: "broken", notRecorded: true, runs: verdicts.violated, smallestSeed, fingerprint },
    { state: "untested", notRecorded: true, runs: seeds - verdicts.violated, smallestSeed: firstSeed, fingerprint: "" },
  ];
  const tally = new DataTally();
  tally.merge({ states: states.filter(({ runs }) => runs > 0), harms: [] });
  return tally.summary;
}

/** Before 1.3.0, only the entry of its saved case told of a finding. */
function deriveHunt(entries: readonly SuiteReportEntry[]): HuntDetails {
  return {
    findings: entries.flatMap(({ case: file, counts, scenario, firstSeed: seed }) => {
      const [first] = counts.findings;
      if (file === null || first === undefined) return [];
      return { kind: first.kind, case: file, runs: counts.seeds, scenario, seed };
    }),
    hasEndedAtFinding: false,
    problems: entries.flatMap((entry) => (entry.case === null ? entry.problems : [])),
    tolerated: null,
    untried: [],
    untestedActions: [],
    advice: [],
    repeat: null,
  };
}
