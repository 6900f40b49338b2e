/** Tells the items of replication which nodes a cluster has, and how a fault or a client reaches each of them. */

import type { Step } from "../../../runs/faults/trigger.ts";
import type { ReadTarget } from "../../../topologies/clients/client-interface.ts";
import { realProgramOf } from "../../../topologies/definition/real-program.ts";
import { promotionOf } from "../../profile/failover-profile.ts";
import type { FaultSubject } from "../../kit.ts";
import { isApplication } from "../../profile/node-roles.ts";
import type { Subject } from "../item.ts";

/** A node, addressed by its place and not by its role, so that several faults and clients can mean the same one. */
export interface Member {
  readonly subject: FaultSubject;
  /** Sends a change to this node first, if clients may choose. */
  readonly forChanges: ReadTarget;
  readonly forReads: ReadTarget;
}

export interface Members {
  /** The nodes that keep copies of the data. */
  readonly replicas: readonly Member[];
  /** These, and further nodes such as a coordinator or a witness. Applications are left out. */
  readonly servers: readonly Member[];
}

/** Whether a cluster has a leader, and whether another node takes over when it fails. */
export type Leadership = "moving" | "fixed" | "none";

/** Lists all nodes, in the order in which faults count them. */
export function listNodeNames({ design, nodes }: Subject): string[] {
  const placed = design.place?.({ replicas: 2, engine: {} }).nodes.map(({ name }) => name);
  return placed ?? Array.from({ length: nodes }, (_, place) => `n${place}`);
}

export function listMembers(subject: Subject): Members {
  const { design } = subject;
  const names = listNodeNames(subject);
  const asked = realProgramOf(design)?.clientNodes ?? names;
  const servers = names.flatMap((name, place) => {
    if (isApplication(subject, name)) return [];
    const isAsked = asked.includes(name);
    const forChanges: ReadTarget = { role: "primary", choice: 0, via: isAsked ? asked.indexOf(name) : place };
    // The clients of a fixed primary ask another node only for a read that names a replica.
    const isNamed = design.leaderless !== true && isAsked && place > 0;
    const forReads: ReadTarget = isNamed ? { role: "replica", choice: 0, node: name } : forChanges;
    return { isAsked, member: { subject: { role: "node", choice: place }, forChanges, forReads } satisfies Member };
  });
  const answering = servers.filter(({ isAsked }) => isAsked);
  return {
    replicas: (answering.length > 1 ? answering : servers).map(({ member }) => member),
    servers: servers.map(({ member }) => member),
  };
}

export function findLeadership({ design, movesPrimary, keepsLeader }: Subject): Leadership {
  if (keepsLeader === true) return "fixed";
  if (movesPrimary) return "moving";
  return design.leaderless === true ? "none" : "fixed";
}

/** Returns the step with which a node replaces the leader; undefined if none does, or if no node reports that. */
export function findTakeover(subject: Subject): Step | undefined {
  return findLeadership(subject) === "moving" ? promotionOf(subject) : undefined;
}

/** Returns the element at a place of a list that repeats without end. */
export function pickInTurn<Element>(elements: readonly Element[], place: number): Element {
  return elements[place % elements.length] as Element;
}
