import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { registerClients } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

const ABSENCES = 2;
const INTERVAL = 1_600 * MILLISECOND;
const STEPS = 25;

/**
 * Clients write large values while a node is away. When it returns over a slow link, it lacks more than fits in a message: several
 * messages of entries, of which the first may all be of an earlier term, or a snapshot that takes long while the log goes on.
 */
export const longBacklog: Scenario = {
  name: "long-backlog",
  summary: "clients write large values, and a node that was away gets them over a slow link, many messages late",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const moments = random("moments");
    const replicas = moments.pick([1, 2]);
    return {
      cluster: { replicas, engine: {}, settings: { keptBytes: 65_536, segmentBytes: 16_384 } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 8,
        steps: STEPS,
        keys: 8,
        bytes: [8_000, 40_000],
        pause: [0, 2 * Math.floor((ABSENCES * INTERVAL) / STEPS)],
        weights: { read: 1, write: 4, delete: 0 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: ABSENCES }, (_, index): PlannedFault[] => {
        const at = index * INTERVAL + moments.between(100, 300) * MILLISECOND;
        const lasts = moments.between(500, 900) * MILLISECOND;
        const shared = { duringWrite: false, on: { role: "node", choice: moments.below(60) } } as const;
        return [
          { ...shared, at, lasts, fault: { kind: "partition", shape: "from-nodes" } },
          { ...shared, at: at + lasts, lasts: SECOND, fault: { kind: "slow-link", latency: 20 * MILLISECOND } },
        ];
      }).flat(),
      healing: { after: (ABSENCES + 1) * INTERVAL, core: moments.below(60) },
      limit: 300 * SECOND,
    };
  },
};
