// @module-tag slow
/** A weakness shows in its column whatever the design's timers are, and a design without one keeps its ticks. */
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { summarizeRun } from "../../../hunt/plan-runner.ts";
import { recordLastWrites } from "../../../report/charts/last-writes.ts";
import { EntryRecord } from "../../../report/entry-record.ts";
import { cellsOf, type HazardCell } from "../../../report/hazard-table.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { fitWithoutProfile } from "../../../scenarios/fitted.ts";
import { HAZARDS } from "../../../scenarios/hazards/all.ts";
import { SEEDS_PER_CELL } from "../../../scenarios/suites/comparison-suite.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { streamingModel, type Weaknesses } from "./streaming-model.ts";

/** Simulates the cells of the columns with these letters. */
async function simulateCells(design: Topology, letters: string): Promise<HazardCell[]> {
  const topology = design.id;
  const entries = [];
  for (const { column } of HAZARDS.filter(({ letter }) => letters.includes(letter))) {
    const subject = { scenario: column.name, topology, case: null, firstSeed: 1, planned: SEEDS_PER_CELL };
    const record = new EntryRecord({ ...subject, expectation: { kind: "holds" } });
    for (let seed = 1; seed <= SEEDS_PER_CELL; seed++) {
      const plan = drawPlan(fitWithoutProfile(column, design), topology, seed);
      const run = await runPlanOn(design, plan, { drain: new NodeDrain() });
      record.add({ ...summarizeRun(plan, run), lastWrites: recordLastWrites(column.name, seed, run) });
    }
    entries.push(record.finish(true));
  }
  return cellsOf({ topology, number: 1 }, entries).filter(({ runs }) => runs > 0);
}

test.each<[Weaknesses, string, HazardCell["result"], HazardCell["note"]?]>([
  [{}, "ABFCDE", "safe"],
  [{ fallbackAfter: 10 * SECOND }, "CDE", "lost-writes", "second-failure"],
  [{ fallbackAfter: 30 * SECOND }, "D", "lost-writes", "second-failure"],
  [{ fallbackAfter: 70 * SECOND }, "D", "lost-writes", "second-failure"],
  [{ maxLag: 10 * SECOND, failoverAfter: 30 * SECOND }, "CD", "lost-writes"],
  [{ readLease: 5 * SECOND }, "C", "stale-reads"],
  [{ showsEarly: true }, "CDE", "wrong-answers"],
  [{ dropAfter: 500 * MILLISECOND }, "F", "stale-reads"],
  [{ dropAfter: 30 * SECOND }, "F", "offline", "also-stale"],
  [{ refusesReads: true }, "ABF", "no-reads"],
])("a model with %j has in the columns %s the result %s", async (weaknesses, letters, result, note) => {
  const cells = await simulateCells(completeTopology(streamingModel(weaknesses)), letters);
  expect(cells.map((cell) => [cell.result, cell.note])).toEqual(Array.from(letters, () => [result, note]));
});

test.each([
  ["wal-stream:semi+acknowledge=received", "D", "lost-writes"],
  ["wal-stream:semi+fallbackAfter=50s", "D", "lost-writes"],
  ["shared-disk:as-written+deferred-deletion+deletionDelay=20s", "A", "failed-reads"],
  ["shared-disk:as-written+deferred-deletion+deletionDelay=20s", "B", "failed-reads"],
])("%s has in the column %s the result %s", async (name, letter, result) => {
  expect(await simulateCells(topologyNamed(name) as Topology, letter)).toMatchObject([{ result }]);
});

test("the long faults of every column outlast a promised time of recovery", () => {
  const design = completeTopology({ ...streamingModel({}), promises: [{ property: "progress", within: 90 * SECOND }] });
  for (const { column } of HAZARDS) {
    const { faults } = drawPlan(fitWithoutProfile(column, design), design.id, 5);
    expect(faults.at(-1)?.lasts, column.name).toBeGreaterThan(90 * SECOND);
  }
});

test("the last fault hits a leader that has stepped down", async () => {
  const raft = topologyNamed("raft:read-index") as Topology;
  const { column } = HAZARDS.find(({ id }) => id === "disk-lost") as (typeof HAZARDS)[number];
  const { faults, operations } = await runPlanOn(raft, drawPlan(column, raft.id, 5), { drain: new NodeDrain() });
  const leader = operations.find(({ op, outcome }) => op === "write" && outcome === "ok")?.node;
  expect(faults.at(-1)?.injection).toMatchObject({ hosts: [leader], primary: true });
});
