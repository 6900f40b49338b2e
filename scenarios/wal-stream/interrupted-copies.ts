import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { PlannedFault } from "../kit.ts";
import { PRIMARY } from "./diverged-primary.ts";

const ROUNDS = 2;
/** The time between two absences. */
const INTERVAL = 2 * SECOND;

/**
 * One replica, or several at once, are away for so long that they need a copy of all data. The copy is interrupted, or
 * the replicas lose power as soon as they have it.
 */
export const interruptedCopies = defineScenario({
  name: "interrupted-copies",
  summary: "replicas need a full copy again and again, are interrupted while they get it, or lose power right after it",
  expectations: hold("wal-stream:async", "wal-stream:semi", "wal-stream:full", "raft:read-index"),

  plan(random) {
    const moments = random("moments");
    const count = moments.pick([1, 2]);
    const faults = Array.from({ length: ROUNDS }, (_, round): PlannedFault[] => {
      const at = round * INTERVAL + moments.between(100, 300) * MILLISECOND;
      const lasts = moments.between(300, 900) * MILLISECOND;
      const returns = at + lasts;
      const shared = { duringWrite: false, on: { role: "replica", choice: moments.choice(), count } } as const;
      const absence: PlannedFault = { ...shared, at, lasts, fault: { kind: "partition", shape: "from-nodes" } };
      if (moments.chance(1, 2)) {
        return [
          absence,
          {
            ...shared,
            at,
            lasts: moments.between(1, 50) * MILLISECOND,
            moment: { kind: "copy-ends", nth: moments.between(1, 3) },
            fault: { kind: "power-loss" },
          },
        ];
      }
      const slow: PlannedFault = {
        ...shared,
        at,
        lasts: lasts + SECOND,
        fault: { kind: "slow-link", latency: 20 * MILLISECOND },
      };
      const resets = Array.from({ length: 6 }, (): PlannedFault => ({
        ...shared,
        at: returns + moments.between(50, 800) * MILLISECOND,
        lasts: 0,
        fault: { kind: "connection-reset" },
      }));
      return [absence, slow, ...resets];
    });
    return {
      cluster: {
        replicas: 2 * count,
        engine: { writeBufferBytes: moments.pick([512, 65_536]) },
        settings: {
          keptBytes: 512,
          mostKeptBytes: moments.pick([2_048, 4_194_304]),
          segmentBytes: 256,
          chunkBytes: moments.pick([256, 32_768]),
        },
      },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 4,
        steps: 28,
        keys: 12,
        bytes: [20, 1_000],
        pause: [0, 300 * MILLISECOND],
        weights: { read: 1, write: 3, delete: 1 },
        readFrom: "primary",
      }),
      faults: [
        // With a slow disk, the copies for several replicas are made at the same time.
        ...(moments.chance(1, 2)
          ? [{ ...PRIMARY, at: 0, lasts: FOR_GOOD, fault: { kind: "disk-slow", factor: 30 } } as const]
          : []),
        ...faults.flat(),
      ].sort((a, b) => a.at - b.at),
      healing: { after: ROUNDS * INTERVAL + 5 * SECOND, core: moments.choice(), rest: true },
    };
  },
});
