import { expect, test } from "vitest";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { claimSentences, describeObservation } from "../../../report/describe-claim.ts";
import { savedJudgement } from "../../../report/judge-claims.ts";
import { isCompared, type Claim } from "../../../scenarios/claims/claim.ts";
import type { JudgedClaim } from "../../../scenarios/claims/judge-claim.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { saying } from "../../support/saying.ts";

const judged = (id: string): JudgedClaim => savedJudgement(ledger.get(id) as Claim) as JudgedClaim;

test("an RTO or RPO stands beside the setting that causes it, in sentences and in observations", () => {
  const [raft, byHand] = judged("Q3-4").observations;
  expect(raft?.setting).toEqual({ path: "timeouts.detection", value: DEFAULT_SYSTEM.timeouts.detection });
  expect(byHand && describeObservation(byHand, "en")).toMatch(
    saying("figure-by-person", { figure: / min/, value: /\d+ min/ }),
  );
  const [facts] = claimSentences(judged("T-wal-stream-use"), "en");
  const rpo = saying("figure-by-replication", { figure: /\d+ ms/, value: /\d+ ms/ });
  expect(facts?.text).toMatch(saying("facts-T-wal-stream-use", { async_rpo_zones: rpo }));
});

test(
  "each throughput and write latency in one rack that a verdict rests on was measured with each cost constant varied",
  { tags: ["slow"] },
  () => {
    const observations = [...ledger.keys()]
      .flatMap((id) => judged(id).observations)
      .filter((each) => isCompared(each) && each.aside !== true && /^(one-rack|many-reads)/.test(each.scenario))
      .filter(({ measure }) => measure.of === "comparison" && /rate|write-/.test(measure.figure));
    expect(new Set(observations.map(({ costs }) => costs?.varied))).toEqual(new Set(["each"]));
  },
);
