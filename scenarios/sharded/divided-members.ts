import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND, stepOf } from "../kit.ts";
import type { TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/** Time between two partitions: enough for an election on each side, and for the nodes to meet again. */
const BETWEEN = 1_500 * MILLISECOND;
const PARTITIONS = 4;

/**
 * Two of four nodes are cut off from the others while a replica moves. Its group then has four members, of which only
 * three vote: two members on the same side are no majority (yugabyte#824).
 */
export const dividedMembers = defineScenario({
  name: "divided-members",
  summary: "replicas move to other nodes while the network divides the nodes, and clients write on both sides",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    return {
      cluster: { replicas: 3, engine: {}, settings: { placement: "ranges", shards: 2, boundaries: "k03" } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 6,
        keys: 6,
        steps: 80,
        pause: [0, 120 * MILLISECOND],
        bytes: [8, 20],
        weights: { read: 1, write: 3, delete: 0 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: PARTITIONS }, (_, index): TimedFault[] => {
        const at = index * BETWEEN + limits.below(BETWEEN / 5);
        return [
          stepOf(at, "node", limits.choice(), "move-replica"),
          {
            at,
            lasts: limits.between(700, 1_000) * MILLISECOND,
            duringChange: "membership",
            on: { role: "node", choice: limits.choice(), count: 2 },
            fault: { kind: "partition", shape: "from-nodes" },
          },
        ];
      }).flat(),
      healing: { after: 20 * SECOND, core: 0, rest: true },
      limit: 100 * SECOND,
    };
  },
});
