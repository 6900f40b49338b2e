import { defineScenario, FOR_GOOD, hold, machines, SECOND, stepOf } from "../kit.ts";
import type { ClusterSettings, FaultSubject, Scenario } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";

interface Loss {
  readonly name: string;
  readonly summary: string;
  readonly claims: readonly string[];
  readonly topologies: readonly string[];
  readonly settings: ClusterSettings;
  readonly nodes: number;
  readonly role: FaultSubject["role"];
  /** Whether an operator keeps moving ranges. */
  readonly moves?: boolean;
}

/** One machine is lost for the whole run, and nobody repairs it. */
export const lostShards: readonly Scenario[] = [
  lossOf({
    name: "shard-lost",
    summary: "nine nodes with one shard each, a single copy of everything, and one node is lost for good",
    claims: ["SH-3"],
    topologies: ["sharded:read-index"],
    // The coordinator has a node of its own.
    settings: { shards: 8, copies: 1 },
    nodes: 9,
    role: "leader",
  }),
  lossOf({
    name: "coordinator-lost",
    summary: "the coordinator is lost for good while an operator moves ranges and clients read and write",
    claims: ["SH-13"],
    topologies: ["sharded:read-index+one-coordinator"],
    settings: { shards: 3, placement: "ranges", boundaries: "k03 k06" },
    nodes: 5,
    role: "coordinator",
    moves: true,
  }),
];

function lossOf({ name, summary, claims, topologies, settings, nodes, role, moves = false }: Loss): Scenario {
  return defineScenario({
    name,
    summary,
    claims,
    expectations: hold(...topologies),

    plan(random) {
      const faults = random("faults");
      const common = { keys: 24, pause: [0, 2 * SECOND], bytes: [100, 200], readFrom: "primary" } as const;
      const lostAt = faults.between(SECOND, 2 * SECOND);
      return {
        cluster: { replicas: nodes - 1, engine: {}, settings },
        ...machines("nvme"),
        clients: [
          ...registerClients(random("writers"), {
            ...common,
            name: "writer",
            clients: 8,
            steps: 20,
            weights: WRITES_ALONE,
          }),
          ...registerClients(random("readers"), {
            ...common,
            name: "reader",
            clients: 4,
            steps: 20,
            weights: READS_ALONE,
          }),
        ],
        faults: [
          {
            at: lostAt,
            lasts: FOR_GOOD,
            on: { role, choice: faults.choice() },
            fault: { kind: "kill" },
          },
          ...Array.from({ length: moves ? 4 : 0 }, (_, index) =>
            stepOf(lostAt + (1 + 3 * index) * SECOND, "leader", faults.choice(), "move-shard"),
          ),
        ],
        healing: { after: 60 * SECOND, core: 0 },
      };
    },
  });
}
