// @module-tag posix
import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { drawFaults } from "../../../runs/faults/draw-faults.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import { designOf } from "../../programs/node/hosted/support.ts";

const BLACKOUTS: Scenario = scenarios.get("blackouts");

/** Returns the values of `followsLinux` that the short transfers of some seeds have. */
function listRules(scenario: Scenario, design: Design): unknown[] {
  const fitted = fitToDesign(scenario, completeTopology(design));
  const faults = Array.from({ length: 20 }, (_, seed) => drawPlan(fitted, "store", seed).faults).flat();
  return [...new Set(faults.flatMap(({ fault }) => (fault.kind === "short-transfer" ? [fault.followsLinux] : [])))];
}

test("a built-in scenario cuts a real program's transfers as Linux does, unless its adapter asks for POSIX", () => {
  expect(listRules(BLACKOUTS, designOf(""))).toEqual([true]);
  expect(listRules(BLACKOUTS, designOf("", { shortTransfers: "posix" }))).toEqual([undefined]);
});

test("in a user's scenario, the drawn faults follow Linux, and those that are written out do not", () => {
  const swarm = { classes: ["short-transfer"], roles: ["node"], span: SECOND, longest: SECOND } as const;
  const drawing = completeScenario({ plan: (random) => ({ faults: drawFaults(random("faults"), swarm) }) });
  expect(listRules(drawing, designOf(""))).toEqual([true]);
  expect(listRules(completeScenario({ plan: { faults: [{ fault: "short-transfer" }] } }), designOf(""))).toEqual([
    undefined,
  ]);
});

test("a model and a saved plan keep their cuts at any byte", () => {
  expect(listRules(BLACKOUTS, topologies.get("single"))).toEqual([undefined]);
  const saved: Scenario = { ...BLACKOUTS, plan: (_, seed = 0) => drawPlan(BLACKOUTS, "store", seed) };
  expect(listRules(saved, designOf(""))).toEqual([undefined]);
});
