import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND, type TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

const ABSENCES = 3;
/** The time between two absences. */
const INTERVAL = 2 * SECOND;

/**
 * One node after the other is away for so long that the leader has truncated the log entries it needs, and must send a
 * full copy instead. The copy must also remove keys that were deleted in the meantime.
 */
export const leftBehind = defineScenario({
  name: "left-behind",
  summary: "one node after another is away for so long that it needs a full copy",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const nodes = random("nodes").shuffle([0, 1, 2]);
    return {
      cluster: { replicas: 2, engine: {}, settings: { keptBytes: 512, segmentBytes: 256 } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "register",
        clients: 6,
        steps: 50,
        keys: 6,
        bytes: [20, 200],
        pause: [0, 250 * MILLISECOND],
        weights: { read: 1, write: 2, delete: 1 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: ABSENCES }, (_, absence): TimedFault => ({
        at: absence * INTERVAL + moments.between(100, 500) * MILLISECOND,
        lasts: moments.between(300, 1_200) * MILLISECOND,
        on: { role: "node", choice: nodes[absence] as number },
        fault: moments.pick([
          { kind: "partition", shape: "from-nodes" },
          { kind: "kill" },
          { kind: "power-loss" },
          { kind: "pause" },
        ] as const),
      })),
      healing: { after: ABSENCES * INTERVAL, core: moments.choice() },
    };
  },
});
