/**
 * Decides when runs without a violation are undecided because they tested nothing. `agreement.ts` applies the rule to
 * the totals of many runs, on which every report is based. {@link conclusionOf} applies it to a single run.
 */

import type { ModePromise } from "../../topologies/definition/promises.ts";
import { activationsOf } from "../faults/fault-report.ts";
import { UNJUDGED, type DataOutcome, type UntestedReason } from "../judge/data-outcome.ts";
import { propertiesOf, UNORDERED } from "../judge/finding-table.ts";
import type { Verdict } from "../judge/verdict.ts";
import type { RunReport } from "../run.ts";
import type { FindingKind } from "../scenario.ts";
import { findOpenRows, type LedgerKind, type LedgerRow } from "./ledger.ts";
import type { Counts } from "./tally.ts";
import {
  findOutsideFolders,
  mostFrequent,
  total,
  withoutFindings,
  type MissedFaults,
  type MissReason,
  type Tested,
} from "./tested.ts";

/** A reason why runs without a violation show nothing. */
export type Gap =
  /** No operation of a client succeeded, or no read, or no change: any design is consistent then. */
  | {
      readonly kind: "nothing-succeeded";
      readonly of: "operations" | "reads" | "changes";
      readonly attempted: number;
      /** Left out, because the design does not declare them. */
      readonly skipped: number;
    }
  /** The design promises nothing, or nothing that these runs put to the test. */
  | { readonly kind: "nothing-judged"; readonly promises: number }
  /** No run could have shown harm to the data. The reason is that of one of the runs. */
  | { readonly kind: "data-untested"; readonly reason: UntestedReason }
  /** The plans provide for judging a promise at the end, but no run came so far. */
  | { readonly kind: "never-verified"; readonly property: string }
  /**
   * A promise of durability held, but no node wrote to a disk. A model must have its data in a variable that crashes do
   * not erase. A real program has no such variable, so no crash has put its data to the test.
   */
  | { readonly kind: "never-stored"; readonly property: string; readonly ofProgram?: true }
  /** A server keeps clients' data in these folders outside its disk, where no fault hits it. */
  | { readonly kind: "outside-disk"; readonly folders: readonly string[] }
  /** No fault of any class hit, or no upgrade. There is one such gap for each class. */
  | {
      readonly kind: "fault-never-fired";
      readonly class: string;
      readonly planned: number;
      readonly reason?: MissReason;
      readonly lacks?: string;
    }
  /** A row of the ledger is open. That of a fault says why most faults of its class had no effect. */
  | { readonly kind: "not-done"; readonly row: LedgerRow; readonly reason?: MissReason; readonly lacks?: string };

const GAP_KINDS: ReadonlySet<string> = new Set<Gap["kind"]>([
  "nothing-succeeded",
  "nothing-judged",
  "data-untested",
  "never-verified",
  "never-stored",
  "outside-disk",
  "fault-never-fired",
  "not-done",
]);

/** Picks the gaps from the problems of a report's entry. */
export function isGap(problem: { readonly kind: string }): problem is Gap {
  return GAP_KINDS.has(problem.kind);
}

/** The promises that a store can keep although it loses or mixes up all its data. */
const NOT_ABOUT_DATA: ReadonlySet<string> = new Set<ModePromise["property"]>([
  "progress",
  "reads-answered",
  "serves-when-calm",
  "answers-in-time",
  "answered-by-primary",
  "cleans-up",
  "sound-data-kept",
  "messages-understood",
]);

/** If runs tested nothing, these rows are open for the same reason, and only that reason is reported. */
const FOLLOW_FROM_BLINDNESS: ReadonlySet<LedgerKind> = new Set(["control", "fault", "operation"]);

/**
 * Returns why runs tested nothing; an empty list if they did.
 *
 * @param states the states in which the runs have left the data
 */
export function gapsOf(
  counts: Pick<Counts, "faults" | "tested">,
  states: readonly Pick<DataOutcome, "state" | "reason">[] = [],
): Gap[] {
  const { ledger, missedFaults = [] } = counts.tested ?? {};
  const blindness = findBlindness(counts, states);
  const open = findOpenRows(ledger).filter(({ kind }) => blindness.length === 0 || !FOLLOW_FROM_BLINDNESS.has(kind));
  const explain = (row: LedgerRow): Gap => {
    const miss = missesByClass(missedFaults).find((each) => row.kind === "fault" && each.class === row.name);
    return { kind: "not-done", row, ...(miss && { reason: miss.reason, lacks: miss.lacks }) };
  };
  return [...blindness, ...open.map(explain)];
}

/** Returns what happened to the data of a run that is a whole test. It is not safe while anything is open. */
export function concludeData(
  { data, tested }: Pick<RunReport, "data" | "tested">,
  open: readonly unknown[] = findOpenRows(tested.ledger),
): DataOutcome {
  return data.state === "safe" && open.length > 0 ? UNJUDGED : data;
}

function findBlindness(
  counts: Pick<Counts, "faults" | "tested">,
  states: readonly Pick<DataOutcome, "state" | "reason">[],
): Gap[] {
  const gaps = findCountedGaps(counts);
  // A run without a verdict is reported as such.
  const reason = states.find((each) => each.reason !== "undecided")?.reason;
  if (gaps.length > 0 || reason === undefined || states.some(({ state }) => state !== "untested")) return gaps;
  return [
    reason === "no-final-reads" ? { kind: "never-verified", property: "durable" } : { kind: "data-untested", reason },
  ];
}

