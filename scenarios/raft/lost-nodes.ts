import { defineScenario, FOR_GOOD, hold, machines, SECOND } from "../kit.ts";
import type { Fault, FaultSubject, Scenario } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { type PartitionShape } from "../../runs/faults/network-faults.ts";

/** The partitions that cut a leader off while all nodes are up. */
export const LEADER_CUTS = ["isolate", "incoming", "outgoing", "halves"] as const satisfies PartitionShape[];

/** How many nodes are lost, and of how many. */
export const LOSSES = [
  [1, 3],
  [1, 4],
  [2, 4],
  [2, 5],
] as const;

export function lostOf(lost: number, nodes: number): string {
  return `nodes-lost-${lost}-of-${nodes}`;
}

export function leaderCutBy(shape: PartitionShape): string {
  return `leader-cut-${shape}`;
}

interface LossOptions {
  readonly name: string;
  readonly summary: string;
  readonly nodes: number;
  readonly claims: readonly string[];
  /** The node that fails. If several match, one is drawn. */
  readonly on: Pick<FaultSubject, "role" | "count">;
  /** Other topologies to run it on. */
  readonly topologies?: readonly string[];
  /** The fault. Default: the process is killed or the machine loses power. */
  readonly fault?: Fault;
}

/** Part of the cluster fails for the whole run, and nobody repairs it. */
export const lostNodes: readonly Scenario[] = [
  lossOf({
    name: "follower-lost",
    summary: "one follower of three nodes is lost for good",
    nodes: 3,
    claims: ["RA-4"],
    on: { role: "replica" },
  }),
  lossOf({
    name: "leader-lost",
    summary: "the leader of three nodes is lost for good",
    nodes: 3,
    claims: ["RA-3", "RA-4", "SH-12"],
    on: { role: "leader" },
    topologies: ["sharded:read-index", "sharded:read-index+fixed-primary"],
  }),
  ...LEADER_CUTS.map((shape) =>
    lossOf({
      name: leaderCutBy(shape),
      summary: `a leader of five nodes is cut off for good (${shape})`,
      nodes: 5,
      claims: ["RA-3", "RA-4"],
      on: { role: "leader" },
      fault: { kind: "partition", shape },
    }),
  ),
  lossOf({
    name: "follower-bridge",
    summary: "five nodes form two sides that reach each other only through one follower, for good",
    nodes: 5,
    claims: ["RA-4"],
    on: { role: "replica" },
    fault: { kind: "partition", shape: "bridge" },
  }),
  lossOf({
    name: "nodes-apart",
    summary: "three nodes run but cannot reach one another, for good; clients reach all of them",
    nodes: 3,
    claims: ["RA-4"],
    on: { role: "node" },
    fault: { kind: "partition", shape: "ring" },
  }),
  ...LOSSES.map(([lost, nodes]) =>
    lossOf({
      name: lostOf(lost, nodes),
      summary: `any ${lost} of ${nodes} nodes ${lost === 1 ? "is" : "are"} lost for good`,
      nodes,
      claims: ["RA-10"],
      on: { role: "node", count: lost },
    }),
  ),
];

function lossOf({ name, summary, nodes, claims, on, fault, topologies = [] }: LossOptions): Scenario {
  return defineScenario({
    name,
    summary,
    claims,
    expectations: hold("raft:read-index", ...topologies),

    plan(random) {
      const limits = random("limits");
      const faults = random("faults");
      const common = { keys: 8, pause: [0, 3 * SECOND], bytes: [100, 200], readFrom: "primary" } as const;
      return {
        cluster: { replicas: nodes - 1, engine: {} },
        ...machines(limits.pick(["nvme", "ssd"]), limits.pick(["rack", "region"])),
        clients: [
          ...registerClients(random("writers"), {
            ...common,
            name: "writer",
            clients: 12,
            steps: 15,
            weights: WRITES_ALONE,
          }),
          ...registerClients(random("readers"), {
            ...common,
            name: "reader",
            clients: 6,
            steps: 15,
            weights: READS_ALONE,
          }),
        ],
        faults: [
          {
            at: faults.between(SECOND, 2 * SECOND),
            lasts: FOR_GOOD,
            duringWrite: false,
            on: { ...on, choice: faults.choice() },
            fault: fault ?? { kind: faults.pick(["kill", "power-loss"] as const) },
          },
        ],
        healing: { after: 60 * SECOND, core: 0 },
      };
    },
  });
}
