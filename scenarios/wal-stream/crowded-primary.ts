import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { counterClients } from "../workloads/counter.ts";
import { registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { PRIMARY } from "./diverged-primary.ts";
import { CAREFUL } from "./expectations.ts";

const CUTS = 2;
/** The time between two cuts. */
const INTERVAL = 5 * SECOND;

/**
 * Clients change the same few keys while the primary reaches no replica, for longer than a change waits. The primary refuses further
 * changes, some only after they have locked their keys. When the replicas are back, all keys must be free again.
 */
export const crowdedPrimary: Scenario = {
  name: "crowded-primary",
  summary: "clients change the same few keys while the primary reaches no replica, until it refuses more",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const moments = random("moments");
    // All clients are told at the same moment that their changes have not been confirmed, and go on at once.
    const common = { clients: 5, steps: 10, pause: [0, MILLISECOND / 5], readFrom: "primary" } as const;
    const counters = { ...common, delta: [1, 5], readOneIn: 10 } as const;
    return {
      cluster: {
        replicas: 2,
        // Values come from the disk, so that changes of different keys overlap.
        engine: { writeBufferBytes: 256, blockCacheBytes: 0, maxOpenTables: 1 },
        // Enough for the first change of each client.
        settings: { unpublishedEntries: moments.between(15, 18) },
      },
      ...machines("ssd"),
      clients: [
        ...counterClients(random("crowd"), { ...counters, name: "crowd", keys: 2 }),
        ...counterClients(random("others"), { ...counters, name: "other", keys: 60 }),
        ...registerClients(random("writers"), { ...common, keys: 8, bytes: [20, 100], weights: WRITES_ALONE }),
      ],
      faults: Array.from({ length: CUTS }, (_, index): PlannedFault => ({
        ...PRIMARY,
        at: index * INTERVAL + moments.between(1, 20) * MILLISECOND,
        lasts: moments.between(2_300, 4_000) * MILLISECOND,
        fault: { kind: "partition", shape: "from-nodes" },
      })),
      healing: { after: 30 * SECOND, core: 0, rest: true },
      limit: 300 * SECOND,
    };
  },
};
