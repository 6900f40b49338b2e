import { aimAtMount } from "../../runs/faults/draw-faults.ts";
import { defineScenario, drawFaults, MILLISECOND, reader, type Duration, type PlannedFault } from "../kit.ts";
import { expectFinding } from "../shared-disk/expectations.ts";
import { ANY_ROLE, busyClients, busyCluster, eagerWriter, KEYS, slowPrimary } from "./busy-cluster.ts";
import { expectationsWith, WITHIN_SEEDS } from "./expectations.ts";

/** About how long the clients work. */
const SPAN: Duration = 300 * MILLISECOND;

/**
 * Nodes read from tables that a compaction is replacing. No mount caches anything, so a replica of a shared disk begins
 * each read with the newest manifest. Its link is slow, so the compaction ends before the read does.
 */
export const compactionHazard = defineScenario({
  name: "hazard-compaction",
  summary: "compactions replace tables while slow replicas read them",
  expectations: expectationsWith(["shared-disk:as-written", expectFinding("table-vanished", "SD-2", WITHIN_SEEDS)]),

  plan(random) {
    const draws = random("faults");
    const slowReplicas: PlannedFault = {
      at: 0,
      lasts: 2 * SPAN,
      duringWrite: false,
      on: { role: "replica", choice: 0, count: 2 },
      fault: { kind: "slow-link", latency: draws.between(4, 8) * MILLISECOND },
    };
    // Without a replica that applies writes late, whether reads are stale would be luck.
    const lagging: PlannedFault = {
      ...slowReplicas,
      on: { role: "replica", choice: draws.below(60), mount: "local" },
      fault: { kind: "disk-slow", factor: 3 },
    };
    // These are brief, so that they seldom cause a failover, whose harm would be blamed on this hazard.
    const others = drawFaults(draws, {
      classes: ["disk-slow", "pause", "slow-link"],
      roles: ANY_ROLE,
      span: SPAN,
      longest: SPAN / 3,
    });
    const eagerReader = reader("eager-reader", random("eager-reader"), {
      keys: KEYS,
      steps: 20,
      pause: [0, SPAN / 10],
      readFrom: "primary",
    });
    const clients = [
      ...busyClients(random, SPAN, 4, 4),
      eagerWriter(random, SPAN, 14),
      // A read over a slow link takes so long that a single client would make few of them while tables are replaced.
      ...["reader-2", "reader-3"].map((name) =>
        reader(name, random(name), { keys: KEYS, steps: 4, pause: [0, SPAN / 3] }),
      ),
      eagerReader,
    ];
    return {
      ...busyCluster(random, clients, [slowReplicas, lagging, slowPrimary(SPAN), ...aimAtMount(others, "local")]),
      // On faster disks, a read would hardly ever last until a compaction ends.
      disks: { local: "network", shared: "network" },
    };
  },
});
