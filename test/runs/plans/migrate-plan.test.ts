import * as v from "valibot";
import { expect, test } from "vitest";
import { huntStateSchema, NEW_HUNT } from "../../../hunt/hunt-state.ts";
import { findingAt } from "../../../runs/judge/findings.ts";
import { CASE_SCHEMA, findShown, parseCase } from "../../../runs/plans/case.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan, PlanShapeError } from "../../../runs/plans/plan-schema.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { register } from "../../../scenarios/client-traffic/register.ts";

const SWITCHES = {
  trial: 1,
  timeWait: false,
  nativeRules: 2,
  followsAims: false,
  followsRenames: true,
  followsClients: true,
  followsReboots: true,
};
const plan = drawPlan(register, "single", 1);
const older = { ...plan, cluster: { ...SWITCHES, ...plan.cluster } };
const saved = { schema: CASE_SCHEMA, build: "0", program: "ab", shows: { finding: "node-crashed" }, fingerprint: "0" };

test("a stored plan or case loses its switches, and nothing else", () => {
  expect([parsePlan(older), parseCase({ ...saved, plan: older }).plan]).toEqual([plan, plan]);
});

test("a misspelt field beside the switches is still refused", () => {
  expect(() => parsePlan({ ...older, cluster: { ...older.cluster, hangUp: true } })).toThrow(PlanShapeError);
});

test("a user's scenario may still set the switches", () => {
  const draw = (cluster: typeof plan.cluster) =>
    drawPlan(completeScenario({ name: "mine", plan: () => ({ clients: plan.clients, cluster }) }), "single", 1);
  expect(draw(older.cluster)).toEqual(draw(plan.cluster));
});

test("a hunt resumes with the plans that an earlier release has stored", () => {
  const stateWith = (stored: object) => ({
    ...NEW_HUNT,
    findings: [{ plan: stored, runsNeeded: 3 }],
    samples: [{ plan: stored, fingerprint: "0", nodeDigest: "0" }],
  });
  expect(v.parse(huntStateSchema, stateWith(older))).toEqual(stateWith(plan));
});

test("an older case matches although its error ends with advice", () => {
  const detail = "ended with status #: torn (check the adapter's 'args'; the disk is at /data)";
  const { shows } = parseCase({ ...saved, shows: { ...saved.shows, detail }, plan });
  const found = findingAt("node-crashed", "n0", 1, { error: "ended with status 1: torn" });
  expect(findShown([found], shows)).toBe(found);
});
