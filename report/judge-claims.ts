import { measuredRuns } from "../evaluation/saved/measured-runs.ts";
import { SHIPPED } from "../evaluation/saved/shipped.ts";
import type { RunsOfMode } from "../runs/metrics/measure.ts";
import { mechanismCounts } from "../scenarios/bugs/mechanisms.ts";
import type { Claim } from "../scenarios/claims/claim.ts";
import { judgeClaim, type JudgedClaim } from "../scenarios/claims/judge-claim.ts";

/**
 * Judges claims by the runs of a report, and by the saved measurements and mechanisms of designs where a claim
 * refers to those.
 *
 * @param whole whether `runs` are complete, rather than a shard's share
 */
export function judgeClaims(claims: readonly Claim[], runs: readonly RunsOfMode[], whole: boolean): JudgedClaim[] {
  const compares = claims.some(({ observations }) => observations.some(({ measure }) => measure.of === "comparison"));
  const all = compares ? [...runs, ...measuredRuns(SHIPPED["one-rack"]), ...mechanismCounts()] : runs;
  return claims.map((claim) => judgeClaim(claim, all, whole));
}
