import {
  ASIDE_MARK,
  claimSentences,
  claimStatement,
  describeNeed,
  describeObservation,
  evidenceCommand,
  expectedText,
  labelledSentence,
  literatureText,
  verdictWord,
} from "../../report/describe-claim.ts";
import { savedJudgement } from "../../report/judge-claims.ts";
import { claimAgreement } from "../../report/judge-suite.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { Claim } from "../../scenarios/claims/claim.ts";
import { recordedClaim } from "../../scenarios/claims/expected-outcomes.ts";
import { STANDINGS, standingOf, type JudgedClaim, type JudgedObservation } from "../../scenarios/claims/judge-claim.ts";
import { build } from "../../files/build.ts";
import { wrap, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { printRows, type Row } from "../shell/rows.ts";
import { judgeClaimAsTest, paintMark } from "./test-marks.ts";

/** The column at which the text under a claim's id begins. */
const INDENT = 10;

/** Prints what each claim is judged by: the metric, the runs, and the values that would support it. */
export function printNeeds(out: Terminal, claims: readonly Claim[], notes: readonly string[] = []): void {
  for (const claim of claims) {
    printHead(out, claim, claim.kind === undefined ? notes : [out.say(`verdict-${claim.kind}`), ...notes]);
    for (const observation of claim.observations) printLine(out, describeNeed(observation, out.language));
  }
}

/** Counts and names the claims with each recorded verdict. */
export function printSummary(out: Terminal, claims: readonly Claim[]): void {
  const standings = claims.map((claim) => standingOf(savedJudgement(claim) ?? { verdict: "undecided" }));
  const rows = STANDINGS.flatMap((standing): Row[] => {
    const ids = claims.filter((_, at) => standings[at] === standing).map(({ id }) => id);
    return ids.length === 0 ? [] : [[`${ids.length} ${out.say(`verdict-${standing}`)}`, out.list(ids)]];
  });
  printWrapped(out, out.say("claims-summary", { count: claims.length }));
  printRows(out, rows);
  out.write(`\n${out.say("claims-details")}\n`);
}

/** Prints the recorded verdicts and figures, and how to test claims that have none. */
export function printSaved(out: Terminal, claims: readonly Claim[]): void {
  const builds = new Set<string>();
  for (const claim of claims) {
    const saved = savedJudgement(claim);
    if (saved === undefined) {
      printNeeds(out, [claim], [out.yellow(out.say("claims-not-judged"))]);
      continue;
    }
    const { build: by, date } = recordedClaim(claim) ?? {};
    if (by !== undefined && date !== undefined) builds.add(out.say("claims-measured", { build: by, date }));
    printVerdict(out, saved, literatureText(claim, out.language));
    const marks = { supports: out.green("✔"), contradicts: out.red("✘"), open: out.yellow("?") };
    for (const observation of saved.observations)
      printObservation(out, observation, observation.aside === true ? ASIDE_MARK : marks[observation.outcome]);
  }
  const notes = [...builds, out.say("claims-this-build", { build })];
  out.write(`\n${notes.flatMap((note) => wrap(note, out.width, "  ")).join("\n")}\n`);
}

/**
 * Prints whether each claim passed as a test, and its verdict with its measured values, their thresholds, and the seed
 * to replay. Words say which values contradict the claim, because a cross would look like a failed test.
 */
export function printClaims(out: Terminal, { claims }: Pick<SuiteReport, "claims">): void {
  for (const claim of claims) {
    printVerdict(out, claim, expectedText(claim, out.language), paintMark(out, judgeClaimAsTest(claim)));
    for (const observation of claim.observations) {
      const { aside, outcome } = observation;
      const label = aside === true || outcome === "open" ? "" : out.say(`outcome-${outcome}`) + out.colon;
      printObservation(out, observation, ASIDE_MARK, label);
    }
  }
}

/** @param note what to compare the verdict with */
function printVerdict(out: Terminal, claim: JudgedClaim, note: string | undefined, mark?: string): void {
  const verdict = paintOf(out, claim)(verdictWord(claim, out.language));
  printHead(out, claim, note === undefined ? [verdict] : [verdict, out.dim(note)], mark);
  // The explanations were written for the recorded outcome, so print only the facts if the outcome differs.
  const isRecorded = claimAgreement(claim) === "met";
  for (const sentence of claimSentences(claim, out.language)) {
    if (isRecorded || sentence.kind === "facts") printLine(out, labelledSentence(sentence, out.language));
  }
}

function printObservation(out: Terminal, observation: JudgedObservation, mark: string, label = ""): void {
  printLine(out, label + describeObservation(observation, out.language), mark);
  const command = evidenceCommand(observation);
  if (command !== undefined) printCommand(out, command);
}

/** A long command goes on after a backslash, so that it can still be copied into a shell. */
function printCommand(out: Terminal, command: string): void {
  const lines = wrap(command, out.width - INDENT - 4, "  ");
  for (const [at, line] of lines.entries())
    out.write(`${" ".repeat(INDENT + 2)}${out.cyan(at < lines.length - 1 ? `${line} \\` : line)}\n`);
}

function printHead(out: Terminal, claim: Claim, notes: readonly string[], mark = " "): void {
  const { id } = claim;
  // The statement begins on the same line if nothing else is there.
  const alone = notes.length > 0 || id.length > INDENT - 4;
  out.write(
    `${mark} ${out.bold(id)}${" ".repeat(Math.max(2, INDENT - 2 - id.length))}${notes.join(" · ")}${alone ? "\n" : ""}`,
  );
  const sentence = claimStatement(claim, out.language);
  const statement = wrap(sentence, out.width - INDENT, "");
  const indent = " ".repeat(INDENT);
  out.write(`${alone ? indent : ""}${statement.join(`\n${indent}`)}\n`);
  // Do not quote the document if the claim already repeats its words, as it often does in Chinese.
  if (sentence.replaceAll(" ", "") === claim.words.replaceAll(" ", "")) return;
  const words = wrap(out.say("claim-document", { words: claim.words }), out.width - INDENT, "");
  for (const line of words) out.write(`${indent}${out.dim(line)}\n`);
}

function printLine(out: Terminal, text: string, mark?: string): void {
  const room = out.width - INDENT - (mark === undefined ? 0 : 2);
  const lines = wrap(text, room, "  ");
  const indent = " ".repeat(INDENT);
  for (const [at, line] of lines.entries()) {
    const margin = mark === undefined ? "" : at === 0 ? `${mark} ` : "  ";
    out.write(`${indent}${margin}${line}\n`);
  }
}

function paintOf(out: Terminal, claim: JudgedClaim): (text: string) => string {
  if (claimAgreement(claim) === "missed") return out.red;
  if (claim.kind !== undefined) return (text) => text;
  return claim.verdict === "undecided" ? out.yellow : out.green;
}
