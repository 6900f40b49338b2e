/** Joins the reports of the parts of a hunt. */
import { judgeCounts } from "../../runs/results/agreement.ts";
import { sumLedger } from "../../runs/results/ledger.ts";
import { total } from "../../runs/results/tested.ts";
import { compareFindingNeeds, nameFinding, sumKnown } from "../describe-known.ts";
import { joinEntries, joinExpectations } from "../join-entries.ts";
import { checkParts, latest, mergeTimings, type NamedReport } from "../merge-reports.ts";
import type { SuiteReportEntry } from "../suite-report.ts";
import { mergeProcedures } from "./broken-steps.ts";
import { sumChecklist, type ChecklistResult } from "./checklist-result.ts";
import type { HuntDetails, HuntFinding } from "./hunt-schema.ts";
import { isHunt, summarizeHunt, sumScenarios, type HuntReport } from "./hunt-summary.ts";
import type { UnreachedCode } from "./unreached.ts";

export interface MergedHunt {
  readonly report: HuntReport;
  /** For each of its findings, the place of a part among the given ones, and of the finding in that part. */
  readonly origins: readonly { readonly part: number; readonly finding: number }[];
}

/** @throws MergeError for parts of different builds or servers, and for a part that is missing or there twice */
export function mergeHunts(parts: readonly NamedReport[]): MergedHunt {
  // Each machine draws its own first seed unless the user names one.
  checkParts(parts, ["firstSeed"]);
  const reports = parts.map(({ report }) => report).filter(isHunt);
  const [{ ledger: _, ...first }] = reports as [HuntReport];
  const hunts = reports.map(({ hunt }) => hunt);
  const groups = groupFindings(reports);
  const huntRuns = total(reports, (report) => summarizeHunt(report).counts.seeds);
  const scenarios = groupBy(
    reports.flatMap(({ entries }) => entries.filter((entry) => entry.case === null)),
    ({ scenario }) => scenario,
  ).map((alike) => withoutSeedAdvice(joinEntries(alike[0], alike)));
  const entries = [
    ...groups.flatMap(({ entry }) => entry ?? []).map((entry) => countAll(entry, huntRuns)),
    ...scenarios,
  ];
  const findings = groups.map(({ finding }) => finding);
  const hasFailed = reports.some(({ verdict }) => verdict === "failed");
  const ledger = findings.length > 0 || hasFailed ? [] : sumLedger(reports.flatMap((report) => report.ledger ?? []));
  const { counts, data } = sumScenarios(scenarios, ledger);
  const expectation = joinExpectations({ kind: "holds" }, scenarios);
  const { problems } = judgeCounts(counts, { expectation, firstSeed: 0, whole: true, data });
  const known = sumKnown(reports);
  const ended = latest(reports.map((report) => report.ended));
  const pending = groupBy(
    hunts.flatMap((hunt) => hunt.pending ?? []),
    ({ id }) => id,
  ).map(([message]) => message);
  const isOpen = ended === "interrupted" || problems.length + pending.length > 0;
  const withoutFailure = findings.length > 0 ? "unexpected" : isOpen ? "undecided" : "as-expected";
  const report: HuntReport = {
    ...first,
    shard: null,
    ended,
    verdict: hasFailed ? "failed" : withoutFailure,
    entries,
    ...(known.length > 0 && { known }),
    ...(ledger.length > 0 && { ledger }),
    hunt: { ...mergeDetails(hunts), findings, problems, ...(pending.length > 0 && { pending }) },
    timings: { ...mergeTimings(reports), entrySeconds: entries.map(() => 0) },
  };
  return { report, origins: groups.map(({ origin }) => origin) };
}

interface MergedFinding {
  readonly finding: HuntFinding;
  /** Undefined if its case could not be saved. */
  readonly entry: SuiteReportEntry | undefined;
  readonly origin: MergedHunt["origins"][number];
}

