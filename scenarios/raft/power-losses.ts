import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, SECOND, type TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";
import { scatteredWriters } from "./scattered-writers.ts";

/** All nodes lose power at once, again and again. Every acknowledged write must be on disk. */
export const powerLosses = defineScenario({
  name: "power-losses",
  summary: "all nodes, or the only one, lose power at once, again and again, while clients write",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const moments = random("moments");
    const keptBytes = limits.pick([512, 262_144]);
    return {
      cluster: {
        replicas: limits.pick([0, 2, 4]),
        engine: {},
        settings: { keptBytes, segmentBytes: Math.min(4_096, keptBytes) },
      },
      ...machines(limits.pick(["nvme", "ssd"])),
      clients: scatteredWriters(random("writers"), { clients: 8, steps: 20, pause: [0, 100 * MILLISECOND] }),
      faults: [
        // Slow disks make it likely that a write is in progress when the power fails.
        ...(moments.chance(1, 2)
          ? [
              {
                at: 0,
                lasts: FOR_GOOD,
                on: { role: "node", choice: 0, count: 5 },
                fault: { kind: "disk-slow", factor: moments.pick([3, 10]) },
              } as const,
            ]
          : []),
        ...Array.from({ length: moments.between(1, 3) }, (_, index): TimedFault => ({
          at: index * SECOND + moments.between(50, 500) * MILLISECOND,
          lasts: moments.between(1, 50) * MILLISECOND,
          duringWrite: moments.chance(1, 2),
          on: { role: "node", choice: 0, count: 5 },
          fault: { kind: "power-loss" },
        })),
      ],
      healing: { after: 10 * SECOND, core: moments.choice() },
    };
  },
});
