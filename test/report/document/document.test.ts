import { expect, test } from "vitest";
import { documentClaims, outcomeOf } from "../../../report/document/document-claims.ts";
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

test("runs that do not suffice for a verdict still show their figures", () => {
  const claim = items.find((item) => item.claim.id === "SD-2")?.claim;
  expect(claim?.observations.map(({ figure }) => figure?.value)).toEqual([1, undefined]);
  expect(claim?.observations.map(outcomeOf)).toEqual(["supports", "supports"]);
});
