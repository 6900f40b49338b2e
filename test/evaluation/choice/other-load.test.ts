import { describe, expect, test } from "vitest";
import { chooseDesign, type Choice } from "../../../evaluation/choice/choose.ts";
import { judgementOf, type Candidate } from "../../../evaluation/choice/judgements.ts";
import { throughputFactors, type Load } from "../../../evaluation/choice/load-ratios.ts";
import { withLoad } from "../../../evaluation/choice/other-load.ts";
import { figureOf } from "../../../evaluation/figures/figures.ts";
import { designsIn } from "../../../evaluation/saved/measurements.ts";
import { MANY_READS, SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, type StandardSystem } from "../../../evaluation/standard-systems.ts";
import { named } from "../support/measured.ts";

const RACK = SHIPPED["one-rack"];

function choose(load: Partial<Load>, name: StandardSystem = "one-rack"): Choice {
  return chooseDesign(MAIN_DESIGNS, withLoad(SHIPPED[name], { ...SHIPPED[name].system.load, ...load }));
}

function candidateIn({ fitting, others }: Choice, design: string): Candidate {
  return [...fitting, ...others].find(({ topology }) => topology.id === design) as Candidate;
}

describe("an estimate for another load", { tags: ["slow"] }, () => {
  test("is not made for the measured load", () => {
    expect(withLoad(RACK, { ...RACK.system.load })).toBe(RACK);
  });

  test("has bounds that contain the throughput measured with 95 % reads", () => {
    const many = MANY_READS["many-reads"];
    const { low, high } = throughputFactors(many.system.load, RACK.system.load);
    expect(designsIn(many).size).toBeGreaterThan(2);
    for (const design of designsIn(many)) {
      for (const id of ["highest-rate", "replica-rate"] as const) {
        const ratio = figureOf(id, named(design), many).value / figureOf(id, named(design), RACK).value;
        expect(ratio, `${design} ${id}`).toBeGreaterThan(low);
        expect(ratio, `${design} ${id}`).toBeLessThan(high);
      }
    }
  });

  test("counts a latency as met only if the load has no more reads and no more writes than the runs", () => {
    const latencyAt = (load: Partial<Load>) => judgementOf(candidateIn(choose(load), "raft:read-index"), "writeP99");
    expect(latencyAt({ rate: 1_000 })).toMatchObject({ is: "met", estimated: "other-load" });
    expect(latencyAt({ rate: 8_000 })).toMatchObject({ is: "unsure", estimated: "other-load" });
    expect(latencyAt({ reads: 0.1 })).toMatchObject({ is: "unsure", estimated: "other-load" });
  });

  test("rules out a design whose throughput is too low, unless more reads may raise it", () => {
    const rateAt = (reads: number) => judgementOf(candidateIn(choose({ rate: 150_000, reads }), "single"), "rate");
    expect(rateAt(0.5).is).toBe("missed");
    expect(rateAt(0.4)).toMatchObject({ is: "missed", estimated: "at-most" });
    expect(rateAt(1)).toMatchObject({ is: "unsure", estimated: "at-least" });
  });

  test("scales the lost writes with the rate of writes", () => {
    const lossAt = (load: Partial<Load>) => judgementOf(candidateIn(choose(load), "wal-stream:async"), "lost");
    expect(lossAt({ rate: 8_000, reads: 0 })).toMatchObject({
      estimated: "scaled",
      figure: { value: 4 * lossAt({}).figure.value },
    });
  });

  test("needs no shards on twelve machines if the load is light, and knows the latency of every design", () => {
    const light = choose({ rate: 4_000 }, "twelve-machines");
    expect(choose({}, "twelve-machines").fitting[0]?.topology.id).toBe("sharded:read-index");
    expect([light.fitting[0]?.topology.id, light.unmeasured]).toEqual(["raft:read-index", []]);
    expect(judgementOf(candidateIn(light, "object-store:writer"), "writeP99").is).toBe("missed");
    expect(candidateIn(light, "sharded:read-index").measuredLoad?.rate).toBe(120_000);
  });
});
