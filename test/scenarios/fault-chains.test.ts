// @module-tag slow
import { expect, test } from "vitest";
import quorum from "../../examples/quorum/quorum.ts";
import { runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { planProblems } from "../../runs/plans/plan-schema.ts";
import { scenarios, topologies } from "../../scenarios/catalogue.ts";
import { surveyDesign } from "../../scenarios/survey/design-survey.ts";
import { fitToSurvey } from "../../scenarios/fitted.ts";
import { completeTopology } from "../../topologies/definition/design.ts";
import { tolerates } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** The chains are for real programs, but a model reaches the same states much sooner, and has every operation. */
const raft = topologies.get("raft:read-index") as Topology;

async function drawPlans(design: Topology, count: number) {
  const scenario = fitToSurvey(scenarios.get("fault-chains"), design, await surveyDesign(design, thisThread));
  const plans = Array.from({ length: count }, (_, seed) => drawPlan(scenario, design.id, seed));
  expect(plans.flatMap((plan) => planProblems(plan))).toEqual([]);
  return plans;
}

test("a correct cluster passes, while faults strike at its unusual steps and clients use every operation at every node", async () => {
  const reports = [];
  for (const plan of await drawPlans(raft, 4)) reports.push(await runQuickly(raft, plan));
  expect(new Set(reports.map(({ verdict }) => verdict))).toEqual(new Set(["holds"]));
  const aimed = reports.flatMap(({ faults }) => faults.filter(({ planned }) => planned.trigger?.unusual !== undefined));
  expect(aimed.filter(({ strike }) => strike !== undefined).length).toBeGreaterThan(aimed.length / 2);
  const answered = reports.flatMap(({ operations }) =>
    operations.filter(({ by, outcome }) => by === "client" && outcome === "ok"),
  );
  expect(answered.map(({ op }) => op)).toEqual(
    expect.arrayContaining(["write", "delete", "cas", "scan", "increment", "add", "transfer", "txn"]),
  );
  expect(new Set(answered.flatMap(({ readOnly, node }) => (readOnly ? node : []))).size).toBe(3);
});

test("a chain gives several actions to one node, and has only the faults that the design tolerates", async () => {
  const plans = await drawPlans({ ...raft, faultModel: tolerates("kill", "operator") }, 12);
  const faults = plans.flatMap((plan) => plan.faults);
  expect(new Set(faults.map(({ fault }) => fault.kind))).toEqual(new Set(["kill", "operator"]));
  const isAction = (place: number) => faults[place]?.fault.kind === "operator";
  const follows = faults.filter(
    ({ on }, place) => isAction(place) && isAction(place - 1) && faults[place - 1].on.choice === on.choice,
  );
  expect(follows.length).toBeGreaterThan(0);
});

test("without a leader, no fault waits for one, and every run has late messages", async () => {
  for (const { faults } of await drawPlans(completeTopology(quorum), 12)) {
    expect(new Set(faults.map(({ on }) => on.role))).toEqual(new Set(["node"]));
    expect(faults.at(-1)?.fault).toMatchObject({ kind: "unreliable-messages", late: expect.any(Number) as unknown });
  }
});
