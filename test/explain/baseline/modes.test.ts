import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { decisiveStep, type StoryStep } from "../../../explain/story/story.ts";
import { compareRuns } from "../../../explain/baseline/compare-runs.ts";
import { textOfLine, type Line } from "../../../explain/baseline/describe-acts.ts";
import { recordRun } from "../../../explain/baseline/baseline-run.ts";
import { say } from "../../../messages/render.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { readSavedPlan } from "../../support/saved-plan.ts";
import { saying } from "../../support/saying.ts";
import { firstRun, plansOf } from "../story/told.ts";
import { recordedPlan } from "../support/recorded.ts";

const caseOf = (name: string): Plan => keptCases().get(`scenarios/cases/${name}.json`).plan;
const textOf = (line: Line): string => textOfLine(line, "en");

async function compared(plan: Plan, topology: string) {
  const actsOf = async (each: Plan) => (await recordRun(topologyOf(each), each, { drain: new NodeDrain() })).acts;
  const { story, machines } = await recordedPlan(plan);
  const { time, hosts } = decisiveStep(story) as StoryStep;
  const steps = story.steps.map(({ record }) => record);
  const violation = { time, hosts: [...hosts, ...machines.nodes] };
  return compareRuns(await actsOf(plan), await actsOf({ ...plan, topology }), violation, steps);
}

describe("in two modes", { tags: ["long"] }, () => {
  test("an early acknowledgement is the first difference", async () => {
    const { plan } = await firstRun(plansOf("hazard-partition", "raft:as-written"), { from: 2 });
    const { first } = await compared(plan, "raft:read-index");
    const reply = { message: "message-name-ok", name: "write k01", to: "writer" };
    expect(first.sides[0].lines.map(textOf)).toContain(say("en", "trace-message-sent-reply", reply));
  });

  test.each(["other-promotion-1", "other-promotion-2"])(
    "an earlier difference does not hide another promotion (%s)",
    async (name) => {
      const { decision } = await compared(readSavedPlan(name), "wal-stream:semi");
      const choice = saying("decided-successor-chosen", { node: "node-3" });
      expect(decision.sides.map(({ lines }) => choice.test(textOf(lines[0])))).toEqual([false, true]);
    },
  );

  test("a baseline that reads before its compaction has ended is said to lack that step", async () => {
    const { unreached } = await compared(caseOf("vanishing-table"), "shared-disk:careful");
    expect(textOf(unreached)).toContain("removed=4,6");
    expect((await compared(caseOf("stale-shard-read"), "sharded:read-index")).unreached).toBeUndefined();
  });

  test("a replica that misses a write is compared with the one that fetches it", async () => {
    const { first } = await compared(caseOf("missed-entry"), "wal-stream:async");
    expect(first).toMatchObject({ host: "node-2", basis: "same-change" });
  });

  test("decisions that share only their name are not compared", async () => {
    expect((await compared(caseOf("late-replica"), "raft:read-index")).decision).toBeUndefined();
  });
});
