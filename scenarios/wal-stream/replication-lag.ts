import { defineScenario, hold, machines, MILLISECOND, SECOND } from "../kit.ts";
import type { Duration, Scenario, TimedFault } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

interface LagOptions {
  readonly name: string;
  readonly summary: string;
  /** The longest pause before a write. */
  readonly pause: Duration;
  /** How long a replica is cut off from the other nodes, while clients still read from it. */
  readonly cutOff: Duration;
}

/**
 * Measures how old the answers of replicas are, and whether the replicas converge after the last write, for different
 * loads.
 */
export const replicationLag: readonly Scenario[] = [
  replicationLagOf({
    name: "replication-lag-calm",
    summary: "some hundred writes a second, and reads from replicas",
    pause: 20 * MILLISECOND,
    cutOff: 0,
  }),
  replicationLagOf({
    name: "replication-lag-busy",
    summary: "writes without a pause, and reads from replicas",
    pause: 0,
    cutOff: 0,
  }),
  replicationLagOf({
    name: "replication-lag-cut-off",
    summary: "some hundred writes a second, and reads from replicas, one of which is cut off for 100 ms",
    pause: 20 * MILLISECOND,
    cutOff: 100 * MILLISECOND,
  }),
];

function replicationLagOf({ name, summary, pause, cutOff }: LagOptions): Scenario {
  return defineScenario({
    name,
    summary,
    claims: ["WS-5"],
    // A single node has no replica that could be cut off.
    expectations: hold(...(cutOff === 0 ? ["single"] : []), ...CAREFUL),

    plan(random) {
      const limits = random("limits");
      const cut: TimedFault = {
        at: limits.between(30, 80) * MILLISECOND,
        lasts: cutOff,
        on: { role: "replica", choice: limits.choice() },
        fault: { kind: "partition", shape: "from-nodes" },
      };
      const common = { keys: limits.between(1, 4), bytes: [20, limits.pick([200, 2000])] } as const;
      return {
        cluster: { replicas: 2, engine: {} },
        ...machines(limits.pick(["nvme", "ssd"])),
        clients: [
          ...registerClients(random("writers"), {
            ...common,
            name: "writer",
            clients: 3,
            steps: 25,
            pause: [0, pause],
            weights: WRITES_ALONE,
            readFrom: "primary",
          }),
          ...registerClients(random("readers"), {
            ...common,
            name: "reader",
            clients: 4,
            steps: 25,
            pause: [0, Math.max(pause, MILLISECOND)],
            weights: READS_ALONE,
            readFrom: "replica",
          }),
        ],
        faults: cutOff === 0 ? [] : [cut],
        healing: { after: 60 * SECOND, core: 0 },
        limit: 100 * SECOND,
      };
    },
  });
}
