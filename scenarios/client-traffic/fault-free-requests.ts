import { defineScenario, drawCluster, hold, MILLISECOND, SECOND, holdEverywhere } from "../kit.ts";
import type { ReadRole } from "../workloads/draw.ts";
import { dependentClients, registerGroups } from "../workloads/mixed.ts";
import { scanClients } from "../workloads/scan.ts";

/**
 * Nothing fails, so every request must succeed. Runs with faults allow refusals, so they cannot catch a node that
 * always refuses.
 */
export const faultFreeRequests = defineScenario({
  name: "calm-requests",
  summary: "nothing fails; clients ask primaries and replicas for every kind of read, and each must be answered",
  expectations: [...hold("wal-stream:async"), ...holdEverywhere()],

  plan(random) {
    const limits = random("limits");
    // With long pauses, a replica has heard nothing for longer than its client allows, and must ask the primary first.
    const paced = { keys: 4, steps: 12, pause: [0, limits.pick([5, 100, 400]) * MILLISECOND] } as const;
    const common = { ...paced, bytes: [8, 100] } as const;
    const targets = (["primary", "replica"] as const).flatMap((role): ReadRole[] => [
      role,
      { role, fresh: "session" },
      { role, fresh: limits.pick([1, 50, 500]) * MILLISECOND },
    ]);
    const registers = registerGroups({ random, limits }, common);
    return {
      ...drawCluster(limits),
      clients: [
        ...targets.flatMap((readFrom, at) => registers(`register${at + 1}`, 1, 4, readFrom)),
        ...scanClients(random("scan"), { ...paced, clients: 1, limit: [1, 5], readFrom: limits.pick(targets) }),
        ...dependentClients({ random, limits }, common, 1),
      ],
      limit: 100 * SECOND,
    };
  },
});
