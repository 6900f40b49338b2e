// @module-tag slow
import { expect, test } from "vitest";
import { findSeed } from "../../support/find-seed.ts";
import { openTimeline, record } from "./open-timeline.ts";

/** Returns the listed causes of each event of a kind in a run, as sentences. */
async function causesIn(scenario: string, topology: string, seed: number, kind: string): Promise<string[][]> {
  const view = openTimeline(await record(scenario, topology, seed));
  return view.run.records
    .filter(({ data }) => data.kind === kind)
    .map(({ index }) => view.model.causesOf(index).map((cause) => view.describe(cause).sentence));
}

test.each([1, 2, 3])("the causes of an election are its votes, seed %i", async (seed) => {
  const elections = await causesIn("hazard-partition", "raft:read-index", seed, "became-leader");
  expect(elections.length).toBeGreaterThan(1);
  for (const causes of elections) {
    expect(causes).toContainEqual(expect.stringMatching(/ vote granted/));
    expect(causes.join()).not.toMatch(/STATE|SYN/);
  }
});

test("the causes of a read that misses a file include the calls on that file", async () => {
  const failedReadsIn = (seed: number) => causesIn("compaction-race", "shared-disk:as-written", seed, "get-failed");
  const [causes] = await findSeed(failedReadsIn, (reads) => reads.length > 0);
  expect(causes).toContainEqual(expect.stringMatching(/\d+\.sst.*ENOENT/));
});
