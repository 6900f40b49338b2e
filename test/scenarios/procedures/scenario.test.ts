import { afterEach, expect, test, vi } from "vitest";
import { listParts } from "../../../explain/story/fact.ts";
import { NEW_HUNT } from "../../../hunt/hunt-state.ts";
import { OPENING_RUNS } from "../../../hunt/model-runs.ts";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { huntSchedule } from "../../../hunt/schedule.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { scenarios, topologyNamed } from "../../../scenarios/catalogue.ts";
import { fitToProfile } from "../../../scenarios/fitted.ts";
import { listProcedureItems, nameItem } from "../../../scenarios/procedures/items.ts";
import { nameProcedure, nameStep } from "../../../scenarios/procedures/procedure.ts";
import { continueProfile, profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { RaftCore } from "../../../topologies/raft/core/raft-core.ts";
import { recordedPlan } from "../../explain/support/recorded.ts";

const SLOW = { tags: ["slow"] };
const design = topologyNamed("raft");
let profiled: ReturnType<typeof profileDesign> | undefined;
const profileRaft = () => (profiled ??= profileDesign(design, thisThread, "procedures"));

afterEach(() => void vi.restoreAllMocks());

/** Returns the plan of the first item whose name has all these parts. */
async function planItem(...parts: string[]) {
  const profile = await profileRaft();
  const place = listProcedureItems(design, profile).findIndex((item) =>
    parts.every((part) => nameItem(item).split("/").includes(part)),
  );
  expect(place).not.toBe(-1);
  return parsePlan(drawPlan(fitToProfile(scenarios.get("broken-procedures"), design, profile), design.id, place + 1));
}

async function listItemsOfHunt(options: Parameters<typeof huntSchedule>[2], seed: number) {
  const schedule = huntSchedule(design, await profileRaft(), options);
  return Array.from({ length: 200 }, (_, index) => schedule.runAt(index, seed).id);
}

test("the profile learns the messages of a snapshot and of a transfer, and no heartbeat", SLOW, async () => {
  const healthy = (await profileRaft()).procedures?.healthy ?? [];
  const stepsOf = (name: string) =>
    healthy
      .filter((each) => nameProcedure(each) === name)
      .flatMap(({ steps }) => steps.map(({ step }) => nameStep(step)));
  expect(stepsOf("catch-up")).toEqual(expect.arrayContaining(["InstallSnapshot", "snapshot chunk", "log-reset"]));
  expect(stepsOf("transfer-leader")).toContain("TimeoutNow");
  expect(stepsOf("catch-up")).not.toContain("heartbeat");
});

test(
  "an absent subject gives a transfer further steps, whose items follow the others",
  { tags: ["long"] },
  async () => {
    const healthy = await profileRaft();
    const whole = await continueProfile(design, healthy, thisThread);
    const [before, after] = [healthy, whole].map((profile) => listProcedureItems(design, profile).map(nameItem));
    expect(after.slice(0, before.length)).toEqual(before);
    expect(after.slice(before.length)).toContainEqual(
      expect.stringMatching(/^transfer-leader.*subject-away.InstallSnapshot/),
    );
    expect(new Set(after).size).toBe(after.length);
  },
);

test("the receiver of a message crashes before that message arrives", SLOW, async () => {
  const plan = await planItem("catch-up", "healthy", "InstallSnapshot", "receiver-restarts", "none");
  const sent: { at: number; to: string }[] = [];
  const { faults, faultsFrom, verdict } = await runQuickly(design, plan, {
    onStepTaken: (step, _host, at, to) =>
      "message" in step && step.message === "InstallSnapshot" && sent.push({ at, to }),
  });
  const { at = 0, to } = sent[0] ?? {};
  expect([verdict, faults[0]?.injection]).toMatchObject(["holds", { hosts: [to], from: Number(faultsFrom) + at }]);
});

test("a leader that never hears of a failed snapshot is caught, and Why names the step", SLOW, async () => {
  const plan = await planItem("catch-up", "healthy", "InstallSnapshot", "receiver-restarts", "none");
  vi.spyOn(RaftCore.prototype, "snapshotFailed").mockReturnValue();
  const { story } = await recordedPlan(plan);
  expect(story?.finding).toBeDefined();
  const facts = [story?.why ?? [], story?.facts ?? []].flat().flatMap(listParts);
  expect(facts.find(({ kind }) => kind === "interrupted")).toMatchObject({ step: { name: "InstallSnapshot" } });
});

test("the parts of a hunt share no item whatever their seeds are, and a resumed hunt repeats none", SLOW, async () => {
  const whole = await listItemsOfHunt({}, 1);
  expect(whole.findIndex((id) => id !== undefined)).toBe(OPENING_RUNS);
  const [one = [], other = []] = await Promise.all(
    [1, 2].map((index) => listItemsOfHunt({ shard: { index, of: 2 } }, 1 + index)),
  );
  expect(one.filter((id) => id !== undefined && other.includes(id))).toEqual([]);
  const items = Object.fromEntries(
    whole.flatMap((id) => (id === undefined ? [] : [[id, { run: 1, result: "passed" }] as const])),
  );
  const resumed = await listItemsOfHunt({ earlier: { ...NEW_HUNT, runs: whole.length, items } }, 1);
  expect(resumed.filter(Boolean)).toHaveLength(whole.filter(Boolean).length);
  expect(resumed.filter((id) => id !== undefined && id in items)).toEqual([]);
});
