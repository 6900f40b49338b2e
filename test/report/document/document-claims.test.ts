import { expect, test } from "vitest";
import { documentClaims, outcomeOf } from "../../../report/document/document-claims.ts";
import type { JudgedClaim } from "../../../scenarios/claims/judge-claim.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { holding, reportOf, shared, single, violating } from "../support/suite-reports.ts";

const runs = [...Array(50).keys()];
const report = reportOf([
  [shared, runs.map((seed) => violating(seed, { kind: "table-vanished", claim: "SD-2" }))],
  [single, runs.map((seed) => holding(seed))],
]);
const items = documentClaims(report).flatMap((section) => section.items);

test("every claim is in exactly one section of the document", () => {
  expect(items.map(({ claim }) => claim.id).sort()).toEqual([...ledger.keys()].sort());
});

test("a claim without runs has the verdict of the last review", () => {
  const claim = items.find((item) => item.claim.id === "SD-4");
  expect(claim).toMatchObject({ judged: false, verdict: "confirmed" });
});

test("runs that do not suffice for a verdict leave the figures of the last review", () => {
  const claim = items.find((item) => item.claim.id === "SD-2")?.claim;
  expect(claim?.observations.map(({ figure }) => figure?.value)).not.toContain(1);
  expect(claim?.observations.map(outcomeOf)).toEqual(["supports", "supports"]);
});

test("the verdict of an older report, whose tests were others, gives way to today's", () => {
  const old = { id: "Q3-5", words: "实现简单", observations: [], verdict: "refuted" } as const;
  const known = items.find((item) => item.claim.id === "RA-2")?.claim as JudgedClaim;
  const claims = [old, { ...known, observations: known.observations.slice(1), verdict: "qualified" } as const];
  const shown = documentClaims({ ...report, claims }).flatMap((section) => section.items);
  expect(shown.filter(({ claim }) => ["RA-2", "Q3-5"].includes(claim.id))).toMatchObject([
    { judged: false, verdict: known.verdict },
    { judged: false, verdict: "judgement" },
  ]);
});
