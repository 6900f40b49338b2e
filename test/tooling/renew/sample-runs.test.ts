// @module-tag slow
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { topologies } from "../../../topologies/families.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { digestReport, listSamplePlans } from "../../../tooling/renew/sample-runs.ts";

const plans = listSamplePlans();

test("the sample runs every design", () => {
  expect(new Set(plans.map(({ topology }) => topology))).toEqual(new Set(topologies.keys()));
});

test("the sample notices another verdict, finding or metric of a run with the same fingerprint", async () => {
  const plan = plans.find(({ topology }) => topology === "shared-disk:as-written") as Plan;
  const report = await runPlan(plan, { drain: new NodeDrain() });
  const { metrics } = await runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
  const reports = [
    report,
    { ...report, verdict: "holds" as const },
    { ...report, findings: [] },
    { ...report, metrics },
  ];
  expect(new Set(reports.map(digestReport)).size).toBe(reports.length);

  const reword = (word: string): string =>
    digestReport({ ...report, findings: report.findings.map((finding) => ({ ...finding, host: `a ${word}` })) });
  expect(reword("sentence")).toBe(reword("phrase"));
});
