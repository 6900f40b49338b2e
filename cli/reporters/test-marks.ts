/** The symbols with which the lines of tests begin. They say whether a test passed, whatever harm its data came to. */
import { stateOf } from "../../explain/describe-data.ts";
import type { EntryResult } from "../../report/entry-result.ts";
import { claimAgreement } from "../../report/judge-suite.ts";
import type { Agreement } from "../../runs/results/agreement.ts";
import { standingOf, type JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import type { Terminal } from "../../terminal/terminal.ts";

export const TEST_MARKS: Readonly<Record<Agreement, string>> = { met: "✔", missed: "✘", undecided: "?" };

export function paintMark(out: Terminal, agreement: Agreement): string {
  return { met: out.green, missed: out.red, undecided: out.yellow }[agreement](TEST_MARKS[agreement]);
}

/** Whether a result met its expectation only because its runs could not show any harm. The exit code ignores that. */
export function isMetUntested({ entry, agreement }: EntryResult): boolean {
  return agreement === "met" && stateOf(entry.data) === "untested";
}

/** Judges a result as a test. What was not tested has not passed, so it gets no tick. */
export function judgeResultAsTest(result: EntryResult): Agreement {
  return isMetUntested(result) ? "undecided" : result.agreement;
}

/** Judges a claim as a test. An open claim has not passed, even if it was open before. */
export function judgeClaimAsTest(claim: JudgedClaim): Agreement {
  const agreement = claimAgreement(claim);
  return agreement === "met" && standingOf(claim) === "undecided" ? "undecided" : agreement;
}
