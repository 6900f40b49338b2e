import { defineScenario, hold, machines, MILLISECOND, SECOND, stepOf, violates, type Scenario } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";

/** The changes to measure apart from each other. */
export const FAULT_FREE_CHANGES = ["move-shard", "split-shard", "merge-shards"] as const;

export function faultFreeChangeOf(action: (typeof FAULT_FREE_CHANGES)[number]): string {
  return `calm-${action}`;
}

/**
 * Nothing fails while an operator changes the shards, so every delay and every lost key comes from the changes alone.
 */
export const faultFreeChanges: readonly Scenario[] = FAULT_FREE_CHANGES.map((action) =>
  defineScenario({
    name: faultFreeChangeOf(action),
    summary: `nothing fails; clients read and write while an operator repeats ${action}`,
    claims: ["SH-9"],
    expectations: [
      ...hold("sharded:read-index"),
      ...(action === "move-shard"
        ? [
            [
              "sharded:read-index+hash-over-ranges",
              violates(
                "nonlinearizable",
                "SH-9",
                20,
                "lost-write",
                "resurrected-value",
                "session-broken",
                "no-recovery",
              ),
            ] as const,
          ]
        : []),
    ],

    plan(random) {
      const operator = random("operator");
      const common = { keys: 12, bytes: [100, 2_000], pause: [0, 10 * MILLISECOND], readFrom: "primary" } as const;
      return {
        cluster: {
          replicas: 2,
          engine: {},
          settings: { placement: "ranges", shards: 3, boundaries: "k03 k05 k07 k09" },
        },
        ...machines("nvme"),
        clients: [
          ...registerClients(random("writers"), {
            ...common,
            name: "writer",
            clients: 4,
            steps: 40,
            weights: WRITES_ALONE,
          }),
          ...registerClients(random("readers"), {
            ...common,
            name: "reader",
            clients: 4,
            steps: 40,
            weights: READS_ALONE,
          }),
        ],
        faults: Array.from({ length: 6 }, (_, index) =>
          stepOf((index + 1) * 40 * MILLISECOND, "leader", operator.choice(), action),
        ),
        limit: 100 * SECOND,
      };
    },
  }),
);
