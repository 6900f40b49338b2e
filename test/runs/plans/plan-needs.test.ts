import { expect, test } from "vitest";
import type { Fault, PlannedFault } from "../../../runs/faults/fault.ts";
import { listNeeds, removeNeed } from "../../../runs/plans/plan-needs.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { ALL_NODES, machines } from "../../../scenarios/kit.ts";
import { inject } from "../../../scenarios/schedules/schedule.ts";

const [STRICT, EXT4] = [{}, { fileSystem: "ext4" }] as const;
const ALWAYS = { perMillion: 1_000_000 };
const KILL: Fault = { kind: "kill" };
const POWER_LOSS: Fault = { kind: "power-loss" };
const CUT: Fault = { kind: "short-transfer", ...ALWAYS };
const errorOf = (code: "EIO" | "ENOSPC"): Fault => ({ kind: "disk-error", code, when: "before", ...ALWAYS });
const planned = (fault: Fault): PlannedFault => inject(1, 1, ALL_NODES, fault);
const planWith = (...faults: PlannedFault[]): Plan => ({ ...machines("nvme"), faults }) as unknown as Plan;

test("a power loss meets strict POSIX only on such a disk, and only if it has hit", () => {
  const plan = planWith(planned(KILL), planned(POWER_LOSS));
  expect(listNeeds(plan, STRICT)).toEqual(["kill-or-network", "power-loss", "strict-posix"]);
  expect(listNeeds(plan, EXT4)).toEqual(["kill-or-network", "power-loss"]);
  expect(listNeeds(plan, STRICT, [1])).toEqual(["kill-or-network"]);
});

test("a lack of space differs from other errors of a disk", () => {
  const needs = (["ENOSPC", "EIO"] as const).map((code) => listNeeds(planWith(planned(errorOf(code))), EXT4));
  expect(needs).toEqual([["full-disk"], ["disk-error"]]);
});

test("a cut at any byte needs strict POSIX, and one between pages a full disk unless a kill causes it", () => {
  const alone = planWith(planned(CUT));
  const torn = planWith(planned(CUT), { ...planned(KILL), afterPrevious: true });
  expect(listNeeds(alone, EXT4)).toEqual(["strict-posix"]);
  expect(listNeeds(removeNeed(alone, EXT4, "strict-posix"), EXT4)).toEqual(["full-disk"]);
  expect(listNeeds(removeNeed(torn, EXT4, "strict-posix"), EXT4)).toEqual(["kill-or-network"]);
});

test("kills take the places of power losses and errors, and a plan without the need stays as it is", () => {
  const plan = planWith(planned(POWER_LOSS), planned(errorOf("EIO")));
  expect(removeNeed(plan, EXT4, "power-loss").faults).toEqual([planned(KILL), planned(errorOf("EIO"))]);
  expect(removeNeed(plan, EXT4, "disk-error").faults).toEqual([planned(POWER_LOSS), planned(KILL)]);
  expect(removeNeed(plan, EXT4, "full-disk")).toBe(plan);
});
