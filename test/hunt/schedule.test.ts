// @module-tag slow
import { expect, test } from "vitest";
import smallStore from "../../bench/flaws/small-store.ts";
import chain from "../../cli/project/templates/designs/chain.ts";
import { kafka } from "../../examples/kafka/kafka.ts";
import quorum from "../../examples/quorum/quorum.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { planOf } from "../../report-ui/engine-room/carry-out.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { planProblems } from "../../runs/plans/plan-schema.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitToProfile } from "../../scenarios/fitted.ts";
import { huntSchedule, type HuntSchedule } from "../../hunt/schedule.ts";
import { completeTopology } from "../../topologies/definition/design.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { runOn } from "../runs/support/scripted.ts";

const TINY = ["broken-procedures", "overlapping-faults"];

async function scheduleOf(design: Topology) {
  const profile = await profileDesign(design, { drain: new NodeDrain() });
  return { profile, ...huntSchedule(design, profile) };
}

/** Tiny runs come between the others, and cost a fraction of those, so they do not count. */
function listFullRuns(runAt: HuntSchedule["runAt"], count: number) {
  const all = Array.from({ length: 10 * count }, (_, index) => runAt(index, 1));
  return all.filter(({ scenario }) => !TINY.includes(scenario.name)).slice(0, count);
}

test("a chain has no failover and no shared disk, and soon runs every scenario that fits it", async () => {
  const { profile, tried, untried, runAt } = await scheduleOf(completeTopology(chain));
  expect(profile).toMatchObject({ takeover: undefined, movesPrimary: false, opensEngine: true });
  expect(tried.map(({ name }) => name)).not.toContain("compaction-race");
  expect(untried).toContainEqual({ scenario: "bank", reason: "not-possible" });
  expect(untried).toContainEqual({ scenario: "stopped-clock", reason: "beyond-model" });
  const runs = listFullRuns(runAt, 200);
  expect(new Set(runs.map(({ scenario }) => scenario))).toEqual(
    new Set(tried.filter(({ name }) => !TINY.includes(name))),
  );
  expect(runs.flatMap(({ scenario, seed }) => planProblems(drawPlan(scenario, "chain", seed)))).toEqual([]);
});

test("repeated failovers lose a write if Kafka truncates to its high watermark, and none after the repair", async () => {
  const design = completeTopology(kafka("high-watermark"));
  const { profile, runAt } = await scheduleOf(design);
  expect(profile.rare).toContainEqual({ event: "epoch-began" });
  for (let seed = 1; seed <= 50; seed++) {
    const plan = drawPlan(runAt(0, seed).scenario, design.id, seed);
    if (!(await runOn(design, plan)).findings.some(({ kind }) => kind === "lost-write")) continue;
    return expect((await runOn(completeTopology(kafka("leader-epoch")), plan)).verdict).toBe("holds");
  }
  expect.fail("no write was lost");
});

test("an operator's failover sets the pace, and the page draws the same plan as the hunt", async () => {
  const topology = "wal-stream:semi";
  const { profile, runAt } = await scheduleOf(topologies.get(topology));
  expect(profile.movesPrimary).toBe(true);
  const inPage = await planOf({ scenario: "repeated-failovers", topology, seed: 7 }, new NodeDrain());
  expect(inPage).toEqual(drawPlan(runAt(0, 7).scenario, topology, 7));
});

test("one node is mostly tested for its storage, at the calls that the profile saw", async () => {
  const { profile, runAt } = await scheduleOf(completeTopology(smallStore));
  const names = Array.from({ length: 100 }, (_, index) => runAt(index, 1).scenario.name);
  expect(names.filter((name) => name === "storage-faults").length).toBeGreaterThan(50);
  expect(names).not.toContain("interrupted-reactions");
  expect(profile.storage.writesUntilCleanup).toBe(13);
  expect(profile.storage.working).toContainEqual({ call: "pwrite", file: ".log", count: profile.storage.writes });
  expect(profile.storage.recovering).toContainEqual({ call: "pread", path: "/MANIFEST", count: 1 });
});

test.each([
  ["object-store:backup", ["restored-backup"]],
  ["object-store:writer", ["absent-writer"]],
  ["single", []],
])("of the scenarios about an object store, %s gets %j", async (id, expected) => {
  const { tried } = await scheduleOf(topologies.get(id) as Topology);
  const names = tried.map(({ name }) => name);
  expect(names.filter((name) => ["restored-backup", "absent-writer"].includes(name))).toEqual(expected);
});

test("operations compete in about half of the runs besides the chains of a design without a leader, and in none with one", async () => {
  const shareOf = async (design: Topology) => {
    const { runAt } = await scheduleOf(design);
    const names = listFullRuns(runAt, 120).map(({ scenario }) => scenario.name);
    return names.filter((name) => name === "competing-operations").length;
  };
  expect(await shareOf(completeTopology(quorum))).toBeGreaterThan(40);
  expect(await shareOf(completeTopology(chain))).toBe(0);
});

test.each([
  ["sharded:read-index", "shard-chaos"],
  ["raft:read-index+RF-20", "membership"],
  ["upgrade:semi", "upgrade-chaos"],
  ["shared-disk:careful", "compaction-race"],
])("a hunt of %s runs %s, and plans each action that accepts no loss", async (id, expected) => {
  const design = topologyNamed(id);
  const { tried, runAt } = await scheduleOf(design);
  expect(tried.map(({ name }) => name)).toContain(expected);
  const plans = Array.from({ length: 60 }, (_, index) => runAt(index, 1)).map((run) =>
    drawPlan(run.scenario, id, run.seed),
  );
  const planned = plans.flatMap(({ faults }) =>
    faults.flatMap(({ fault }) => (fault.kind === "operator" ? fault.action : [])),
  );
  const safe = design.actions.filter(({ losesData }) => losesData !== true).map(({ name }) => name);
  expect(planned).toEqual(expect.arrayContaining(safe));
});

test("scenarios for clusters draw valid plans for a single node too", async () => {
  const design = completeTopology(smallStore);
  const { profile } = await scheduleOf(design);
  for (const name of ["competing-operations", "operator-actions", "dense-faults"]) {
    const scenario = fitToProfile(scenarios.get(name), design, profile);
    const plans = Array.from({ length: 60 }, (_, seed) => drawPlan(scenario, design.id, seed));
    expect(plans.flatMap((plan) => planProblems(plan))).toEqual([]);
  }
});
