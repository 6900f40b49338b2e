import type { Agreement, ExpectationProblem } from "../runs/results/agreement.ts";
import { findOpenRows } from "../runs/results/ledger.ts";
import { isCompared } from "../scenarios/claims/claim.ts";
import type { JudgedClaim, JudgedObservation } from "../scenarios/claims/judge-claim.ts";
import type { SuiteReport, SuiteReportEntry } from "./suite-report.ts";

/**
 * Judges a whole suite. A failed or nondeterministic run outweighs every other result, because the results cannot be
 * trusted then.
 */
export function judgeSuite(
  entries: readonly SuiteReportEntry[],
  claims: readonly JudgedClaim[],
  ended: SuiteReport["ended"],
  marks?: SuiteReport["marks"],
  { engine, raftCore, ledger }: Pick<SuiteReport, "engine" | "raftCore" | "ledger"> = {},
): SuiteReport["verdict"] {
  if (entries.some(({ counts, nondeterministic }) => counts.verdicts.failed > 0 || nondeterministic.length > 0)) {
    return "failed";
  }
  const agreements = new Set([...entries.map(({ agreement }) => agreement), ...claims.map(claimAgreement)]);
  const others = [...(marks?.problems ?? []), ...(engine?.failures ?? []), ...(raftCore?.failures ?? [])];
  if (agreements.has("missed") || others.length > 0) return "unexpected";
  const isOpen = ended === "interrupted" || agreements.has("undecided") || findOpenRows(ledger).length > 0;
  return isOpen ? "undecided" : "as-expected";
}

/** Returns whether an observation now has the opposite of its recorded outcome. */
export function hasFlipped({ expected, outcome }: Pick<JudgedObservation, "expected" | "outcome">): boolean {
  return (
    (expected === "supports" && outcome === "contradicts") || (expected === "contradicts" && outcome === "supports")
  );
}

/**
 * Compares a claim with its recorded outcomes. An observation that flipped is a miss even if the claim's verdict is the
 * same. An observation recorded as open may have any outcome, and a claim without a record always agrees.
 */
export function claimAgreement({ expected, verdict, observations: all }: JudgedClaim): Agreement {
  if (all.some(hasFlipped)) return "missed";
  // The shipped measurements are the same for every suite, so there is no record to compare them with.
  const observations = all.filter((observation) => !isCompared(observation));
  if (observations.every((observation) => observation.expected !== undefined)) {
    const open = observations.some((observation) => observation.outcome === "open" && observation.expected !== "open");
    return open ? "undecided" : "met";
  }
  // Some claims have only a recorded verdict.
  if (expected === undefined) return "met";
  if (verdict === "undecided") return "undecided";
  return verdict === expected ? "met" : "missed";
}

/** Returns whether the suite is undecided only because the other shards are missing. */
export function awaitsOtherShards({ verdict, ended, entries, shard, ledger, hunt }: SuiteReport): boolean {
  if (shard === null || shard.of === 1) return false;
  // There is no need to look at the claims: in a shard's report, all of them are open for this reason.
  if (verdict !== "undecided" || ended === "interrupted") return false;
  if (hunt !== undefined) return hunt.pending === undefined && hunt.problems.every(mayBeDoneElsewhere);
  // All shards read the same cases, so no other one runs a case that this one has skipped.
  if (findOpenRows(ledger).length > 0) return false;
  return entries.every(({ problems }) => problems.every(({ kind }) => kind === "one-shard-only"));
}

function mayBeDoneElsewhere(problem: ExpectationProblem): boolean {
  return problem.kind === "not-done" && problem.row.kind !== "case";
}
