import { describe, expect, test } from "vitest";
import { chooseDesign, findUndecided, type Choice } from "../../../evaluation/choice/choose.ts";
import { judgementOf, type Candidate } from "../../../evaluation/choice/judgements.ts";
import type { Load } from "../../../evaluation/choice/load-ratios.ts";
import { withLoad } from "../../../evaluation/choice/other-load.ts";
import { estimateRateFactor } from "../../../evaluation/choice/share-of-reads.ts";
import { figureOf } from "../../../evaluation/figures/figures.ts";
import { BY_SHARE_OF_READS, SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, type StandardSystem } from "../../../evaluation/standard-systems.ts";
import type { System } from "../../../evaluation/system.ts";
import { MILLISECOND } from "../../../host/time.ts";

const RACK = SHIPPED["one-rack"];

function choose(load: Partial<Load>, name: StandardSystem = "one-rack", needs: Partial<System["needs"]> = {}): Choice {
  const { system, ...rest } = withLoad(SHIPPED[name], { ...SHIPPED[name].system.load, ...load });
  return chooseDesign(MAIN_DESIGNS, { ...rest, system: { ...system, needs: { ...system.needs, ...needs } } });
}

function candidateIn({ fitting, others }: Choice, design: string): Candidate {
  return [...fitting, ...others].find(({ topology }) => topology.id === design) as Candidate;
}

describe("an estimate for another load", { tags: ["slow"] }, () => {
  test("is not made for the measured load", () => {
    expect(withLoad(RACK, { ...RACK.system.load })).toBe(RACK);
  });

  test("gives every main design the throughput that was measured with the same share of reads", () => {
    const shares = BY_SHARE_OF_READS.filter(({ system }) => system.load.reads !== 0.95);
    expect(shares.map(({ system }) => system.load.reads)).toEqual([0, 0.25, 0.5, 0.75, 0.99]);
    for (const measurements of shares) {
      for (const design of MAIN_DESIGNS) {
        const { value } = estimateRateFactor(design.id, "rate", RACK, [0.5, measurements.system.load.reads]);
        const [usual, own] = [RACK, measurements].map((each) => figureOf("highest-rate", design, each).value);
        expect(value, design.id).toBeCloseTo(own / usual);
      }
    }
  });

  test("allows a user's design the range of all built-in designs", () => {
    const factorOf = (design: string) => estimateRateFactor(design, "rate", RACK, [0.5, 0.9]);
    for (const { id } of MAIN_DESIGNS) {
      expect(factorOf("./design.mjs").low).toBeLessThanOrEqual(factorOf(id).low);
      expect(factorOf("./design.mjs").high).toBeGreaterThanOrEqual(factorOf(id).high);
    }
  });

  test("needs no shards for many reads, and sends them to the replicas if the primary is too slow", () => {
    const [usual, heavy] = [choose({ rate: 20_000, reads: 0.9 }), choose({ rate: 38_000, reads: 0.9 })];
    expect([usual.fitting[0]?.topology.id, findUndecided(usual)]).toEqual(["raft:read-index", undefined]);
    expect(heavy.fitting[0]).toMatchObject({ topology: { id: "raft:read-index" }, readsFrom: "replica" });
  });

  test("keeps the simpler design while its error reaches the limit, and names the figure to measure", () => {
    const estimate = judgementOf(candidateIn(choose({ reads: 0 }), "raft:read-index"), "rate").figure.value;
    const lacking = (factor: number) => choose({ rate: Math.round((factor * estimate) / 1.5), reads: 0 });
    expect(findUndecided(lacking(1.05))).toMatchObject({
      about: { topology: { id: "raft:read-index" } },
      judgement: { need: "rate" },
      instead: { topology: { id: "sharded:read-index" } },
    });
    expect(lacking(1.3).fitting[0]?.topology.id).toBe("sharded:read-index");
  });

  test("doubts a latency only if the longer queues of a heavier load could take it beyond its limit", () => {
    const latencyAt = (rate: number, writeP99: number) =>
      judgementOf(choose({ rate }, "one-rack", { writeP99 }).fitting[0], "writeP99");
    expect(latencyAt(24_000, 10 * MILLISECOND)).toMatchObject({ is: "met", figure: { source: "other-load" } });
    expect(latencyAt(1_000, MILLISECOND)).toMatchObject({ is: "met", figure: { source: "other-load" } });
    expect(latencyAt(24_000, MILLISECOND)).toMatchObject({ is: "unsure", isUndecided: true });
  });

  test("scales the lost writes with the rate of writes", () => {
    const lossAt = (load: Partial<Load>) => judgementOf(candidateIn(choose(load), "wal-stream:async"), "lost");
    expect(lossAt({ rate: 8_000, reads: 0 })).toMatchObject({
      figure: { source: "scaled", value: 4 * lossAt({}).figure.value },
    });
  });

  test("never lowers the cost of a backup for more load", () => {
    const costAt = (rate: number): number => candidateIn(choose({ rate }), "object-store:backup").cost.value;
    const costs = [4_000, 8_000, 12_000, 16_000, 32_000].map(costAt);
    expect(costs).toEqual(costs.toSorted((a, b) => a - b));
  });

  test("includes the download of more data in the outage of a node that is restored from an object store", () => {
    const outageWith = (keys: number) =>
      judgementOf(candidateIn(choose({ keys }), "object-store:backup"), "writesBackWithin");
    const [small, large] = [outageWith(RACK.system.load.keys), outageWith(1e10)];
    expect(large).toMatchObject({ failure: "disk" });
    expect(large.figure.value - large.restore).toBeCloseTo(small.figure.value - small.restore, -10);
  });

  test("needs no shards on twelve machines if the load is light, and knows the latency of every design", () => {
    const light = choose({ rate: 4_000 }, "twelve-machines");
    expect(choose({}, "twelve-machines").fitting[0]?.topology.id).toBe("sharded:read-index");
    expect([light.fitting[0]?.topology.id, light.unmeasured]).toEqual(["raft:read-index", []]);
    expect(judgementOf(candidateIn(light, "object-store:writer"), "writeP99").is).toBe("missed");
    expect(candidateIn(light, "sharded:read-index").measuredLoad?.rate).toBe(120_000);
  });
});
