/**
 * What figures and the choice need to know about a user's design, as plain data. With it, they need none of its code.
 */

import * as v from "valibot";
import { natural } from "../../runs/plans/basic-schemas.ts";
import { completeTopology } from "../../topologies/definition/design.ts";
import { FAULT_KINDS } from "../../topologies/definition/fault-model.ts";
import type { ModePromise } from "../../topologies/definition/promises.ts";
import { SERVICES } from "../../topologies/definition/placement.ts";
import { protocolSchema } from "../../topologies/definition/protocol.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { clusterOf, placementOf, protocolOn } from "../deployment.ts";
import type { System } from "../system.ts";

export const outlineSchema = v.object({
  id: v.string(),
  summary: v.string(),
  promises: v.array(v.custom<ModePromise>((given) => v.is(v.object({ property: v.string() }), given))),
  tolerates: v.array(v.tuple([v.picklist(FAULT_KINDS), v.union([v.picklist(["any", "minority"]), v.number()])])),
  needsOperator: v.boolean(),
  services: v.exactOptional(v.array(v.picklist(SERVICES))),
  leaderless: v.exactOptional(v.boolean()),
  isRealProgram: v.exactOptional(v.boolean()),
  /** The protocol, the machines, and the copies of each shard, on the system that the design was measured on. */
  protocol: v.exactOptional(protocolSchema),
  nodes: v.array(
    v.object({
      name: v.string(),
      mounts: v.array(v.picklist(["local", "shared"])),
      group: v.exactOptional(v.string()),
    }),
  ),
  sharedDisk: v.nullable(v.string()),
  copies: v.nullable(natural),
});

export type Outline = v.InferOutput<typeof outlineSchema>;

export function outlineOf(topology: Topology, system: System): Outline {
  const { nodes, sharedDisk } = placementOf(topology, system);
  return {
    id: topology.id,
    summary: topology.summary,
    promises: [...topology.promises],
    tolerates: [...topology.faultModel.within],
    needsOperator: topology.onCall !== undefined,
    ...(topology.services !== undefined && { services: [...topology.services] }),
    ...(topology.leaderless === true && { leaderless: true }),
    ...(realProgramOf(topology) !== undefined && { isRealProgram: true }),
    protocol: protocolOn(topology, system),
    nodes: nodes.map(({ name, mounts, group }) => ({
      name,
      mounts: [...mounts],
      ...(group !== undefined && { group }),
    })),
    sharedDisk: sharedDisk ?? null,
    copies: topology.copies?.(clusterOf(topology, system)) ?? null,
  };
}

/** Returns a topology that answers all questions about the design on its system, but cannot run. */
export function outlinedDesign(outline: Outline): Topology {
  const { id, summary, promises, nodes, sharedDisk, copies, services = [], protocol = {} } = outline;
  const refuse = (): never => {
    throw new TypeError(`the code of ${id} is not loaded`);
  };
  const topology = completeTopology({
    id,
    summary,
    services,
    protocol,
    faultModel: { within: new Map(outline.tolerates) },
    place: () => ({ nodes, sharedDisk: sharedDisk ?? undefined }),
    startNode: refuse,
    leaderless: outline.leaderless === true,
    ...(outline.needsOperator ? { onCall: refuse } : {}),
    ...(copies === null ? {} : { copies: () => copies }),
  });
  // The outline lists all that was tested, so it gets no default promises.
  return { ...topology, promises };
}
