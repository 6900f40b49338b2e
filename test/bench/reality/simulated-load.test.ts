import { expect, test } from "vitest";
import { simulate } from "../../../bench/reality/simulated-load.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../host/time.ts";
import { single } from "../../../topologies/single/single.ts";

test(
  "simulated writes wait for the round trips, slow syncs and pauses that were measured",
  { tags: ["slow"] },
  async () => {
    const load = { rate: 200, duration: 300 * MILLISECOND, warmUp: 0, reads: 0, keys: 10, retry: SECOND };
    const at = (begin: number, length: number) => [begin * MILLISECOND, (begin + length) * MILLISECOND] as const;
    const faultFree = {
      nodes: [{ role: "primary", syncs: [at(0, 1), at(250, 1)], pauses: [] }],
      clientPauses: [],
      roundTrips: [2 * MILLISECOND],
      writeCost: 30 * MICROSECOND,
    } as const;
    const [node] = faultFree.nodes;
    expect(Math.max(...(await simulate(single, load, faultFree)))).toBeLessThan(8 * MILLISECOND);
    const injected = { ...node, syncs: [at(0, 1), at(80, 50), at(130, 1)], pauses: [at(220, 60)] };
    const latencies = await simulate(single, load, { ...faultFree, nodes: [injected] });
    const middle = latencies.length / 2;
    for (const half of [latencies.slice(0, middle), latencies.slice(middle)]) {
      expect(Math.max(...half)).toBeGreaterThan(30 * MILLISECOND);
    }
  },
);
