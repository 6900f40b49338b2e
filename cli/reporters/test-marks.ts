/** The symbols with which the lines of tests begin. They say whether a test passed, whatever happened to the data. */
import { claimAgreement } from "../../report/judge-suite.ts";
import type { Agreement } from "../../runs/results/agreement.ts";
import { standingOf, type JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import type { Terminal } from "../../terminal/terminal.ts";

export const TEST_MARKS: Readonly<Record<Agreement, string>> = { met: "✔", missed: "✘", undecided: "?" };

export function paintMark(out: Terminal, agreement: Agreement): string {
  return { met: out.green, missed: out.red, undecided: out.yellow }[agreement](TEST_MARKS[agreement]);
}

/** Judges a claim as a test. An open claim has not passed, even if it was open before. */
export function judgeAsTest(claim: JudgedClaim): Agreement {
  const agreement = claimAgreement(claim);
  return agreement === "met" && standingOf(claim) === "undecided" ? "undecided" : agreement;
}
