import { expect, test } from "vitest";
import { sumCounts } from "../../report/sum-counts.ts";
import { Tally } from "../../runs/results/tally.ts";
import { NOTHING_TESTED } from "../../runs/results/tested.ts";

const entry = (topology: string, tested = {}) => ({
  topology,
  counts: { ...new Tally().counts, seeds: 1, tested: { ...NOTHING_TESTED, ...tested } },
});

test("that one design wrote at a single node is not said of a suite with other designs", () => {
  const own = entry("./mine.mjs", { writtenAt: ["node-1"] });
  expect(sumCounts([own, own]).tested.writtenAt).toEqual(["node-1"]);
  expect(sumCounts([own, entry("raft:read-index")]).tested.writtenAt).toBeUndefined();
});
