/** Each flaw that a hazard is named after must show in at least half of its seeds. Nobody tuned the plans on these seeds. */
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace } from "../../../sim/trace.ts";

const FIRST_SEED = 7001;
const SEEDS = 20;

async function expectInHalf(name: string, topology: string, shows: (report: RunReport) => boolean): Promise<void> {
  let showing = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS && showing < SEEDS / 2; seed++) {
    const plan = drawPlan(scenarios.get(name) as Scenario, topology, seed);
    if (shows(await runPlan(plan, { drain: new NodeDrain(), unmeasured: true }))) showing++;
  }
  expect(showing).toBe(SEEDS / 2);
}

test.each([
  ["hazard-compaction", "shared-disk:as-written", "failed-reads"],
  ["hazard-manifest", "shared-disk:as-written", "failed-reads"],
  ["hazard-lag", "wal-stream:semi", "stale-reads"],
  ["hazard-partition", "wal-stream:async", "lost-writes"],
  ["hazard-crash", "wal-stream:async", "lost-writes"],
  ["hazard-partition", "wal-stream:async:supervised", "lost-writes"],
  ["hazard-crash", "wal-stream:async:supervised", "lost-writes"],
  ["hazard-partition", "wal-stream:semi:as-written", "lost-writes"],
  ["hazard-crash", "wal-stream:semi:as-written", "lost-writes"],
  ["hazard-partition", "raft:as-written", "stale-reads"],
  ["hazard-partition", "sharded:as-written", "stale-reads"],
])("%s on %s shows %s in half of the seeds or more", { tags: ["long"] }, async (name, topology, expected) => {
  await expectInHalf(name, topology, ({ data }) => data.harms.some(({ harm }) => harm === expected));
});

test.each([
  ["hazard-partition", "shared-disk:careful"],
  ["hazard-crash", "shared-disk:careful"],
  ["hazard-partition", "wal-stream:semi:supervised"],
  ["hazard-crash", "wal-stream:semi:supervised"],
])(
  "in %s on %s, a promoted replica acknowledges writes in half of the seeds or more",
  { tags: ["long"] },
  async (name, topology) => {
    await expectInHalf(name, topology, ({ operations }) => {
      const acknowledged = operations.filter(({ readOnly, outcome }) => !readOnly && outcome === "ok");
      return new Set(acknowledged.map(({ node }) => node)).size > 1;
    });
  },
);

test.each(["hazard-partition", "hazard-crash"])("%s hits a primary that does not tolerate it too", async (name) => {
  const plan = drawPlan(scenarios.get(name) as Scenario, "shared-disk:as-written", FIRST_SEED);
  const { faults } = await runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
  expect(faults.filter(({ beyond, injection }) => beyond && injection?.primary === true)).not.toEqual([]);
});

test("the runs of lag replace no table, unlike those of the compaction race", { tags: ["long"] }, async () => {
  const replacesTables = async (name: string): Promise<boolean> => {
    const trace = new RetainedTrace();
    const plan = drawPlan(scenarios.get(name) as Scenario, "shared-disk:as-written", FIRST_SEED);
    await runPlan(plan, { drain: new NodeDrain(), trace, unmeasured: true });
    return trace.records.some(({ data }) => data.kind === "version-installed" && data["removed"] !== "");
  };
  expect([await replacesTables("hazard-lag"), await replacesTables("hazard-compaction")]).toEqual([false, true]);
});
