import { problemText as crashProblemText } from "../crash/crash-failure.ts";
import { expectedText, openText, verdictWord } from "../../report/describe-claim.ts";
import { dataRows, stateOf } from "../../report/describe-data.ts";
import { counted, subjectOf } from "../../report/describe-problem.ts";
import { render, say, wordFor, type Language } from "../../report/messages/render.ts";
import { scenarioWord, type SuiteReport, type SuiteReportEntry } from "../../report/suite-report.ts";
import { untestedFaults } from "../../runs/agreement.ts";
import type { DataState } from "../../runs/judge/data-outcome.ts";
import type { JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import type { Expectation } from "../../runs/scenario.ts";
import { worstFinding } from "../../runs/tally.ts";
import { total } from "../../runs/tested.ts";
import { build } from "../../library/files/build.ts";
import { replayCommand } from "../files/choose.ts";
import type { Terminal } from "../../library/terminal/terminal.ts";

/** Returns "holds" or, for example, "violates SD-2". */
export function expectationText(expectation: Expectation, language: Language = "en"): string {
  if (expectation.kind === "holds") return say(language, expectation.except ? "expect-holds-except" : "expect-holds");
  return say(language, "expect-violates", { what: subjectOf(expectation, language) });
}

/** Says whether an entry went as expected, and what was expected. */
export function agreementText({ agreement, expectation, counts }: SuiteReportEntry, language: Language): string {
  const params = { expectation: expectationText(expectation, language) };
  if (agreement === "met") {
    const hasHeld = expectation.kind === "holds" && counts.verdicts.violated === 0;
    return say(language, hasHeld ? "run-held-as-expected" : "run-violated-as-expected", params);
  }
  const expected =
    expectation.kind === "holds"
      ? say(language, "run-expected", params)
      : say(language, "run-expected-within", { ...params, seeds: expectation.withinSeeds });
  return `${say(language, agreement === "missed" ? "run-unexpected" : "run-undecided")} · ${expected}`;
}

/**
 * Returns the state whose mark an entry gets: that of its data, unless the entry needs attention for another reason.
 */
export function markedState({ data, agreement, nondeterministic }: SuiteReportEntry): DataState {
  if (agreement === "missed" || nondeterministic.length > 0) return "broken";
  return agreement === "undecided" && stateOf(data) === "safe" ? "untested" : stateOf(data);
}

/** Says what happened to the data of an entry, with a line for each harm and for the other runs. */
export function dataTexts({ data, counts }: SuiteReportEntry, language: Language): string[] {
  return dataRows(data, counts.seeds, language).map(({ text, runs, seed }) => {
    const params = { text, runs: counted("run", runs, language) };
    return seed === undefined
      ? say(language, "data-in-runs", params)
      : say(language, "data-in-runs-from", { ...params, seed });
  });
}

/** Says with which error a node crashed, in the first unexpected run in which one did. */
export function crashTexts(entries: readonly SuiteReportEntry[], language: Language): string[] {
  const [first] = entries.flatMap(({ unexpected }) => unexpected.flatMap(({ crash }) => crash ?? []));
  return first === undefined ? [] : [render(first, language)];
}

/** Says which marks a suite had to reach and did not, or reached although they are exempt, one line for each. */
export function markProblems({ marks }: SuiteReport, language: Language = "en"): string[] {
  if (marks === undefined) return [];
  return marks.problems.map((name) => {
    const runs = marks.reached.find((mark) => mark.name === name)?.runs;
    const what = wordFor("mark", name, language);
    if (runs === undefined) return say(language, "problem-mark-never-reached", { name, what });
    const reason = wordFor("exemption", marks.exempt[name] ?? "", language);
    return say(language, "problem-mark-exempt-reached", { name, reason, runs: counted("run", runs, language) });
  });
}

/** Says what a suite has found wrong with the engine or Raft's core, and how to repeat it. */
export function partFailures(part: SuiteReport["engine" | "raftCore"], out: Terminal): string[] {
  return (part?.failures ?? []).map(({ problem, command }) => `${crashProblemText(out, problem)}\n${command}`);
}

/** Says which kinds of faults an expectation that is met was not tested against, one line for each. */
export function untestedTexts({ agreement, counts }: SuiteReportEntry, language: Language = "en"): string[] {
  if (agreement !== "met") return [];
  return untestedFaults(counts).map(({ class: name, planned }) =>
    say(language, "problem-untested", { class: name, planned }),
  );
}

/** Returns a claim's verdict and why it is open: "undecided (literature: confirmed): too few runs: 50 are needed". */
export function claimText(claim: JudgedClaim, language: Language = "en"): string {
  const expected = expectedText(claim, language);
  const open = [...new Set(claim.observations.map((observation) => openText(observation, language)))].filter(Boolean);
  const verdict = [verdictWord(claim, language), ...(expected === undefined ? [] : [`(${expected})`])].join(" ");
  return open.length === 0 ? verdict : `${verdict}: ${open.join("; ")}`;
}

/** "3 cases, 12 entries". */
export function casesAndModes(cases: number, modes: number, out: Terminal): string {
  const all = counted("entry", modes, out.language);
  if (cases === 0) return all;
  return out.list([counted("case", cases, out.language), all]);
}

/** Returns the name of an entry: "compaction-race · single", or the file of a case. */
export function entryName({
  scenario,
  topology,
  case: file,
}: Pick<SuiteReportEntry, "scenario" | "topology" | "case">): string {
  return file === null ? `${scenario} · ${topology}` : `${file} · ${topology}`;
}

/** Returns the command that replays a seed of an entry. */
export function replayOf(report: SuiteReport, entry: SuiteReportEntry, seed: number): string {
  if (entry.case !== null) {
    // A replay explains what the case was saved for, unless it is asked for another finding.
    const { counts, expectation } = entry;
    const worst = worstFinding(counts, expectation)?.kind;
    const isOther = worst !== undefined && expectation.kind === "violates" && worst !== expectation.finding;
    return `npx faultline replay ${entry.case} --build ${build}${isOther ? ` --finding ${worst}` : ""}`;
  }
  return replayCommand(scenarioWord(report, entry.scenario), entry.topology, seed);
}

/** Returns the seed of an entry to replay first, or undefined if none broke a promise or came to harm. */
export function worstSeed(entry: SuiteReportEntry): number | undefined {
  const failed = entry.unexpected.find(({ verdict }) => verdict === "failed");
  const violating = worstFinding(entry.counts, entry.expectation) ?? entry.data?.harms[0];
  return entry.nondeterministic[0]?.seed ?? failed?.seed ?? violating?.smallestSeed;
}

/** Returns the command to continue with, or undefined if no seed needs attention. */
export function nextCommand(report: SuiteReport): string | undefined {
  const rank = ({ agreement, nondeterministic, counts }: SuiteReportEntry): number =>
    nondeterministic.length > 0 ? 0 : agreement === "missed" ? 1 : counts.findings.length > 0 ? 2 : 3;
  for (const entry of [...report.entries].sort((a, b) => rank(a) - rank(b))) {
    // Harm that the design allows needs no attention.
    const seed = rank(entry) < 3 || entry.unexpected.length > 0 ? worstSeed(entry) : undefined;
    if (seed !== undefined) return replayOf(report, entry, seed);
  }
  return undefined;
}

/** Says that the time was up before these entries had the seeds that were asked for; nothing if they had them. */
export function outOfTimeTexts(
  { ended, shard }: SuiteReport,
  entries: readonly SuiteReportEntry[],
  language: Language = "en",
): string[] {
  const done = total(entries, ({ counts }) => counts.seeds);
  // Without --seeds, only cases are planned: the time limit is the end that was asked for.
  const all = Math.floor(total(entries, ({ planned }) => planned ?? Infinity) / (shard?.of ?? 1));
  return ended === "time" && all < Infinity && done < all ? [say(language, "run-out-of-time", { done, all })] : [];
}

/** Returns the verdict of the whole report in words. */
export function verdictText({ verdict, ended, entries }: SuiteReport, language: Language = "en"): string {
  if (entries.some(({ nondeterministic }) => nondeterministic.length > 0)) return say(language, "run-nondeterministic");
  switch (verdict) {
    case "as-expected":
      return say(language, "run-as-expected");
    case "unexpected":
      return say(language, "run-unexpected");
    case "undecided":
      return say(language, ended === "interrupted" ? "run-cut-short" : "run-undecided");
    case "failed":
      return say(language, "run-some-not-judged");
  }
}
