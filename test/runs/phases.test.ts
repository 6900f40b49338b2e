import { expect, test } from "vitest";
import { SECOND } from "../../host/time.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { FOR_GOOD } from "../../runs/faults/fault.ts";
import { completeScenario, type FaultDraft, type PlanDraft } from "../../scenarios/definition/complete-scenario.ts";
import { single } from "../../topologies/single/single.ts";
import { clientDoing, runOn, write } from "./support/scripted.ts";

/** The client is done after some milliseconds. */
const planWith = (faults: FaultDraft[], rest: PlanDraft = {}) =>
  drawPlan(
    completeScenario({ plan: { clients: [clientDoing("a", [write("k", "v")])], faults, ...rest } }),
    "single",
    1,
  );

async function runWith(faults: FaultDraft[], rest?: PlanDraft) {
  const { verdict, faults: reports, faultsFrom, healedAt } = await runOn(single, planWith(faults, rest));
  const healedInSecond = Math.floor((healedAt - faultsFrom) / SECOND);
  return { verdict, fired: reports.map(({ fate }) => fate === "fired"), healedInSecond };
}

const KILL: FaultDraft = { fault: "kill", at: 2 * SECOND, lasts: SECOND };

test("a fault that is due after the clients' last step hits, and lasts as long as planned", async () => {
  expect(await runWith([KILL])).toEqual({ verdict: "holds", fired: [true], healedInSecond: 3 });
});

test("a scenario's own healing waits for it too, but not beyond its latest time", async () => {
  expect((await runWith([KILL], { healing: { after: 60 * SECOND, core: 0 } })).fired).toEqual([true]);
  expect((await runWith([KILL], { healing: { after: SECOND, core: 0 } })).fired).toEqual([false]);
});

test("a fault that lasts until the healing only has to begin", async () => {
  expect(await runWith([{ ...KILL, lasts: FOR_GOOD }])).toEqual({ verdict: "holds", fired: [true], healedInSecond: 2 });
});

test("a run waits neither for a fault beyond its limit nor for one that needs a write", async () => {
  const others = [
    { ...KILL, at: 400 * SECOND },
    { ...KILL, at: 20 * SECOND, duringWrite: true },
  ];
  expect(await runWith([KILL, ...others])).toEqual({
    verdict: "holds",
    fired: [true, false, false],
    healedInSecond: 3,
  });
});

test("a saved plan that does not ask for the wait ends with its clients", async () => {
  const { faults } = await runOn(single, { ...planWith([KILL]), healing: { after: 60 * SECOND, core: 0 } });
  expect(faults[0].fate).not.toBe("fired");
});
