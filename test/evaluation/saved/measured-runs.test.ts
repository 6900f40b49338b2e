import { expect, test } from "vitest";
import { measuredRuns } from "../../../evaluation/saved/measured-runs.ts";
import { noMeasurements, withSeed, type Measurements } from "../../../evaluation/saved/measurements.ts";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { judgeClaim } from "../../../scenarios/claims/judge-claim.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";

/** Measurements in which a single node handles 1,000 operations a second, and Raft a share of that. */
function withRaftAt(share: number): Measurements {
  let all = noMeasurements(DEFAULT_SYSTEM, "quick");
  for (let seed = 1; seed <= 6; seed++) {
    const source = { seed, build: "1234567", date: "2026-12-23" };
    for (const [design, rate] of [["single", 1_000] as const, ["raft:read-index", 1_000 * share] as const]) {
      all = withSeed(all, { design, experiment: "rate" }, { ...source, values: { rate } });
    }
  }
  return all;
}

test("the document calls Raft's performance medium: it must be neither low nor high to be right", () => {
  const claim = ledger.get("T-raft-performance");
  if (claim === undefined) throw new Error("no such claim");
  const judged = (share: number) => judgeClaim(claim, measuredRuns(withRaftAt(share)), true);
  expect([0.2, 0.5, 1].map((share) => judged(share).verdict)).toEqual(["refuted", "confirmed", "refuted"]);
  expect(judged(0.5).observations[0]?.source).toEqual({ build: "1234567", date: "2026-12-23" });
});
