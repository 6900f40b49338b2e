import { defineScenario, hold, machines, MILLISECOND, SECOND, stepOf, type TimedFault } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

/** Time between two moves. */
const BETWEEN = 40 * MILLISECOND;
const MOVES = 20;

/**
 * Ranges move while one disk after the other stops for a moment. Replicas then learn late that a range has left them,
 * and reads that wait for them are answered long after they were asked (tikv#1682).
 */
export const slowReplicas = defineScenario({
  name: "slow-replicas",
  summary: "ranges move while disks stall, and clients read from replicas that learn of it late",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const common = { keys: 4, steps: 50, pause: [0, 20 * MILLISECOND], bytes: [8, 20] } as const;
    return {
      cluster: { replicas: 2, engine: {}, settings: { placement: "ranges", shards: 3, boundaries: "k01 k02" } },
      ...machines("nvme"),
      clients: [
        ...registerClients(random("writers"), {
          ...common,
          name: "writer",
          clients: 2,
          weights: WRITES_ALONE,
          readFrom: "primary",
        }),
        ...registerClients(random("readers"), {
          ...common,
          name: "reader",
          clients: 5,
          weights: READS_ALONE,
          readFrom: "replica",
        }),
      ],
      faults: Array.from({ length: MOVES }, (_, index): TimedFault[] => [
        {
          at: index * BETWEEN,
          lasts: limits.between(20, 150) * MILLISECOND,
          on: { role: "node", choice: limits.choice() },
          fault: { kind: "disk-stall" },
        },
        stepOf(index * BETWEEN, "leader", limits.choice(), "move-shard"),
      ]).flat(),
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
});
