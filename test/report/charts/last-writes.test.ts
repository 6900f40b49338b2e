import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { recordLastWrites, type LastWrites } from "../../../report/charts/last-writes.ts";
import { EntryRecord } from "../../../report/entry-record.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { primaryCrash, primaryDiskLost } from "../../../scenarios/hazards/primary-reads.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { holding, single } from "../support/suite-reports.ts";

async function record(scenario: Scenario, design: string): Promise<LastWrites> {
  const run = await runPlan(drawPlan(scenario, design, 1), { drain: new NodeDrain() });
  return recordLastWrites(scenario.name, 1, run) as LastWrites;
}

test("asynchronous WAL streaming keeps no write that it took without replicas", { tags: ["slow"] }, async () => {
  const { sent, lost, faults, resumed } = await record(primaryCrash, "wal-stream:async");
  expect(lost).toBeGreaterThan(0);
  expect(sent.lost.length).toBe(lost);
  expect(Math.min(...sent.kept)).toBeGreaterThan(Math.min(...faults));
  expect(resumed).toBe("by-operator");
});

test("Raft leaves those writes waiting, and resumes by itself", { tags: ["slow"] }, async () => {
  const raft = await record(primaryCrash, "raft:read-index");
  expect(raft).toMatchObject({ lost: 0, resumed: "automatically", sent: { lost: [] } });
  expect(raft.sent.waiting).not.toEqual([]);
});

test("a single node has no replica to lose, and keeps nothing without its disk", { tags: ["slow"] }, async () => {
  expect(await record(primaryDiskLost, "single")).toMatchObject({
    faults: [],
    lost: "all",
    resumed: "no",
    sent: { kept: [] },
  });
});

test("an entry keeps its first run with a loss, also if another shard ran it", () => {
  const sent = { kept: [], lost: [], waiting: [], refused: [], unchecked: [] };
  const shardOf = (...seeds: number[]): EntryRecord => {
    const entry = new EntryRecord(single);
    for (const seed of seeds)
      entry.add({ ...holding(seed), lastWrites: { seed, faults: [], sent, lost: Number(seed > 2), resumed: "no" } });
    return entry;
  };
  const first = shardOf(2, 1);
  expect(first.finish(false).lastWrites?.seed).toBe(1);
  first.merge(shardOf(4, 3, 5).finish(false));
  expect(first.finish(true).lastWrites?.seed).toBe(3);
});
