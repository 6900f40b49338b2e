/** The reads from slow replicas that the hazards "compaction" and "lag" share, so that their harms can be compared. */
import { MILLISECOND, reader } from "../kit.ts";
import type { DrawnPlan, Duration, PlannedFault, RandomStream } from "../kit.ts";
import { busyClients, busyCluster, eagerWriter, KEYS, type Streams } from "./busy-cluster.ts";

/** About how long the clients work. */
export const SPAN: Duration = 300 * MILLISECOND;

/** Slows the links of both replicas, and the disk of one. */
export function delayReplicas(draws: RandomStream): PlannedFault[] {
  const slowLinks: PlannedFault = {
    at: 0,
    lasts: 2 * SPAN,
    duringWrite: false,
    on: { role: "replica", choice: 0, count: 2 },
    fault: { kind: "slow-link", latency: draws.between(4, 8) * MILLISECOND },
  };
  // Without a replica that applies writes late, whether reads are stale would be luck.
  const slowDisk: PlannedFault = {
    ...slowLinks,
    on: { role: "replica", choice: draws.choice(), mount: "local" },
    fault: { kind: "disk-slow", factor: 3 },
  };
  return [slowLinks, slowDisk];
}

export function planSlowReads(
  random: Streams,
  faults: readonly PlannedFault[],
  engine: DrawnPlan["cluster"]["engine"] = {},
): DrawnPlan {
  const clients = [
    ...busyClients(random, SPAN, 4, 4),
    eagerWriter(random, SPAN, 14),
    // A read over a slow link takes so long that a single client would make few of them while tables are replaced.
    ...["reader-2", "reader-3"].map((name) =>
      reader(name, random(name), { keys: KEYS, steps: 4, pause: [0, SPAN / 3] }),
    ),
    reader("eager-reader", random("eager-reader"), {
      keys: KEYS,
      steps: 20,
      pause: [0, SPAN / 10],
      readFrom: "primary",
    }),
  ];
  return {
    ...busyCluster(random, clients, faults, engine),
    // On faster disks, a read would hardly ever last until a compaction ends.
    disks: { local: "network", shared: "network" },
  };
}
