import { expect, test } from "vitest";
import { examineNeed, proveRarerNeed, reviseNeed } from "../../hunt/examine-need.ts";
import { addNeeds, type SearchedRun } from "../../hunt/plan-runner.ts";
import type { Fault } from "../../runs/faults/fault.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { ALL_NODES, machines } from "../../scenarios/kit.ts";
import { inject } from "../../scenarios/schedules/schedule.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

const LOSS = { kind: "lost-write" } as const;
const design = {} as Topology;
const FAULTS: Fault[] = [{ kind: "power-loss" }, { kind: "disk-full" }];
const planWith = (faults: Fault[]) =>
  ({
    ...machines("nvme"),
    clients: [],
    faults: faults.map((fault) => inject(1e6, 1e6, ALL_NODES, fault)),
  }) as unknown as Plan;
const plan = planWith(FAULTS);
const has = ({ faults }: Plan, kind: Fault["kind"]): boolean => faults.some(({ fault }) => fault.kind === kind);

/** Returns the first run of the plan and an examiner, for a design that loses a write in the plans that `fails` accepts. */
async function prepare(fails: (plan: Plan) => boolean, first = plan) {
  const run = addNeeds((tried) => {
    const result = fails(tried) ? { verdict: "violated", findings: [LOSS] } : { verdict: "holds", findings: [] };
    return Promise.resolve(result as unknown as SearchedRun);
  }, design);
  return { first: { plan: first, run: await run(first), identity: LOSS }, examiner: { design, run } };
}

test.each<[string, (plan: Plan) => boolean]>([
  ["no-fault", () => true],
  ["kill-or-network", ({ faults }) => faults.length > 0],
  ["full-disk", (tried) => has(tried, "disk-full")],
  ["power-loss", (tried) => has(tried, "power-loss")],
  ["strict-posix", ({ disks }) => disks.fileSystem !== "ext4"],
])("experiments show that a finding needs %s", async (needs, fails) => {
  const { first, examiner } = await prepare(fails);
  expect((await examineNeed(first, examiner)).need).toEqual({ needs });
});

test("a finding that any change of its run loses may need less, and is not told from a known one", async () => {
  const { first, examiner } = await prepare((tried) => tried === plan);
  expect((await examineNeed(first, examiner)).need).toEqual({ needs: "strict-posix", mayNeedLess: true });
  expect(await proveRarerNeed(first, "kill-or-network", examiner)).toBeUndefined();
});

test("a finding differs from a known one only if it needs more", async () => {
  const { first, examiner } = await prepare((tried) => has(tried, "power-loss"));
  expect((await proveRarerNeed(first, "kill-or-network", examiner)).need).toEqual({ needs: "power-loss" });
  expect(await proveRarerNeed(first, "power-loss", examiner)).toBeUndefined();
});

test("a race that a pause has merely lined up is not told from the same race without a fault", async () => {
  const paused = planWith([{ kind: "pause" }]);
  const linedUp = await prepare(({ faults }) => faults[0]?.lasts === paused.faults[0].lasts, paused);
  expect(await proveRarerNeed(linedUp.first, "no-fault", linedUp.examiner)).toBeUndefined();
  const caused = await prepare((tried) => has(tried, "pause"), paused);
  expect((await proveRarerNeed(caused.first, "no-fault", caused.examiner)).need).toEqual({ needs: "kill-or-network" });
});

test("strict POSIX is only an upper bound of the need, if the story has met the finding on ext4", () => {
  const [strict, rerun] = [{ needs: "strict-posix" } as const, { runs: 3, posixOnlyLoss: false }];
  expect(reviseNeed(strict, { ...rerun, recurs: true })).toEqual({ ...strict, mayNeedLess: true });
  expect(reviseNeed(strict, { ...rerun, recurs: false })).toEqual(strict);
});
