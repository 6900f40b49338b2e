import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { runQuickly } from "../../../hunt/plan-runner.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { topologies } from "../../../topologies/families.ts";
import { ItemPlan } from "../../../scenarios/checklist/item-plan.ts";
import { faultFreePlan } from "../../../scenarios/profile/profile-plan.ts";
import { NamedStream } from "../../../sim/random.ts";

/** The waits are those of real programs, but a model reaches the same states much sooner. */
const design = topologies.get("raft:read-index");
const storage = { writeTime: SECOND / 1000, restartTime: 2 * SECOND, downtime: SECOND / 1000 };

async function run(plan: (schedule: ItemPlan) => void, endsWaitsEarly = true) {
  const schedule = new ItemPlan(design, { nodes: 3, takeover: 2 * SECOND, storage }, new NamedStream("waits"));
  schedule.endsWaitsEarly = endsWaitsEarly;
  plan(schedule);
  const report = await runQuickly(design, parsePlan({ ...faultFreePlan(design), ...schedule.finish() }));
  expect(report.verdict).toBe("holds");
  const injections = report.faults.map(({ injection }) => injection && injection.from - report.faultsFrom);
  return { ...report, injections, planned: report.faults.map(({ planned }) => planned.at) };
}

function restartTwice(schedule: ItemPlan) {
  schedule.write();
  schedule.restart();
  schedule.write();
  schedule.restart();
}

test("a plan goes on once a change has succeeded, and injects the same faults as one that waits", async () => {
  const [early, patient] = [await run(restartTwice), await run(restartTwice, false)];
  expect(patient.injections).toEqual(patient.planned);
  expect(early.faults.map(({ fate }) => fate)).toEqual(["fired", "fired"]);
  expect(early.injections[1]).toBeLessThan(patient.injections[1] - SECOND);
  expect(early.healedAt).toBeLessThan(patient.healedAt - 2 * SECOND);
});

test("no change comes between a recovery and a crash that is to lose what the recovery has not synced", async () => {
  const { operations, injections, planned, faultsFrom } = await run((schedule) => {
    schedule.write();
    schedule.restart();
    schedule.losePower();
  });
  expect(injections).toEqual(planned);
  expect(
    operations.filter(({ readOnly, invoked }) => !readOnly && invoked < Number(faultsFrom) + Number(planned[1])),
  ).toHaveLength(1);
});

test("a wait does not end while a fault still waits for its step", async () => {
  const { injections, planned } = await run((schedule) => {
    schedule.crash({ kind: "kill" }, { trigger: { step: { call: "link", edge: "begins" }, nth: 1 } });
    schedule.awaitRecovery();
    schedule.write();
    schedule.restart();
  });
  expect(injections).toEqual([undefined, planned[1]]);
});

test("a wait does not end while no change succeeds", async () => {
  const { injections, planned } = await run((schedule) => {
    schedule.injectInto({ role: "node", choice: 0, count: 2 }, { kind: "kill" }, 5 * SECOND);
    schedule.awaitChange(5 * SECOND);
    schedule.now += SECOND;
    schedule.restart();
  });
  expect(injections).toEqual(planned);
});