/** A finding that several parts have is listed once, with the case of the first of them and the runs of all. */
function groupFindings(reports: readonly HuntReport[]): MergedFinding[] {
  const all = reports.flatMap(({ hunt, entries }, part) =>
    hunt.findings.map((finding, place) => ({
      finding,
      entry: entries.find((entry) => entry.case !== null && entry.case === finding.case),
      origin: { part, finding: place },
    })),
  );
  return groupBy(all, ({ finding }) => JSON.stringify({ ...nameFinding(finding), mayNeedLess: undefined }))
    .map((alike) => {
      const runs = total(alike, ({ finding }) => finding.runs);
      const [{ finding, entry, origin }] = alike;
      return {
        finding: { ...finding, runs },
        entry: entry && { ...entry, counts: { ...entry.counts, seeds: runs } },
        origin,
      };
    })
    .sort((a, b) => compareFindingNeeds(a.finding, b.finding));
}

function countAll(entry: SuiteReportEntry, huntRuns: number): SuiteReportEntry {
  return entry.found === undefined ? entry : { ...entry, found: { ...entry.found, huntRuns } };
}

/** A hunt chooses the number of runs of each scenario itself, so a user cannot give one of them more seeds. */
export function withoutSeedAdvice(entry: SuiteReportEntry): SuiteReportEntry {
  return { ...entry, problems: entry.problems.filter(({ kind }) => kind !== "too-few-seeds") };
}

function mergeDetails(hunts: readonly HuntDetails[]): HuntDetails {
  const [{ checklist: _checklist, unreached: _unreached, ...first }] = hunts as [HuntDetails];
  const failure = hunts.find((hunt) => hunt.failure !== undefined)?.failure;
  const procedures = mergeProcedures(hunts.flatMap((hunt) => hunt.procedures ?? []));
  const checklists = hunts.flatMap(({ checklist }) => checklist ?? []);
  const unreached = hunts.flatMap((hunt) => hunt.unreached ?? []);
  const advice = groupBy(
    hunts.flatMap((hunt) => hunt.advice),
    ({ message }) => message.id,
  );
  return {
    ...first,
    ...(failure && { failure }),
    hasEndedAtFinding: hunts.some(({ hasEndedAtFinding }) => hasEndedAtFinding),
    untestedActions: keepCommon(hunts.map(({ untestedActions }) => untestedActions)),
    ...(procedures.length > 0 && { procedures }),
    ...(checklists.length > 0 && { checklist: mergeChecklists(checklists) }),
    // A part that has measured nothing may have reached any of the code.
    ...(unreached.length === hunts.length && { unreached: mergeUnreached(unreached) }),
    advice: advice.map((alike) => ({ ...alike[0], lines: [...new Set(alike.flatMap(({ lines }) => lines))] })),
    repeat: hunts.map(({ repeat }) => repeat).join("\n"),
  };
}

function mergeChecklists(checklists: readonly ChecklistResult[]): ChecklistResult {
  const kinds = groupBy(
    checklists.flatMap((checklist) => checklist.kinds),
    ({ kind }) => kind,
  ).map((alike) => {
    const { items: _, ...counts } = sumChecklist({ kinds: alike });
    return { kind: alike[0].kind, ...counts };
  });
  const isPartial = checklists.some((checklist) => checklist.isPartial);
  return { kinds, runsNeeded: total(checklists, ({ runsNeeded }) => runsNeeded), ...(isPartial && { isPartial }) };
}

function mergeUnreached(all: readonly UnreachedCode[]): UnreachedCode {
  const [{ functions, points }] = all as [UnreachedCode];
  const uncalled = keepCommon(all.map((each) => each.functions?.uncalled ?? []));
  const unreached = keepCommon(all.map((each) => each.points?.unreached ?? []));
  return {
    ...(functions && { functions: { ...functions, uncalled } }),
    ...(points && { points: { ...points, unreached } }),
  };
}

/** Returns the elements that all lists have. */
function keepCommon<Element>(lists: readonly (readonly Element[])[]): Element[] {
  const groups = groupBy(lists.flat(), (element) => JSON.stringify(element));
  return groups.filter((alike) => alike.length >= lists.length).map(([element]) => element);
}

type Group<Element> = [Element, ...Element[]];

/** The groups are in the order of their first elements. Node 20 lacks `Map.groupBy`. */
function groupBy<Element>(elements: readonly Element[], keyOf: (element: Element) => string): Group<Element>[] {
  const groups = new Map<string, Group<Element>>();
  for (const element of elements) {
    const group = groups.get(keyOf(element));
    if (group === undefined) groups.set(keyOf(element), [element]);
    else group.push(element);
  }
  return [...groups.values()];
}
