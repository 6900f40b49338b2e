import { SECOND } from "../../host/time.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { CROWD_KEYS, writingCrowd } from "../workloads/crowd.ts";
import { keyChooser } from "../workloads/key-chooser.ts";

/** The numbers of nodes to compare. */
export const NODE_COUNTS = [3, 5, 7] as const;

export function writeScalingOf(nodes: number): string {
  return `write-scaling-${nodes}`;
}

/** Measures the write throughput of a cluster, with more writers than it can serve and no pauses. */
export const writeScaling: readonly Scenario[] = NODE_COUNTS.map((nodes) => ({
  name: writeScalingOf(nodes),
  summary: `more writers than ${nodes} nodes can serve`,
  claims: ["RA-5"],
  expectations: new Map(hold("raft:read-index")),

  plan(random) {
    return {
      cluster: { replicas: nodes - 1, engine: {} },
      ...machines("nvme"),
      clients: writingCrowd(random, 128, keyChooser("uniform", CROWD_KEYS, random("popular keys"))),
      limit: 100 * SECOND,
    };
  },
}));
