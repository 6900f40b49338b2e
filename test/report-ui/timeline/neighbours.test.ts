import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import { causesOf } from "../../../report-ui/timeline/neighbours.ts";
import { runSourceOf } from "../../../report-ui/timeline/run-source.ts";
import { TimelineModel } from "../../../report-ui/timeline/timeline-model.ts";
import { render } from "../../../messages/render.ts";
import { messageOf } from "../../../explain/timeline/record-message.ts";
import { findSeed } from "../../support/find-seed.ts";

/** Returns the listed causes of each event of a kind in a run, as sentences. */
async function causesIn(scenario: string, topology: string, seed: number, kind: string): Promise<string[][]> {
  const { recording } = await carryOut(
    { subject: { scenario, topology, seed }, wanted: "recording" },
    { drain: new NodeDrain(), now: () => 0, build: "0", onProgress: () => undefined },
  );
  const model = new TimelineModel(runSourceOf(recording));
  return model.records
    .filter(({ data }) => data.kind === kind)
    .map((record) => causesOf(model.records, record, model.flagsOf(record.index, undefined)))
    .map((causes) => causes.map(({ host, data }) => `${host} ${render(messageOf(data))}`));
}

test.each([1, 2, 3])("the causes of an election are its votes, seed %i", { tags: ["slow"] }, async (seed) => {
  const elections = await causesIn("hazard-partition", "raft:read-index", seed, "became-leader");
  expect(elections.length).toBeGreaterThan(1);
  for (const causes of elections) {
    expect(causes).toContainEqual(expect.stringMatching(/receives vote granted/));
    expect(causes.join()).not.toMatch(/STATE|SYN/);
  }
});

test("the causes of a read that misses a file include the calls on that file", { tags: ["slow"] }, async () => {
  const failedReadsIn = (seed: number) => causesIn("compaction-race", "shared-disk:as-written", seed, "get-failed");
  const [causes] = await findSeed(failedReadsIn, (reads) => reads.length > 0);
  expect(causes).toContainEqual(expect.stringMatching(/opens \d+\.sst: ENOENT/));
});
