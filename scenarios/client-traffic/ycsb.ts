import { defineScenario, drawCluster, MILLISECOND } from "../kit.ts";
import { ycsbClients } from "../workloads/ycsb.ts";

/**
 * Runs one of YCSB's workloads A to F with reads on replicas, like the traffic of a cache, a feed or a session store.
 * On a shared disk, the load phase alone makes the primary compact while replicas read.
 */
export const ycsb = defineScenario({
  name: "ycsb",
  summary: "YCSB workloads A to F, with reads from replicas",
  claims: ["SD-2"],
  expectations: [
    ["single", { kind: "holds" }],
    [
      "shared-disk:as-written",
      {
        kind: "violates",
        finding: "table-vanished",
        claim: "SD-2",
        withinSeeds: 100,
        // ESTALE: the primary replaced CURRENT while a replica was reading it.
        also: ["table-stale", "stale-version", "unflushed-read", "read-refused"],
      },
    ],
  ],

  plan(random) {
    const limits = random("limits");
    const workload = limits.pick(["A", "B", "C", "D", "E", "F"] as const);
    return {
      ...drawCluster(limits),
      clients: ycsbClients(workload, random("ycsb"), {
        clients: limits.between(2, 4),
        records: limits.between(10, 40),
        steps: limits.between(20, 50),
        bytes: limits.pick([20, 100]),
        pause: [0, limits.pick([0, 1, 10]) * MILLISECOND],
        distribution: limits.pick([undefined, undefined, undefined, "uniform"]),
        scanLength: [1, 20],
        readFrom: "replica",
      }),
      faults: [],
    };
  },
});
