import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, SECOND } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";
import { scatteredWriters } from "./scattered-writers.ts";

const NODES = 3;

/**
 * One follower is cut off while clients write, so that acknowledged writes are on only two nodes. Bits flip on the disk
 * of one of them, and it restarts. Then the leader is lost, and the two followers are left. The damaged node must not
 * vote as if it still had what it acknowledged.
 */
export const rottenLog = defineScenario({
  name: "rotten-log",
  summary: "one follower misses writes, bits flip on the other's disk and it restarts, and then the leader is lost",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const [absent, rotten] = random("nodes").shuffle([0, 1, 2]) as [number, number, number];
    const rots = moments.between(500, 1_000) * MILLISECOND;
    const starts = rots + moments.between(1, 50) * MILLISECOND;
    const lost = starts + moments.between(0, 300) * MILLISECOND;
    return {
      cluster: { replicas: NODES - 1, engine: {} },
      ...machines("nvme"),
      clients: scatteredWriters(random("writers"), { clients: 6, steps: 30, pause: [0, 60 * MILLISECOND] }),
      faults: [
        {
          at: moments.between(200, 400) * MILLISECOND,
          lasts: lost,
          on: { role: "node", choice: absent },
          fault: { kind: "partition", shape: "isolate" },
        },
        {
          at: rots,
          lasts: 0,
          on: { role: "node", choice: rotten },
          fault: { kind: "bit-rot", bits: 8 },
        },
        {
          at: starts,
          lasts: moments.between(1, 50) * MILLISECOND,
          on: { role: "node", choice: rotten },
          fault: { kind: moments.pick(["kill", "power-loss"] as const) },
        },
        {
          at: lost,
          lasts: FOR_GOOD,
          on: { role: "leader", choice: 0 },
          fault: { kind: "kill" },
        },
      ],
      healing: { after: lost + 4 * SECOND, core: moments.choice() },
    };
  },
});
