// @module-tag slow
import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { listChecklist } from "../../../scenarios/checklist/checklist.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { designOf, storeSource } from "../../programs/node/hosted/support.ts";

/** It syncs each write before its answer, which waits for a timer. But it does not sync what it finds in its log at a start. */
const SLOW_STORE = storeSource({ save: "fs.writeFileSync(log, line); fs.fsyncSync(log); setTimeout(answer, 700);" });

async function listPlansWithPowerLoss(design: Topology): Promise<Plan[]> {
  return listChecklist(design, await profileDesign(design, thisThread), 1)
    .map(({ scenario, seed }) => drawPlan(scenario, "store", seed))
    .filter(({ faults }) => faults.some(({ fault }) => fault.kind === "power-loss"));
}

test("write-back hides no missing sync from the items of a server that needs long timeouts", async () => {
  const design = checkedTopology("store", designOf(SLOW_STORE));
  const plans = await listPlansWithPowerLoss(design);
  expect(plans.filter(({ disks }) => disks.writesBack !== false)).toEqual([]);
  const plan = plans.find(({ scenario, faults }) => scenario === "check-write" && faults[0].fault.kind === "kill");
  expect((await runQuickly(design, plan)).verdict).toBe("violated");
  expect((await runQuickly(design, { ...plan, disks: { ...plan.disks, writesBack: true } })).verdict).toBe("holds");
});

test("a server that may lose a minute of writes keeps the write-back on which it relies", async () => {
  const promises = [{ property: "loss-bounded", bound: 60 * SECOND } as const];
  const plans = await listPlansWithPowerLoss(checkedTopology("store", designOf(storeSource(), { promises })));
  expect(new Set(plans.map(({ disks }) => disks.writesBack))).toEqual(new Set([undefined]));
});

test("a server that may lose ten seconds of writes and never syncs fails its first item after a write", async () => {
  const promises = [{ property: "loss-bounded", bound: 10 * SECOND } as const];
  const source = storeSource({ save: "fs.writeFileSync(log, line); answer();" });
  const design = checkedTopology("store", designOf(source, { promises }));
  const plan = (await listPlansWithPowerLoss(design)).find(({ scenario }) => scenario === "check-write");
  expect((await runQuickly(design, plan)).verdict).toBe("violated");
});
