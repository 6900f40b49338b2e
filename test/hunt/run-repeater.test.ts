// @module-tag slow
import { expect, test } from "vitest";
import { listIdleFaults, runQuickly, summarizeRun } from "../../hunt/plan-runner.ts";
import { RunRepeater } from "../../hunt/run-repeater.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import volatile from "../cli/fixtures/volatile-design.mjs";

const design = checkedTopology("volatile", volatile);
const plan = drawPlan(scenarios.get("primary-crash"), "volatile", 1);

/** Repeats a run that another thread has made, and has marked by its fingerprint. */
async function repeat(interrupt: (user: AbortController) => void) {
  const report = { ...(await runQuickly(design, plan)), fingerprint: "first" };
  const user = new AbortController();
  const repeater = new RunRepeater(design, user.signal);
  const run = { ...summarizeRun(plan, report), whole: structuredClone({ plan, report }) };
  await repeater.watch(() => Promise.resolve(run))(plan);
  const repeating = repeater.repeat(plan);
  interrupt(user);
  return { first: report, second: await repeating };
}

test("without an interruption, a run is really repeated", async () => {
  expect((await repeat(() => undefined)).second.fingerprint).not.toBe("first");
});

test("an interruption ends the second run, and the first still tells which faults have hit", async () => {
  const { first, second } = await repeat((user) => user.abort());
  expect(second.fingerprint).toBe("first");
  expect(listIdleFaults(plan, first).length).toBeLessThan(plan.faults.length);
  expect(listIdleFaults(plan, second)).toEqual(listIdleFaults(plan, first));
});
