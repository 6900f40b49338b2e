import { expect, test } from "vitest";
import type { Story } from "../../../explain/story/story.ts";
import { topologyOf } from "../../../scenarios/run-plan.ts";
import { drawPlan } from "../../../runs/draw-plan.ts";
import { withLeanPlans } from "../../../scenarios/lean-plans.ts";
import { raftChaos } from "../../../scenarios/raft/raft-chaos.ts";
import { findSeed } from "../../support/find-seed.ts";
import { firstRun, planOf, plansOf, told, withOwnTimeout } from "./told.ts";
import { untruths } from "./untruths.ts";

/** Returns the first of some seeds whose story has this reason. `told` checks every story on the way against its run. */
function protectedBy(why: string, scenario: string, topology: string) {
  const tellSeed = (seed: number) => told(withOwnTimeout(planOf(scenario, topology, seed)), null);
  return findSeed(tellSeed, ({ story }) => story?.why.id === `story-${why}`);
}

test.each([
  ["kept-replayed", "hazard-crash", "single", "key-replayed"],
  ["kept-taken-over", "hazard-crash", "raft:read-index", "became-leader"],
  ["kept-outlasted", "hazard-partition", "single", "fault-ended"],
  ["kept-compacted", "hazard-manifest", "single", "version-installed"],
  ["kept-caught-up", "hazard-manifest", "raft:lease", "key-stored"],
  ["kept-table", "hazard-compaction", "raft:read-index", "tables-released"],
  ["held-back-read", "hazard-partition", "raft:read-index", "message-sent"],
  ["held-back-write", "hazard-partition", "raft:lease", "message-sent"],
])("%s is told for %s on %s, and its moment is %s", { tags: ["slow"] }, async (why, scenario, topology, kind) => {
  const { story, trace } = await protectedBy(why, scenario, topology);
  expect(story).toMatchObject({ safe: true, finding: undefined, harm: undefined, remedy: undefined });
  expect(trace.records[story.steps.find(({ protects }) => protects).record].data.kind).toBe(kind);
});

test(
  "a read that only arrives at a node whose disk was wiped is not said to protect the data",
  { tags: ["slow"] },
  async () => {
    const { story, trace } = await told(withOwnTimeout(drawPlan(withLeanPlans(raftChaos), "raft:read-index", 1)), null);
    expect(trace.records[story.steps.find(({ protects }) => protects).record].data.kind).not.toBe("message-delivered");
  },
);

test("a run with allowed harm is told by that harm, and never as safe", { tags: ["slow"] }, async () => {
  const { plan } = await firstRun(plansOf("hazard-crash", "wal-stream:async"), { kind: "lost-writes" });
  const { story, text } = await told(plan, null);
  expect(story).toMatchObject({ safe: false, finding: undefined, harm: { harm: "lost-writes", allowed: true } });
  expect(text).toMatch(/write (k\d+) = (\S+) ✔ by node-\d[^]*loses power[^]*, without \1 = \2[^]*read \1 → nothing/);
  expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
});

test("the check of stories notices a protection in a story that is not safe, and a harm that the run lacks", async () => {
  const { story, plan, report, trace } = await protectedBy("kept-replayed", "hazard-crash", "single");
  const check = (changes: Partial<Story>) =>
    untruths({ ...story, ...changes }, { topology: topologyOf(plan), plan, report, trace });
  expect(await check({ safe: false })).toEqual(["not one moment of protection"]);
  expect(await check({ harm: { harm: "lost-writes", allowed: true } })).toHaveLength(1);
});