function findCountedGaps({ faults, tested }: Pick<Counts, "faults" | "tested">): Gap[] {
  if (tested === undefined) return faultGaps(faults, []);
  const operations = operationGaps(tested);
  // In a sweep over message types, only held messages count as faults. Operator actions alone test nothing there.
  const isOwn = (fault: { readonly class: string }): boolean =>
    tested.messages === undefined || fault.class === "held-messages";
  const isUpgrade = (fault: { readonly class: string }): boolean => fault.class === "upgrade";
  // Runs without their upgrades have tested only the old build, whatever other faults hit.
  const withoutUpgrade = faultGaps(faults.filter(isUpgrade), tested.missedFaults.filter(isUpgrade));
  const withheld = tested.missedFaults.filter(({ reason }) => reason === "withheld");
  // If a design has refused every fault for its nodes, those that hit beyond its model cannot replace them.
  const withoutAllowed = tested.allowedFaults === 0 ? faultGaps([], withheld) : [];
  const withoutAny = faultGaps(faults.filter(isOwn), tested.missedFaults.filter(isOwn));
  const unaffected = [withoutUpgrade, withoutAny, withoutAllowed].find((gaps) => gaps.length > 0) ?? [];
  // If no operation succeeded, that is also why no promise was judged.
  return [...(operations.length > 0 ? operations : promiseGaps(tested)), ...unaffected];
}

/** The outcome for the data is missing while the judge still works it out. */
type JudgedReport = Pick<RunReport, "verdict" | "faults" | "tested"> & Partial<Pick<RunReport, "data">>;

/**
 * The verdict to report for a single run, and the gaps that make it "unknown" although nothing was violated.
 *
 * @param shows the finding for which the plan was saved as a case. Shrinking has removed all that this finding does not
 *   need, so the case must read back what it writes only if the finding is about the values that reads return.
 */
export function conclusionOf(
  { verdict, faults, tested, data }: JudgedReport,
  shows?: FindingKind,
): { readonly verdict: Verdict; readonly gaps: readonly Gap[] } {
  if (verdict !== "holds") return { verdict, gaps: [] };
  const needsData = shows === undefined || propertiesOf(shows).harms?.some((harm) => UNORDERED.includes(harm));
  const owed = faults.filter(({ planned, fate }) => fate === "fired" || planned.optional !== true);
  const gaps = gapsOf({ faults: activationsOf(owed), tested }, data && needsData === true ? [data] : []);
  return { verdict: gaps.length > 0 ? "unknown" : verdict, gaps };
}

function operationGaps({ operations }: Tested): Gap[] {
  const groups = [
    ["operations", operations],
    ["reads", operations.filter(({ readOnly }) => readOnly)],
    ["changes", operations.filter(({ readOnly }) => !readOnly)],
  ] as const;
  for (const [of, counts] of groups) {
    // A plan may well consist of reads or of changes alone.
    if (counts.some(({ succeeded }) => succeeded > 0) || (of !== "operations" && counts.length === 0)) continue;
    const [attempted, skipped] = [total(counts, (each) => each.attempted), total(counts, (each) => each.skipped)];
    return [{ kind: "nothing-succeeded", of, attempted, skipped }];
  }
  return [];
}

function promiseGaps(tested: Tested): Gap[] {
  // A known finding must not close a gap: its runs do not show that the promise holds apart from that finding.
  const promises = withoutFindings(tested.promises);
  const judged = new Set(promises.flatMap(({ property, status }) => (status === "judged" ? [property] : [])));
  const folders = findOutsideFolders(tested, "data");
  // The judge of a user's workload looks for losses itself.
  const caresForLoss = promises.some(({ property, status }) => status === "not-stored" || property === "workload");
  if (folders.length > 0 && caresForLoss) return [{ kind: "outside-disk", folders }];
  const unstored = promises.filter(({ property, status }) => status === "not-stored" && !judged.has(property));
  if (unstored.length > 0)
    return unstored.map(({ property, ofProgram }) => ({
      kind: "never-stored",
      property,
      ...(ofProgram && { ofProgram }),
    }));
  const unverified = promises.filter(({ property, status }) => status === "no-final-reads" && !judged.has(property));
  if (unverified.length > 0) return unverified.map(({ property }) => ({ kind: "never-verified", property }));
  // A store that only makes progress has shown nothing about its data, or about its own workload.
  const isWorkloadIdle = promises.some(({ property, status }) => property === "workload" && status === "no-occasion");
  const ofData = promises.filter(({ property }) => !NOT_ABOUT_DATA.has(property));
  const isJudged = (ofData.length > 0 ? ofData : promises).some(({ status }) => status === "judged");
  if (isWorkloadIdle ? judged.has("workload") : isJudged) return [];
  return [{ kind: "nothing-judged", promises: new Set(promises.map(({ property }) => property)).size }];
}

function faultGaps(faults: Counts["faults"], missed: readonly MissedFaults[]): Gap[] {
  if (faults.some(({ fired }) => fired > 0)) return [];
  if (missed.length === 0) {
    return faults.flatMap(({ class: name, planned }) =>
      planned === 0 ? [] : [{ kind: "fault-never-fired", class: name, planned } as const],
    );
  }
  return missesByClass(missed).map(({ count, ...miss }) => ({ kind: "fault-never-fired", ...miss, planned: count }));
}

/** Returns one row for each class of faults, with all its misses and their most frequent reason. */
export function missesByClass(missed: readonly MissedFaults[]): MissedFaults[] {
  return [...new Set(missed.map((miss) => miss.class))].map((name) => {
    const own = missed.filter((miss) => miss.class === name);
    return { ...(mostFrequent(own) as MissedFaults), count: total(own, ({ count }) => count) };
  });
}
