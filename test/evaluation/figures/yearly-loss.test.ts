import { expect, test } from "vitest";
import { readSystem } from "../../../evaluation/choice/read-system.ts";
import { estimateYearlyLoss } from "../../../evaluation/figures/yearly-loss.ts";
import { NamedStream } from "../../../sim/random.ts";
import { measured, named } from "../support/measured.ts";

const HOURS_A_YEAR = 8_766;

function estimate(design: string, file: object, changes = {}) {
  const { system, mistakes } = readSystem(file);
  expect(mistakes).toEqual([]);
  return estimateYearlyLoss(named(design), measured({ [design]: changes }, system));
}

// Patterson, Gibson and Katz, "A Case for Redundant Arrays of Inexpensive Disks" (SIGMOD 1988), section 6: a group of
// n disks that survives the loss of one has a mean time to failure of MTTF² / (n × (n − 1) × MTTR).
test("two lost disks of three are as rare as the published mean time to data loss says", () => {
  const { causes } = estimate("raft:read-index", { failuresAYear: { disk: 0.05 }, repair: { machine: "24h" } });
  const [mttf, mttr] = [HOURS_A_YEAR / 0.05, 24];
  expect(causes).toMatchObject([{ kind: "disks", count: 2 }]);
  expect(causes[0].rate / (HOURS_A_YEAR / (mttf ** 2 / (3 * 2 * mttr)))).toBeCloseTo(1, 3);
});

/** Returns the share of years in which `fatal` disks were missing at once. Disks fail at random, and return after `hours`. */
function simulateYears(years: number, disks: number, fatal: number, aYear: number, hours: number): number {
  const random = new NamedStream("years");
  const lifetime = () => (-Math.log((random.uint32() + 0.5) / 2 ** 32) * HOURS_A_YEAR) / aYear;
  const [failsAt, backAt] = [Array.from({ length: disks }, lifetime), Array.from({ length: disks }, () => 0)];
  const withLoss = new Set<number>();
  for (let now = Math.min(...failsAt); now < years * HOURS_A_YEAR; now = Math.min(...failsAt)) {
    const disk = failsAt.indexOf(now);
    backAt[disk] = now + hours;
    failsAt[disk] = backAt[disk] + lifetime();
    if (backAt.filter((at) => at > now).length >= fatal) withLoss.add(Math.floor(now / HOURS_A_YEAR));
  }
  return withLoss.size / years;
}

test.each([
  { copies: 3, fatal: 2, disk: 1, hours: 24 },
  { copies: 5, fatal: 3, disk: 3, hours: 48 },
])("$copies copies lose data in as many of 100,000 simulated years", { tags: ["slow"] }, (each) => {
  const { copies, fatal, disk, hours } = each;
  const file = { machines: { count: copies, copies }, failuresAYear: { disk }, repair: { machine: `${hours}h` } };
  const ratio = estimate("raft:read-index", file).chance / simulateYears(100_000, copies, fatal, disk, hours);
  // The formula ignores that a missing disk cannot fail again, so it errs on the safe side.
  expect(ratio).toBeGreaterThan(0.95);
  expect(ratio).toBeLessThan(1.2);
});

test("a failure that lost writes in the runs counts with its whole rate", () => {
  const lossy = estimate("wal-stream:async:supervised", { failuresAYear: { machine: 2 } }, { machine: { lost: 200 } });
  expect(lossy.causes[0]).toMatchObject({ kind: "single", failure: "machine", showing: 6, runs: 6, rate: 2 });
  const rate = lossy.causes.reduce((sum, each) => sum + each.rate, 0);
  expect(lossy.chance).toBeCloseTo(1 - Math.exp(-rate), 9);
});

test("lucky runs do not save a design that does not promise to survive a lost disk", () => {
  const { causes } = estimate("wal-stream:async", { failuresAYear: { disk: 0.05 } });
  expect(causes[0]).toMatchObject({ kind: "single", failure: "disk", showing: 0, rate: 0.05 });
});
