import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, SECOND, holdEverywhere } from "../kit.ts";
import type { FaultSubject, TimedFault } from "../kit.ts";
import { scatteredWriters } from "../raft/scattered-writers.ts";

const ALL_NODES: FaultSubject = { role: "node", choice: 0, count: 5 };

/**
 * All nodes lose power at once, and often one of them never returns, so what was acknowledged must be on the disks of
 * the others. A copy that is only in memory, or only on the lost disk, does not count.
 */
export const blackouts = defineScenario({
  name: "blackouts",
  summary: "all nodes lose power at once, again and again, and one may never return",
  expectations: [...hold("wal-stream:async"), ...holdEverywhere()],

  plan(random) {
    const limits = random("limits");
    const moments = random("moments");
    const keptBytes = limits.pick([512, 262_144]);
    const rounds = moments.between(1, 3);
    const lossy = moments.below(rounds + 1);
    const faults = Array.from({ length: rounds }, (_, round): TimedFault[] => {
      const at = round * SECOND + moments.between(50, 500) * MILLISECOND;
      const blackout: TimedFault = {
        at,
        lasts: moments.between(1, 50) * MILLISECOND,
        on: ALL_NODES,
        fault: { kind: "power-loss" },
      };
      const lost: TimedFault = {
        ...blackout,
        at: at - moments.below(2 * MILLISECOND),
        lasts: FOR_GOOD,
        on: moments.pick<FaultSubject>([
          { role: "primary", choice: 0 },
          { role: "node", choice: moments.choice() },
        ]),
      };
      return round === lossy ? [lost, blackout] : [blackout];
    }).flat();
    const full: TimedFault = {
      at: moments.below(rounds * SECOND),
      lasts: moments.between(50, 1_000) * MILLISECOND,
      on: { role: moments.pick(["primary", "node"]), choice: moments.choice() },
      fault: { kind: "disk-full" },
    };
    // Slow disks make it likely that a write is in progress when the power fails.
    const slow: TimedFault = {
      at: 0,
      lasts: FOR_GOOD,
      on: ALL_NODES,
      fault: { kind: "disk-slow", factor: moments.pick([3, 10]) },
    };
    return {
      cluster: {
        replicas: limits.pick([2, 2, 4]),
        engine: { writeBufferBytes: limits.pick([512, 65_536]) },
        settings: {
          keptBytes,
          segmentBytes: Math.min(4_096, keptBytes),
          // A lost primary is replaced while clients still work.
          leaseTerm: 3 * SECOND,
          leaseInterval: SECOND,
          leasePatience: SECOND,
        },
      },
      ...machines(limits.pick(["nvme", "ssd"])),
      clients: scatteredWriters(random("writers"), { clients: 5, steps: 16, pause: [0, 120 * MILLISECOND] }),
      faults: [...(moments.chance(1, 2) ? [slow] : []), ...(moments.chance(1, 3) ? [full] : []), ...faults].sort(
        (a, b) => a.at - b.at,
      ),
      onCall: { reaction: moments.pick([20, 500]) * MILLISECOND },
      healing: { after: 30 * SECOND, core: moments.choice(), rest: random("rest").chance(1, 4) },
    };
  },
});
