import { OperationError, type ClusterClient } from "../clients/client-interface.ts";
import { keysOf } from "../operations/operation.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { Switches } from "./switches.ts";

/** A primary with its replicas and their own database on the disk. */
export interface NodeGroup {
  /** The first node starts as the primary. */
  readonly nodes: readonly string[];
  /** Distinguishes the group's directories from those of other groups. */
  readonly suffix: string;
}

/** The groups on the disk: one, or two of the same size. */
export function groupsOf({ replicas }: ClusterConfig, switches: Switches): readonly NodeGroup[] {
  const first: NodeGroup = { nodes: nodesNamed("", replicas), suffix: "" };
  return switches["two-groups"] ? [first, { nodes: nodesNamed("second-", replicas), suffix: "-2" }] : [first];
}

/** Returns the directory of a group's epochs. */
export function epochsOf({ suffix }: NodeGroup): string {
  return `/epochs${suffix}`;
}

function nodesNamed(prefix: string, replicas: number): string[] {
  return [`${prefix}primary`, ...Array.from({ length: replicas }, (_, index) => `${prefix}replica-${index + 1}`)];
}

/**
 * A client of several groups. The sum of a key's characters, modulo the number of groups, selects its group; no
 * operation spans two groups.
 */
export function groupedClient(clients: readonly ClusterClient[]): ClusterClient {
  const [only] = clients;
  if (clients.length === 1 && only !== undefined) return only;
  return {
    execute: async (operation, target, sync) => {
      const groups = new Set(keysOf(operation).map((key) => sumOf(key) % clients.length));
      const [group = 0] = groups;
      // Neighbouring keys belong to different groups, so scans are impossible.
      if (groups.size > 1 || operation.op === "scan") {
        throw new OperationError("failed", "cross-group", "the keys of an operation must belong to one group");
      }
      return (clients[group] as ClusterClient).execute(operation, target, sync);
    },
  };
}

function sumOf(key: string): number {
  let sum = 0;
  for (let at = 0; at < key.length; at++) sum += key.charCodeAt(at);
  return sum;
}
