import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { Moment } from "../../../runs/faults/moment.ts";
import { parsePlan, PlanShapeError } from "../../../runs/plans/plan-schema.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { clientDoing, planOf, write } from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";

const writer = clientDoing(
  "writer",
  Array.from({ length: 12 }, (_, index) => write("k", `${index}`)),
);

/** Runs a plan in which the primary is killed at a moment. The first fault only shows when times begin to count. */
async function killedAt(moment: Moment) {
  const faults: readonly PlannedFault[] = [
    planned({ kind: "clock-step", microseconds: 5 }, { at: 0 }),
    { ...planned({ kind: "kill" }, { at: 0, lasts: 20 }), moment },
  ];
  const plan = parsePlan(planOf([writer], { topology: "single", faults }));
  const trace = new RetainedTrace();
  const report = await runPlan(plan, { drain: new NodeDrain(), trace });
  const [begun, killed] = report.faults.map(({ injection }) => injection?.from ?? Infinity) as [number, number];
  const during = trace.records.filter(({ time }) => time >= begun && time <= killed);
  return { fate: report.faults[1]?.fate, killed, during };
}

test("a fault hits right after the n-th time that something happened on its host", async () => {
  const { fate, killed, during } = await killedAt({ kind: "sync-ends", nth: 3 });
  expect(fate).toBe("fired");
  const syncs = during.filter(({ data }) => data.kind === "file-synced" || data.kind === "directory-synced");
  expect(syncs).toHaveLength(3);
  expect(syncs.at(-1)?.time).toBe(killed);
});

test("a call that has only begun when the fault is injected gives its caller no answer", async () => {
  const { fate, during } = await killedAt({ kind: "sync-begins", nth: 2 });
  expect(fate).toBe("fired");
  expect(during.filter(({ data }) => data.kind === "file-synced")).toHaveLength(1);
});

test("a fault whose moment never comes does not hit", async () => {
  expect((await killedAt({ kind: "copy-ends", nth: 1 })).fate).toBe("not-due");
});

test("a plan with an unknown moment is refused", async () => {
  const moment = { kind: "full-moon", nth: 1 };
  const faults = [{ ...planned({ kind: "kill" }), moment }];
  expect(() => parsePlan({ ...planOf([writer]), faults })).toThrow(PlanShapeError);
});
