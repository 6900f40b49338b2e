// @module-tag slow
// docs/benchmarks.md names the sources of the published figures.
import { expect, test } from "vitest";
import { readSystem } from "../../evaluation/choice/read-system.ts";
import { lossKeyOf } from "../../evaluation/site-loss.ts";
import { MILLISECOND } from "../../host/time.ts";
import { named } from "./support/measured.ts";
import { runExperiment } from "./support/run-experiment.ts";

const RAFT = named("raft:read-index");

const { system: REGIONS } = readSystem({
  sites: {
    taiwan: { machines: 1, clients: 1, to: { finland: "282.8ms", carolina: "184.9ms" } },
    finland: { machines: 1, clients: 1, to: { carolina: "124.6ms" } },
    carolina: { machines: 1, clients: 1 },
  },
  leader: ["taiwan", "carolina"],
  roundTrip: { "within-zone": "0.3ms" },
  load: { rate: 1_300, reads: 0, bytes: 100 },
});

function expectWithinFivePercent(measured: number | null | undefined, publishedMs: number): void {
  expect(Number(measured) / MILLISECOND).toBeGreaterThan(0.95 * publishedMs);
  expect(Number(measured) / MILLISECOND).toBeLessThan(1.05 * publishedMs);
}

test(
  "a write from each of three regions takes as long as published, and its p99 a few milliseconds more",
  { tags: ["long"] },
  async () => {
    const values = await runExperiment("load", RAFT, REGIONS);
    for (const [site, published] of [186, 471, 370].entries()) {
      expectWithinFivePercent(values[`writeP50/${site}`], published);
      // The slowest ping is typically 4.2 ms above the mean, and 9.9 ms for one pair of regions in ten.
      const tail = (Number(values[`writeP99/${site}`]) - Number(values[`writeP50/${site}`])) / MILLISECOND;
      expect(tail).toBeGreaterThan(1);
      expect(tail).toBeLessThan(9.9);
    }
  },
);

test("after the loss of the leader's region, a write takes as long as published", async () => {
  const values = await runExperiment("siteLoss", RAFT, REGIONS);
  const loss = lossKeyOf({ sites: ["taiwan"], way: "power" }, REGIONS);
  for (const [site, published] of [309, 249, 125].entries())
    expectWithinFivePercent(values[`${loss}writeAfter/${site}`], published);
});

test.each([
  { what: "writes at the leader", id: "rate", reads: 0, published: 44_341 },
  { what: "linearizable reads at all members", id: "replicaRate", reads: 1, published: 141_578 },
] as const)(
  "by default, Raft carries as many $what as etcd, within a factor of two",
  { tags: ["long"] },
  async ({ id, reads, published }) => {
    const { rate } = await runExperiment(id, RAFT, readSystem({ load: { reads } }).system);
    expect(rate).toBeGreaterThan(published / 2);
    expect(rate).toBeLessThan(published * 2);
  },
);
