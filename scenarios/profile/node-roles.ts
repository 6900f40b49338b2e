/** Tells scenarios which nodes keep the data of a design. An application is no replica of its database. */

import { ALL_DATABASES, ALL_NODES, type FaultSubject } from "../../runs/faults/fault.ts";
import { realProgramOf, type WithRealProgram } from "../../topologies/definition/real-program.ts";

/** What a profile has seen of the nodes of a design with applications. */
export interface NodeRoles {
  /** None if a client program plays the application. */
  readonly applications: readonly string[];
  /** The number of nodes that keep copies of the same data. */
  readonly replicas: number;
}

interface WithRoles {
  readonly application?: NodeRoles | undefined;
}

export function isReplicated({ nodes, application }: WithRoles & { readonly nodes: number }): boolean {
  return (application?.replicas ?? nodes) > 1;
}

/** Whether the nodes are real servers whose replication is the subject of a hunt. */
export function isRealCluster(design: WithRealProgram, profile: WithRoles & { readonly nodes: number }): boolean {
  return realProgramOf(design) !== undefined && isReplicated(profile) && !hasApplicationNodes(profile);
}

export function hasApplicationNodes({ application }: WithRoles): boolean {
  return application !== undefined && application.applications.length > 0;
}

export function isApplication({ application }: WithRoles, node: string): boolean {
  return application?.applications.includes(node) === true;
}

/** Addresses all nodes that are no applications. */
export function selectStores(profile: WithRoles): FaultSubject {
  return hasApplicationNodes(profile) ? ALL_DATABASES : ALL_NODES;
}
