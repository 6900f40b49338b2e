import { expect, test } from "vitest";
import { avoidNeeds } from "../../hunt/avoid-needs.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { ALL_NODES, machines } from "../../scenarios/kit.ts";
import { inject } from "../../scenarios/schedules/schedule.ts";

const faults = [inject(1, 1, ALL_NODES, { kind: "power-loss" })];
const planOf = (seed: number): Plan => ({ ...machines("nvme"), scenario: "any", seed, faults }) as unknown as Plan;

test("an item keeps all that its question may need", () => {
  const questions = ["full-disk", "disk-error", "strict-posix"] as const;
  expect(questions.map((each) => avoidNeeds(planOf(1), {}, ["power-loss", "strict-posix"], each).avoided)).toEqual([
    ["strict-posix", "power-loss"],
    ["strict-posix"],
    undefined,
  ]);
});

test("all random runs avoid strict POSIX, but only some avoid power losses", () => {
  const plans = Array.from(
    { length: 20 },
    (_, seed) => avoidNeeds(planOf(seed), {}, ["power-loss", "strict-posix"]).plan,
  );
  expect(new Set(plans.map(({ disks }) => disks.fileSystem))).toEqual(new Set(["ext4"]));
  expect(new Set(plans.map((plan) => plan.faults[0].fault.kind))).toEqual(new Set(["kill", "power-loss"]));
});
