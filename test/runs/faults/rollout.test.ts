import { expect, test } from "vitest";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { Rollout } from "../../../runs/faults/rollout.ts";
import type { TargetCluster } from "../../../runs/faults/targets.ts";

test("a step waits until the fault model allows it, and so do the steps behind it", () => {
  const timers: (() => void)[] = [];
  const world = {
    simulation: { at: (_delay: number, action: () => void) => timers.push(action) },
    population: { nodes: ["n0"], states: () => new Map([["n0", { ready: true }]]) },
    machines: new Map([["n0", { paused: false }]]),
  } as unknown as TargetCluster;
  const steps = [{ at: 1 }, { at: 2 }] as PlannedFault[];
  const refused = new Set([steps[0]]);
  const begun: PlannedFault[] = [];
  const rollout = new Rollout(
    world,
    (step) => !refused.has(step),
    (step) => void begun.push(step),
  );
  for (const step of steps) rollout.add(step);
  timers.shift()();
  expect(begun).toEqual([]);
  refused.clear();
  timers.shift()();
  expect(begun).toEqual(steps);
});
