import {
  tolerates,
  COMMON_AND_FOREIGN,
  type FaultKind,
  type FaultLimit,
  type FaultModel,
} from "../definition/fault-model.ts";
import type { Placement } from "../definition/placement.ts";
import type { ClusterConfig, ReplicaReport } from "../definition/topology.ts";

/** What all designs have in common whose nodes hold all data on disks of their own. */

/**
 * Returns a fault model that tolerates common faults and full disks on any number of hosts, and lost disks on a limited
 * number.
 *
 * @param max on how many hosts disks may be lost or damaged
 * @param damage other kinds of lasting damage that count like a lost disk
 */
export function toleratesLostDisks(max: FaultLimit, ...damage: readonly FaultKind[]): FaultModel {
  const within = new Map<FaultKind, FaultLimit>(tolerates(...COMMON_AND_FOREIGN, "disk-full").within);
  for (const kind of ["wipe", ...damage] as const) within.set(kind, max);
  return { within, keepsRunning: true };
}

/** Returns the names of a cluster's nodes, in order. */
export function nodeNames({ replicas }: ClusterConfig): string[] {
  if (typeof (replicas as unknown) !== "number")
    throw new TypeError("nodeNames(config) takes the second argument of serve(host, config)");
  return Array.from({ length: replicas + 1 }, (_, index) => `node-${index + 1}`);
}

/** Places every node on a machine with its own disk. */
export function onLocalDisks(nodes: readonly string[]): Placement {
  return { nodes: nodes.map((name) => ({ name, mounts: ["local"] })), sharedDisk: undefined };
}

/** A node's report about all data that it holds. */
export interface SurveyAnswer {
  /**
   * Whether the node cannot answer now, for example because it is copying data. The other fields are meaningless then.
   */
  readonly busy: boolean;
  /** Whether the node belongs to no cluster at the moment and therefore holds no data. */
  readonly outside?: boolean;
  readonly position: number;
  readonly digest: string;
}

/** Reports the content of every node that can answer. @param ask resolves to undefined if no answer arrives */
export async function surveyed(
  nodes: readonly string[],
  ask: (node: string) => Promise<SurveyAnswer | undefined>,
): Promise<readonly ReplicaReport[]> {
  const answers = await Promise.all(nodes.map(ask));
  return answers.flatMap((answer, index) => {
    if (answer === undefined || answer.busy) return [];
    const { position, digest, outside = false } = answer;
    return [{ node: nodes[index] as string, position, digest, ...(outside ? { outside } : {}) }];
  });
}
