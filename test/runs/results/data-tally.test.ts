import { expect, test } from "vitest";
import { DataTally, type CountedData, type DataSummary } from "../../../runs/results/data-tally.ts";
import { UNJUDGED } from "../../../runs/judge/data-outcome.ts";

const safe: CountedData = { state: "safe", harms: [] };
const faultless: CountedData = { state: "untested", harms: [], reason: "no-fault" };
const stale: CountedData = { state: "allowed", harms: [{ harm: "stale-reads", allowed: true }] };
const lossy: CountedData = { state: "allowed", harms: [{ harm: "lost-writes", allowed: true }, ...stale.harms] };
const stuck: CountedData = { state: "broken", harms: [] };
const failing: CountedData = { state: "broken", harms: [{ harm: "failed-reads", allowed: false }, ...stale.harms] };

function summaryOf(runs: readonly CountedData[], firstSeed = 1): DataSummary {
  const tally = new DataTally();
  runs.forEach((run, at) => tally.add(firstSeed + at, `print-${firstSeed + at}`, run));
  return tally.summary as DataSummary;
}

test("the worst harm leads, however rare, with its own runs and seed", () => {
  const summary = summaryOf([safe, stale, stale, lossy]);
  expect(summary).toMatchObject({
    state: "allowed",
    harm: "lost-writes",
    runs: 1,
    smallestSeed: 4,
    fingerprint: "print-4",
  });
  expect(summary.harms[1]).toMatchObject({ harm: "stale-reads", runs: 3, smallestSeed: 2 });
});

test("a broken promise leads before a worse harm that is allowed, and is not blamed on it", () => {
  expect(summaryOf([lossy, failing])).toMatchObject({ state: "broken", harm: "failed-reads", smallestSeed: 2 });
  expect(summaryOf([lossy, stuck])).toMatchObject({ state: "broken", smallestSeed: 2 });
  expect(summaryOf([lossy, stuck]).harm).toBeUndefined();
});

test("only tested runs stand behind safe, and a single undecided run withholds it", () => {
  expect(summaryOf([faultless, safe, safe])).toMatchObject({ state: "safe", runs: 2, smallestSeed: 2 });
  expect(summaryOf([faultless])).toMatchObject({ state: "untested", reason: "no-fault" });
  expect(summaryOf([safe, UNJUDGED, safe])).toMatchObject({ state: "untested", reason: "undecided" });
});

test("parts add up to the whole, wherever it is cut", () => {
  const runs = [safe, faultless, stale, failing, UNJUDGED, lossy, stuck, safe];
  for (let cut = 1; cut < runs.length; cut++) {
    const tally = new DataTally();
    tally.merge(summaryOf(runs.slice(cut), cut + 1));
    tally.merge(summaryOf(runs.slice(0, cut)));
    expect(tally.summary).toEqual(summaryOf(runs));
  }
});
