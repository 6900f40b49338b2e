// @module-tag slow
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { RunRecorder } from "../../../explain/facts/run-recorder.ts";
import { storyOfRun } from "../../../explain/story/story-of-run.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { layOutCase, type CaseLanes } from "../../../report/hunt/case-lanes.ts";
import { parseCase } from "../../../runs/plans/case.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { UNSYNCED_NODE } from "../../explain/transcripts/models.ts";

/** One client writes, the node loses power, and another client finds the value gone. */
const { plan: LOST_WRITE } = parseCase(
  JSON.parse(readFileSync("test/explain/transcripts/models/lost-then-overwritten.json", "utf8")),
);

async function record(plan: Plan) {
  const topology = completeTopology(UNSYNCED_NODE);
  const [drain, trace] = [new NodeDrain(), new RunRecorder(topology, plan)];
  const report = await runPlanOn(topology, plan, { drain, trace, onStep: trace.onStep });
  const story = await storyOfRun({ topology, plan, report, trace }, report.findings[0], { drain });
  return { ...trace.recordingOf(report), story };
}

test("each step has a row on the lane of its machine, and the fault and the wrong answer stand out", async () => {
  const recording = await record(LOST_WRITE);
  const { rows, arrows, bars, lanes, names } = layOutCase(recording, LOST_WRITE) as CaseLanes;
  expect([lanes, names]).toEqual([
    ["client-1", "client-2", "node"],
    ["Alice", "Bob", "node"],
  ]);
  expect(rows.map(({ steps, host }) => [steps, host])).toEqual(
    recording.story.steps.map(({ hosts }, place) => [[place + 1], hosts[0]]),
  );
  const fault = rows.findIndex(({ tone }) => tone === "fault");
  expect(bars.filter(({ kind }) => kind === "down")).toMatchObject([{ host: "node", start: fault }]);
  expect(arrows.map(({ from, to, start, tone }) => [from, to, start > fault, tone])).toEqual([
    ["client-1", "node", false, "plain"],
    ["node", "client-1", false, "plain"],
    ["client-2", "node", true, "plain"],
    ["node", "client-2", true, "harm"],
  ]);
});

test("clients that share a machine have a lane each", async () => {
  // The first read after the power loss only finds that the machine's connection is gone.
  const clients = LOST_WRITE.clients.map((client) => ({
    ...client,
    machine: "clients",
    steps: client.steps.flatMap((step) => (step.operation.op === "read" ? [step, step] : step)),
  }));
  const plan = { ...LOST_WRITE, clients };
  expect(layOutCase(await record(plan), plan).lanes).toEqual(["client-1", "client-2", "node"]);
});

test("a long run, and one without a finding, are left to the plot", async () => {
  const recording = await record(LOST_WRITE);
  const operations = Array.from({ length: 31 }, () => recording.operations[0]);
  expect(layOutCase({ ...recording, operations }, LOST_WRITE)).toBeUndefined();
  expect(layOutCase({ ...recording, story: { ...recording.story, finding: undefined } }, LOST_WRITE)).toBeUndefined();
});
