import { defineScenario, holdEverywhere, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { Fault, TimedFault } from "../kit.ts";
import { storesData } from "../../topologies/blocks/services.ts";

const OUTAGES: readonly Fault[] = [
  { kind: "pause" },
  { kind: "partition", shape: "isolate" },
  { kind: "partition", shape: "from-nodes" },
  { kind: "disk-stall" },
  { kind: "kill" },
];
const STEPS = 40;

/**
 * Each outage lasts until the other node has published several checkpoints, and has deleted the log before them. The
 * node that returns then finds the keys free at which it would go on, as the primary or as a standby that takes over.
 */
export const absentWriter = defineScenario({
  name: "absent-writer",
  summary: "a writer or its standby is away until the log that it knows has been deleted from the object store",
  expectations: holdEverywhere(({ failover, services = [] }) => failover === true && services.some(storesData)),

  plan(random) {
    const moments = random("moments");
    const faults: TimedFault[] = [];
    let at = moments.between(200, 1_000) * MILLISECOND;
    for (const role of moments.shuffle(["primary", "replica"] as const)) {
      const lasts = moments.between(2_500, 5_000) * MILLISECOND;
      faults.push({ at, lasts, on: { role, choice: 0 }, fault: moments.pick(OUTAGES) });
      at += lasts + moments.between(0, 1_500) * MILLISECOND;
    }
    return {
      cluster: { replicas: 1, engine: { writeBufferBytes: moments.pick([256, 1024]) } },
      ...machines("ssd"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 3,
        steps: STEPS,
        keys: 12,
        bytes: [50, 300],
        pause: [0, Math.floor((2 * at) / STEPS)],
        weights: { read: 2, write: 3, delete: 0 },
        readFrom: "primary",
      }).map((client) => ({ ...client, patience: moments.pick([500 * MILLISECOND, 5 * SECOND]) })),
      faults,
      healing: { after: at + 5 * SECOND, core: 0 },
    };
  },
});
