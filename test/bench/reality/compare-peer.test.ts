import { expect, test } from "vitest";
import { COMPARED, ratiosOf } from "../../../bench/reality/compare-peer.ts";
import { simulateSample } from "../../../bench/reality/simulated-peers.ts";
import { MICROSECOND } from "../../../host/time.ts";
import { single } from "../../../topologies/single/single.ts";

test("each round divides by its own single node, and throughput counts the leader's CPU time instead of the clock", () => {
  const sample = (latency: number, leaderTime: number, duration: number) => ({
    latencies: [latency],
    writes: 100,
    leaderTime,
    duration,
  });
  const rounds = [
    [sample(10, 400, 1_000), sample(15, 500, 9_000)],
    [sample(20, 400, 1_000), sample(60, 800, 1_000)],
  ];
  expect(ratiosOf(rounds, 1, COMPARED.latency)).toEqual([1.5, 3]);
  expect(ratiosOf(rounds, 1, COMPARED.throughput)).toEqual([0.8, 0.5]);
});

test("a surcharge on requests adds that much CPU time to a simulated write", { tags: ["slow"] }, async () => {
  const costWith = async (surcharge: number): Promise<number> => {
    const model = { syncs: [400 * MICROSECOND], roundTrips: [100 * MICROSECOND], surcharge };
    const { leaderTime, writes } = await simulateSample({ name: "one node", design: single, nodes: 1 }, model);
    return leaderTime / writes / MICROSECOND;
  };
  expect((await costWith(100 * MICROSECOND)) - (await costWith(0))).toBeCloseTo(100, -1);
});
