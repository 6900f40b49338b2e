import { expect, test } from "vitest";
import { timingOf, withTiming } from "../../../runs/faults/timing.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { register } from "../../../scenarios/client-traffic/register.ts";

const KILL = { at: 0, lasts: 1, duringWrite: false, on: { role: "node", choice: 0 }, fault: { kind: "kill" } } as const;
const moment = { kind: "sync-ends", nth: 2 } as const;
const trigger = { step: { event: "became-leader" }, nth: 1 };

test("a stored plan opens although its faults have several timings, and each fault waits for one thing", () => {
  const faults = [
    KILL,
    { ...KILL, duringWrite: true },
    { ...KILL, duringWrite: true, moment },
    { ...KILL, duringWrite: true, moment, trigger },
    { ...KILL, duringWrite: true, moment, trigger, duringChange: "split" },
  ];
  expect(parsePlan({ ...drawPlan(register, "single", 1), faults }).faults.map(timingOf)).toEqual([
    { awaits: "nothing" },
    { awaits: "write" },
    { awaits: "step", moment },
    { awaits: "step", trigger },
    { awaits: "change", duringChange: "split" },
  ]);
});

test("a new timing replaces all fields of the former one", () => {
  const planned = { ...KILL, duringWrite: true, trigger, duringChange: "split" } as const;
  expect(withTiming(planned, { awaits: "step", moment })).toStrictEqual({ ...KILL, moment });
  expect(withTiming(planned, { awaits: "write" })).toStrictEqual({ ...KILL, duringWrite: true });
  expect(withTiming(planned, { awaits: "nothing" })).toStrictEqual(KILL);
});
