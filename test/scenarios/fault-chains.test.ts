// @module-tag slow
import { expect, test } from "vitest";
import quorum from "../../examples/quorum/quorum.ts";
import { runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { huntSchedule } from "../../hunt/schedule.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { planProblems } from "../../runs/plans/plan-schema.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitToProfile } from "../../scenarios/fitted.ts";
import { completeTopology } from "../../topologies/definition/design.ts";
import { tolerates } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

const raft = topologies.get("raft:read-index") as Topology;

async function drawPlans(design: Topology, count: number) {
  const scenario = fitToProfile(scenarios.get("fault-chains"), design, await profileDesign(design, thisThread));
  const plans = Array.from({ length: count }, (_, seed) => drawPlan(scenario, design.id, seed));
  expect(plans.flatMap((plan) => planProblems(plan))).toEqual([]);
  return plans;
}

test("a correct cluster passes, while faults hit at its unusual steps and clients use every operation at every node", async () => {
  const reports = [];
  for (const plan of await drawPlans(raft, 4)) reports.push(await runQuickly(raft, plan));
  expect(new Set(reports.map(({ verdict }) => verdict))).toEqual(new Set(["holds"]));
  const aimed = reports.flatMap(({ faults }) => faults.filter(({ planned }) => planned.trigger?.unusual !== undefined));
  // A fault may wait for the eighth unusual step after a takeover, in a round that has no takeover.
  expect(aimed.filter(({ injection }) => injection !== undefined).length).toBeGreaterThan(aimed.length / 3);
  const answered = reports.flatMap(({ operations }) =>
    operations.filter(({ by, outcome }) => by === "client" && outcome === "ok"),
  );
  expect(answered.map(({ op }) => op)).toEqual(
    expect.arrayContaining(["write", "delete", "cas", "scan", "increment", "add", "transfer", "txn"]),
  );
  expect(new Set(answered.flatMap(({ readOnly, node }) => (readOnly ? node : []))).size).toBe(3);
});

test("an operator on call finishes a failover that a kill has interrupted", async () => {
  const design = topologies.get("wal-stream:async") as Topology;
  const plan = (await drawPlans(design, 52))[51];
  const { onCall: _, ...unattended } = plan;
  expect((await runQuickly(design, unattended)).findings).toMatchObject([{ kind: "no-recovery" }]);
  expect((await runQuickly(design, plan)).verdict).toBe("holds");
});

test("some node is away for most of a run, and a further fault may hit another node meanwhile", async () => {
  const plans = await drawPlans({ ...raft, actions: [], faultModel: tolerates("kill") }, 12);
  for (const { faults, healing } of plans) {
    expect(new Set(faults.map(({ fault }) => fault.kind))).toEqual(new Set(["kill"]));
    const away = faults.filter(({ trigger }) => trigger === undefined).reduce((sum, { lasts }) => sum + lasts, 0);
    expect(away / healing.notBefore).toBeGreaterThan(0.8);
  }
  const overlaps = plans.flatMap(({ faults }) =>
    faults.filter((one) =>
      faults.some(({ at, lasts, on }) => at < one.at && one.at < at + lasts && on.choice !== one.on.choice),
    ),
  );
  expect(overlaps.length).toBeGreaterThan(0);
});

test("the hunt of a replicated model has chains among its first runs", async () => {
  const design = completeTopology(quorum);
  const schedule = huntSchedule(design, await profileDesign(design, thisThread));
  expect(Array.from({ length: 25 }, (_, index) => schedule.runAt(index, 1).scenario.name)).toContain("fault-chains");
});

test("without a leader, no fault waits for one, and every run has late messages", async () => {
  for (const { faults } of await drawPlans(completeTopology(quorum), 12)) {
    expect(new Set(faults.map(({ on }) => on.role))).toEqual(new Set(["node"]));
    expect(faults.at(-1)?.fault).toMatchObject({ kind: "unreliable-messages", late: expect.any(Number) as unknown });
  }
});
