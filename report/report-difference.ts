import { countUntestedRuns } from "../runs/results/data-tally.ts";
import { total } from "../runs/results/tested.ts";
import { isForeseen, type FindingKind } from "../runs/scenario.ts";
import type { JudgedClaim } from "../scenarios/claims/judge-claim.ts";
import type { SuiteReport, SuiteReportEntry } from "./suite-report.ts";

/**
 * What became of a finding since the reports before:
 *
 * - `new`: seen for the first time
 * - `returned`: seen again, after a report with enough runs to call it resolved
 * - `persisting`: still there
 * - `resolved`: not seen in so many runs that it would have shown itself with a probability of 95 %
 * - `unseen`: not seen, but in too few runs to call it resolved
 * - `not-run`: the newest report has no runs that could show it
 */
export const CHANGES = ["new", "returned", "persisting", "resolved", "unseen", "not-run"] as const;

export type FindingChange = (typeof CHANGES)[number];

/** A finding of one mode or case, and what became of it. */
export interface ChangedFinding {
  readonly change: FindingChange;
  readonly scenario: string;
  readonly topology: string;
  /** The file of a saved case; null for seeds. */
  readonly case: string | null;
  /** null if runs could not be judged. */
  readonly finding: FindingKind | null;
  readonly claim: string | null;
  /** Whether the mode is expected to show it. */
  readonly expected: boolean;
  /** How many runs showed it, in the last report in which any did. */
  readonly shown: number;
  /** The number of runs of that mode in the same report. */
  readonly runs: number;
  /** null if runs could not be judged, and the report does not list them. */
  readonly smallestSeed: number | null;
  /** For `unseen`: the number of runs without the finding after which it counts as resolved. */
  readonly needed: number | null;
}

/** A claim whose verdict differs between the last two reports. */
export interface ChangedClaim {
  readonly id: string;
  readonly before: JudgedClaim["verdict"];
  readonly now: JudgedClaim["verdict"];
}

export interface ReportDifference {
  /** In the order of {@link CHANGES}. */
  readonly findings: readonly ChangedFinding[];
  readonly claims: readonly ChangedClaim[];
}

type Sighting = Omit<ChangedFinding, "change" | "needed">;

/** Compares the newest report with those before it. @param reports at least two, the oldest first */
export function compareReports(reports: readonly SuiteReport[]): ReportDifference {
  const sightings = reports.map((report) => new Map(report.entries.flatMap(sightingsOf).map((it) => [nameOf(it), it])));
  const names = new Set(sightings.flatMap((each) => [...each.keys()]));
  const changed = [...names].flatMap((name) => {
    const seen = sightings.map((each) => each.get(name));
    const runs = reports.map((report) => runsOf(report, seen));
    // A saved case reproduces a finding that a seed has already shown, so adding or removing a case is not a change.
    const isCase = seen.some((sighting) => sighting !== undefined && sighting.case !== null);
    return isCase && runs.slice(-2).includes(0) ? [] : changeOf(seen, runs);
  });
  return {
    findings: changed.sort((a, b) => CHANGES.indexOf(a.change) - CHANGES.indexOf(b.change)),
    claims: changedClaims(reports.at(-2), reports.at(-1)),
  };
}

/** Returns whether a finding is unexpected, and is either new or back after it had been resolved. */
export function isRegression({ change, expected }: ChangedFinding): boolean {
  return !expected && (change === "new" || change === "returned");
}

/**
 * @param seen the finding in each report; undefined where no run showed it
 * @param runs how many runs of its mode each report has
 * @returns nothing for a finding that had been resolved before the newest report
 */
function changeOf(seen: readonly (Sighting | undefined)[], runs: readonly number[]): ChangedFinding[] {
  const newest = seen.at(-1);
  const before = seen.slice(0, -1).findLastIndex((sighting) => sighting !== undefined);
  const last = seen[before];
  if (last === undefined) return newest === undefined ? [] : [{ change: "new", ...newest, needed: null }];
  const needed = countCleanRuns(last.shown / last.runs);
  const resolvedBetween = runs.slice(before + 1, -1).some((count) => count >= needed);
  if (newest !== undefined) {
    return [{ change: resolvedBetween ? "returned" : "persisting", ...newest, needed: null }];
  }
  if (resolvedBetween) return [];
  const now = runs.at(-1) ?? 0;
  if (now === 0) return [{ change: "not-run", ...last, needed: null }];
  return [now >= needed ? { change: "resolved", ...last, needed: null } : { change: "unseen", ...last, needed }];
}

/** Returns how many runs it takes to see, with a probability of 95 %, a finding that occurs in this share of runs. */
export function countCleanRuns(share: number): number {
  return share >= 1 ? 1 : Math.ceil(Math.log(0.05) / Math.log1p(-share));
}

function sightingsOf(entry: SuiteReportEntry): Sighting[] {
  const { scenario, topology, case: file, expectation, counts, unexpected } = entry;
  const common = { scenario, topology, case: file, runs: counts.seeds };
  const found = counts.findings.map(({ kind, claim, seeds, smallestSeed }) => ({
    ...common,
    finding: kind,
    claim: claim ?? null,
    expected: isForeseen(expectation, kind),
    shown: seeds,
    smallestSeed,
  }));
  const { failed } = counts.verdicts;
  if (failed === 0) return found;
  const smallestSeed = unexpected.find(({ verdict }) => verdict === "failed")?.seed ?? null;
  return [...found, { ...common, finding: null, claim: null, expected: false, shown: failed, smallestSeed }];
}

/** Returns how many runs a report has of the mode or case in which a finding was seen. */
function runsOf({ entries }: SuiteReport, seen: readonly (Sighting | undefined)[]): number {
  const subject = seen.find((sighting) => sighting !== undefined);
  if (subject === undefined) return 0;
  const { counts, data } = entries.find((entry) => placeOf(entry) === placeOf(subject)) ?? {};
  if (counts === undefined) return 0;
  if (subject.finding === null || subject.case !== null) return counts.seeds;
  // A run that has tested nothing is no evidence of a repair.
  const untested = total(countUntestedRuns([{ data }]), ({ runs }) => runs);
  return counts.seeds - Math.max(untested, counts.verdicts.failed + counts.verdicts.unknown);
}

function placeOf(of: Pick<Sighting, "scenario" | "topology" | "case">): string {
  return JSON.stringify([of.scenario, of.topology, of.case]);
}

function nameOf(sighting: Sighting): string {
  return JSON.stringify([placeOf(sighting), sighting.finding, sighting.claim]);
}

function changedClaims(before: SuiteReport | undefined, now: SuiteReport | undefined): ChangedClaim[] {
  const known = new Map(before?.claims.map(({ id, verdict }) => [id, verdict]));
  return (now?.claims ?? []).flatMap(({ id, kind, verdict }) => {
    const old = known.get(id);
    return old === undefined || kind !== undefined || old === verdict ? [] : [{ id, before: old, now: verdict }];
  });
}
