/** The marks and words for what happened to the data, in one run (`DataOutcome`) or in many (`DataSummary`). */

import type { CountedData, DataSummary, UntestedRuns } from "../runs/results/data-tally.ts";
import {
  DATA_STATES,
  mainHarm,
  type DataState,
  type FoundHarm,
  type Harm,
  type JudgedHarm,
} from "../runs/judge/data-outcome.ts";
import type { MessageId } from "../messages/english.ts";
import type { RunReport } from "../runs/run.ts";
import { total, withoutFindings } from "../runs/results/tested.ts";
import { counted, findingTitle } from "./describe-problem.ts";
import { say, type Language } from "../messages/render.ts";

/** Only `safe` has a tick, and only it may be green. */
export const DATA_MARKS: Readonly<Record<DataState, string>> = { safe: "✔", allowed: "~", broken: "✘", untested: "?" };

/** Returns the state to show. An entry without runs has none, and counts as untested. */
export function stateOf(data: CountedData | undefined): DataState {
  return data?.state ?? "untested";
}

/** Returns the name that a harm has in message ids. */
export function nameHarm({ harm, all }: JudgedHarm): Harm | "lost-all" {
  return all ? "lost-all" : harm;
}

/** Returns the id of two or three words for a cell, such as "safe" or "loses writes". */
export function dataLabel(data: CountedData | undefined): MessageId {
  if (data === undefined) return "results-not-run";
  const main = mainHarm(data);
  if (main !== undefined) return `harm-${nameHarm(main)}`;
  if (data.state === "safe" || data.state === "broken") return `data-${data.state}`;
  return data.notRecorded ? "data-unknown" : "data-untested";
}

/**
 * Says the same as {@link dataLabel} with its reason, such as "3 acknowledged writes were lost, which breaks no
 * promise".
 */
export function describeData(data: CountedData, language: Language): string {
  if (data.notRecorded) return say(language, "data-is-unknown");
  const main = mainHarm(data);
  if (main !== undefined) return describeHarm(main, language);
  if (data.ofWorkload === true) return say(language, "data-is-safe-for-workload");
  if (data.state === "safe" || data.state === "broken") return say(language, `data-is-${data.state}`);
  return say(language, "data-is-untested", { reason: say(language, `data-reason-${data.reason ?? "undecided"}`) });
}

/** The parts of a run's report that tell what happened to its data. */
export type DataOfRun = Pick<RunReport, "data" | "findings" | "tested">;

/** Says the same as {@link describeData} for one run, whose report may show that its data could not be checked. */
export function describeDataOfRun({ data, findings, tested }: DataOfRun, language: Language): string {
  const hasCrashed = findings.some(({ kind }) => kind === "node-crashed");
  const isUnread = withoutFindings(tested.promises).some(({ status }) => status === "no-final-reads");
  if (data.state !== "broken" || data.harms.length > 0 || !isUnread) return describeData(data, language);
  return say(language, hasCrashed ? "data-is-unchecked-after-crash" : "data-is-unchecked");
}

/** Says how many runs left the data untested, and why; undefined if none did. */
export function describeUntestedRuns(untested: readonly UntestedRuns[], language: Language): string | undefined {
  if (untested.length === 0) return undefined;
  const reasons = untested.map(({ reason, runs }) => {
    const text = say(language, `data-reason-${reason}`);
    return untested.length === 1 ? text : say(language, "summary-untested-reason", { reason: text, runs });
  });
  const all = total(untested, ({ runs }) => runs);
  return say(language, "summary-untested-runs", {
    runs: counted("run", all, language),
    reasons: reasons.join(language === "zh-CN" ? "；" : "; "),
  });
}

/**
 * Says the same as {@link describeHarm} for a harm of one run. Harms are few and coarse, so it uses the name of the finding
 * where the harm would read like another finding.
 */
export function describeFoundHarm(found: FoundHarm, language: Language): string {
  const { harm, allowed, count, evidence } = found;
  const { kind, name = kind } = evidence.finding;
  const isHiddenLoss = harm === "stale-reads" && name === "lost-write";
  const isOther = count === 1 && ["resurrected-value", "twice", "refused-but-stored", "wrong-sum"].includes(name);
  if (allowed || !(isHiddenLoss || isOther)) return describeHarm(found, language);
  return say(language, "data-harm-forbidden", { harm: findingTitle(name, undefined, language) });
}

/** Names a harm, and says whether the design allows it. For a single run, the text includes the count. */
export function describeHarm(found: JudgedHarm & { readonly count?: number }, language: Language): string {
  const { allowed, count } = found;
  const harm = nameHarm(found);
  const id: MessageId = count === undefined ? `harm-${harm}` : `harm-${harm}-${count === 1 ? "one" : "many"}`;
  const params = { harm: say(language, id, { count: count ?? 0 }) };
  if (found.beyondModel) return say(language, "data-harm-beyond", params);
  // No default promise forbids failed reads, so the text tells the design's author which promise would.
  if (allowed && harm === "failed-reads") return say(language, "data-harm-unpromised", params);
  return say(language, allowed ? "data-harm-allowed" : "data-harm-forbidden", params);
}

/** The runs of an entry that had the same data outcome. */
export interface DataRow {
  readonly state: DataState;
  readonly runs: number;
  readonly text: string;
  /** The smallest seed, if there is harm to look at. */
  readonly seed?: number;
}

/** Lists the harms of many runs, and then the runs that were untested or safe. A run with two harms counts in two rows. */
export function dataRows(data: DataSummary | undefined, language: Language): DataRow[] {
  if (data === undefined) return [];
  const harmed = data.harms.map(({ runs, smallestSeed: seed, ...harm }): DataRow => {
    return { state: harm.allowed ? "allowed" : "broken", runs, text: describeHarm(harm, language), seed };
  });
  const others = data.states
    .filter(({ state }) => state !== "allowed" && (state !== "broken" || data.harm === undefined))
    .map((row) => ({ state: row.state, runs: row.runs, text: describeData({ ...row, harms: [] }, language) }));
  return [...harmed, ...others].sort((a, b) => DATA_STATES.indexOf(a.state) - DATA_STATES.indexOf(b.state));
}
