/** Puts the results of a suite into words that the terminal, the reporters and the page share. */

import { untestedFaults } from "../runs/results/agreement.ts";
import type { Expectation } from "../runs/scenario.ts";
import { worstFinding } from "../runs/results/tally.ts";
import { total } from "../runs/results/tested.ts";
import type { JudgedClaim } from "../scenarios/claims/judge-claim.ts";
import { expectedText, openText, verdictWord } from "./describe-claim.ts";
import { describeFinding } from "./describe-known.ts";
import { dataRows } from "../explain/describe-data.ts";
import { counted, subjectOf } from "../explain/describe-problem.ts";
import { render, say, wordFor, type Language } from "../messages/render.ts";
import type { SuiteReport, SuiteReportEntry, UnexpectedRun } from "./suite-report.ts";

/** Returns "keeps its promises" or, for example, "violates SD-2". */
export function expectationText(expectation: Expectation, language: Language = "en"): string {
  if (expectation.kind === "holds") return say(language, expectation.except ? "expect-holds-except" : "expect-holds");
  return say(language, "expect-violates", { what: subjectOf(expectation, language) });
}

/** Says whether an entry went as expected, and what was expected. */
export function agreementText({ agreement, expectation, counts, data }: SuiteReportEntry, language: Language): string {
  const params = { expectation: expectationText(expectation, language) };
  if (agreement === "met") {
    const hasHeld = expectation.kind === "holds" && counts.verdicts.violated === 0;
    // Runs that could not show any harm do not show that a promise is kept.
    if (hasHeld && data?.state === "untested") return say(language, "run-held");
    return say(language, hasHeld ? "run-held-as-expected" : "run-violated-as-expected", params);
  }
  const expected =
    expectation.kind === "holds"
      ? say(language, "run-expected", params)
      : say(language, "run-expected-within", { ...params, seeds: expectation.withinSeeds });
  return `${say(language, agreement === "missed" ? "run-unexpected" : "run-undecided")} · ${expected}`;
}

/** Says what happened to the data of an entry, with a line for each harm and for the other runs. */
export function dataTexts({ data }: SuiteReportEntry, language: Language): string[] {
  return dataRows(data, language).map(({ text, runs, seed }) => {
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

/** For an entry that met its expectation, lists the planned classes of faults that went untested, one per line. */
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

/** Returns the name of an entry: "compaction-race · single", or the file of a case. */
export function entryName({
  scenario,
  topology,
  case: file,
}: Pick<SuiteReportEntry, "scenario" | "topology" | "case">): string {
  return file === null ? `${scenario} · ${topology}` : `${file} · ${topology}`;
}

/** Returns the heading of an entry: its finding if a hunt has saved it, and otherwise its name. */
export function entryTitle(entry: SuiteReportEntry, language: Language): string {
  return entry.found === undefined ? entryName(entry) : describeFinding(entry.found, language);
}

/** Returns the seed of an entry to replay first, or undefined if none broke a promise or came to harm. */
export function worstSeed(entry: SuiteReportEntry): number | undefined {
  const failed = entry.unexpected.find(({ verdict }) => verdict === "failed");
  const finding = worstFinding(entry.counts, entry.expectation);
  const [harm] = entry.data?.harms ?? [];
  // One kind of finding, such as "not linearizable", may be a stale read in one run and a lost write in another.
  const worse = entry.unexpected.find(({ seed }) => harm?.allowed === false && seed === harm.smallestSeed);
  const violating = finding === undefined || worse?.findings.some(({ kind }) => kind === finding.kind) ? harm : finding;
  return entry.nondeterministic[0]?.seed ?? failed?.seed ?? violating?.smallestSeed;
}

/** Returns the unexpected runs of an entry, beginning with that of {@link worstSeed}. */
export function listUnexpected(entry: SuiteReportEntry): UnexpectedRun[] {
  const worst = worstSeed(entry);
  return entry.unexpected.toSorted((a, b) => Number(b.seed === worst) - Number(a.seed === worst));
}

/** Says that the time limit expired before these entries had run all requested seeds. Otherwise returns no lines. */
export function outOfTimeTexts(
  { ended, shard }: SuiteReport,
  entries: readonly SuiteReportEntry[],
  language: Language = "en",
): string[] {
  const done = total(entries, ({ counts }) => counts.seeds);
  // Without --seeds, an entry of seeds has no planned count. Running until the time limit is then what the user asked
  // for, and needs no warning.
  const all = Math.floor(total(entries, ({ planned }) => planned ?? Infinity) / (shard?.of ?? 1));
  return ended === "time" && all < Infinity && done < all ? [say(language, "run-out-of-time", { done, all })] : [];
}
