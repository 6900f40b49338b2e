// @module-tag slow
import { expect, test } from "vitest";
import { tablesIn } from "../../../../explain/facts/events.ts";
import { openDatabase } from "../../../../engine/open.ts";
import type { Story } from "../../../../explain/story/story.ts";
import { NOTHING } from "../../../../runs/describe-stored.ts";
import { tableBugs } from "../../../../scenarios/bugs/table-bugs.ts";
import { fitStory } from "../../../../terminal/fit-story.ts";
import { completeTopology } from "../../../../topologies/definition/design.ts";
import { OperationExecutor } from "../../../../topologies/operations/operation-executor.ts";
import { findSeed } from "../../../support/find-seed.ts";
import { firstTold, listFacts, planOf, plansOf, tell, traceRun, type Run } from "../told.ts";
import { findFact } from "../find-fact.ts";

/** Returns the tables that are compacted in the steps of a story, when a terminal has room for as few as possible. */
function listCompacted({ story, trace }: Run & { story: Story }): number[] {
  return fitStory(story, ({ steps }) => steps.length <= 2, true)
    .steps.map(({ record }) => trace.records[record].data)
    .flatMap((data) => (data.kind === "compaction-started" ? tablesIn(data["inputs"]).map(Number) : []));
}

test.each([
  ["table-vanished", "hazard-compaction", "shared-disk:as-written"],
  ["table-vanished", "printed-timeline", "shared-disk:as-written"],
  ["table-stale", "open-table", "shared-disk:as-written"],
])("the shortest story of %s in %s has the compaction of the file", async (kind, scenario, topology) => {
  const run = await firstTold(plansOf(scenario, topology), { kind });
  const { file } = findFact(listFacts(run.story), "file-gone");
  expect(listCompacted(run)).toContain(Number.parseInt(file, 10));
});

test("the shortest story of a value that came back has the compaction that dropped its deletion", async () => {
  const { parts } = tableBugs.find(({ id }) => id === "ST-22").plant;
  const options = { writeBufferBytes: 300, level0CompactionTrigger: 1, level1Bytes: 250 };
  const topology = completeTopology({
    operations: ["read", "write", "delete"],
    place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }] }),
    async serve(host) {
      const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options, parts });
      const executor = new OperationExecutor(host, database, "/db");
      return (operation) => executor.execute(operation);
    },
  });
  const runSeed = (seed: number) =>
    traceRun({ ...planOf("register", "single", seed), topology: topology.id, faults: [] }, undefined, topology);
  const run = await tell(await findSeed(runSeed, ({ hasTopic }) => hasTopic));
  const { file, change, shown } = findFact(listFacts(run.story), "why-compacted");
  expect([change, shown]).toMatchObject([
    { key: run.story.keys[0], value: NOTHING },
    expect.not.stringMatching(NOTHING),
  ]);
  expect(listCompacted(run)).toContain(Number.parseInt(file, 10));
});
