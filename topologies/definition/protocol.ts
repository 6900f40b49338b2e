/** What a design states about its protocol. The advice calculates with it, and the runs do not depend on it. */

import * as v from "valibot";
import type { Placement, ServiceName } from "./placement.ts";
import { withPinned } from "./settings.ts";
import type { ClusterConfig, Topology } from "./topology.ts";

/** How a design replicates, reads and fails over. */
export interface Protocol {
  /**
   * Where the data is kept. "own-disks": only on the nodes. "shared-disk": on one disk that all nodes use.
   * "object-store": a write is acknowledged once that service has it. "backup": the service gets it afterwards.
   */
  readonly storage: "own-disks" | "shared-disk" | "object-store" | "backup";
  /** How many nodes have a write before it is acknowledged, including the leader. */
  readonly writeQuorum: "one" | "two" | "majority" | "all";
  /** Whether the leader goes on alone once it has lost its replicas, instead of waiting for its quorum. */
  readonly runsAlone: boolean;
  /**
   * Who answers a read that is meant for the leader: the "leader" at once, the leader during its "lease", the leader
   * after a "majority" has confirmed it, or "any" node.
   */
  readonly reads: "leader" | "lease" | "majority" | "any";
  /** Whether a replica answers a read from its "local" data, or must ask the "leader" first. */
  readonly replicaReads: "local" | "leader";
  /** Who replaces a lost leader: nobody, an "operator", a "majority" of the nodes, or a standby through the "storage". */
  readonly failover: "none" | "operator" | "majority" | "storage";
  /**
   * The timer that detects a lost leader. "election": the settings `tick` times `electionTicks`. "lease": the setting
   * `leaseTerm`. A comparison sets them to the timeouts of the system.
   */
  readonly detector: "none" | "election" | "lease";
  /** How the keys are divided among groups of nodes. */
  readonly sharding: "none" | "hash" | "ranges";
  /** Whether its settings `standbys`, `witnesses` and `leaders` mean what they mean in the built-in designs. */
  readonly memberSettings: boolean;
}

export const protocolSchema = v.object({
  storage: v.picklist(["own-disks", "shared-disk", "object-store", "backup"]),
  writeQuorum: v.picklist(["one", "two", "majority", "all"]),
  runsAlone: v.boolean(),
  reads: v.picklist(["leader", "lease", "majority", "any"]),
  replicaReads: v.picklist(["local", "leader"]),
  failover: v.picklist(["none", "operator", "majority", "storage"]),
  detector: v.picklist(["none", "election", "lease"]),
  sharding: v.picklist(["none", "hash", "ranges"]),
  memberSettings: v.boolean(),
}) satisfies v.GenericSchema<Protocol>;

/** The protocol of a node that works alone. Other designs state how they differ from it. */
export const UNREPLICATED: Protocol = {
  storage: "own-disks",
  writeQuorum: "one",
  runsAlone: false,
  reads: "leader",
  replicaReads: "local",
  failover: "none",
  detector: "none",
  sharding: "none",
  memberSettings: false,
};

const THREE_NODES: ClusterConfig = { replicas: 2, engine: {} };

/** Returns the fields of its protocol that a design states for a configuration. */
export function statedProtocolOf(topology: Topology, config = THREE_NODES): Partial<Protocol> | undefined {
  return typeof topology.protocol === "function" ? topology.protocol(withPinned(config, topology)) : topology.protocol;
}

// oxlint-disable-next-line determinism/syntax -- Designs and configurations never change, so a hit gives the same as a miss.
const known = new WeakMap<ClusterConfig | Topology, Map<Topology, Protocol>>();

/**
 * Returns the protocol of a design, with the settings of its variant, and with defaults for what it does not state. One
 * choice asks for it thousands of times.
 *
 * @param config may be left out for the fields that do not depend on the machines, which are all but the first three
 */
export function protocolOf(topology: Topology, config?: ClusterConfig): Protocol {
  const ofConfig = known.get(config ?? topology) ?? new Map<Topology, Protocol>();
  const protocol = ofConfig.get(topology) ?? completeProtocol(topology, config);
  known.set(config ?? topology, ofConfig.set(topology, protocol));
  return protocol;
}

function completeProtocol(topology: Topology, config: ClusterConfig | undefined): Protocol {
  const stated = Object.entries<unknown>(statedProtocolOf(topology, config) ?? {});
  return {
    ...defaultProtocolOf(topology, config && topology.place(config)),
    ...Object.fromEntries(stated.filter(([, value]) => value !== undefined)),
  };
}

/**
 * Returns the least that a design must do to keep its promises, which hunts test. So the defaults credit it with no
 * safety that it lacks, and charge it no wait that it may avoid.
 */
function defaultProtocolOf(topology: Topology, placement: Placement | undefined): Protocol {
  const { promises, faultModel, services = [] } = topology;
  const isDurable = promises.some((each) => each.property === "durable" && each.except === undefined);
  const survivedDisks = isDurable ? (faultModel.within.get("wipe") ?? 0) : 0;
  const common: Protocol = {
    ...UNREPLICATED,
    reads: topology.leaderless === true ? "any" : "leader",
    failover: topology.onCall === undefined ? "majority" : "operator",
    sharding: topology.copies === undefined ? "none" : "hash",
  };
  if (services.includes("object-store") && (survivedDisks === "any" || survivedDisks === 0)) {
    const failover = common.failover === "majority" ? "storage" : common.failover;
    return { ...common, failover, storage: survivedDisks === "any" ? "object-store" : "backup" };
  }
  const ownDisks = placement?.nodes.filter(({ mounts }) => mounts.includes("local")).length ?? 0;
  if (placement?.sharedDisk !== undefined && ownDisks <= 1) return { ...common, storage: "shared-disk" };
  if (typeof survivedDisks === "number") return { ...common, writeQuorum: survivedDisks === 0 ? "one" : "two" };
  return { ...common, writeQuorum: survivedDisks === "any" ? "all" : "majority" };
}

/** Returns the service that a kind of storage needs. */
export function serviceFor(storage: Protocol["storage"] | undefined): ServiceName | undefined {
  return storage === "object-store" || storage === "backup" ? "object-store" : undefined;
}

/** Returns how many of a group's nodes form a write quorum. */
export function countQuorum(quorum: Protocol["writeQuorum"], nodes: number): number {
  return { one: 1, two: Math.min(2, nodes), majority: Math.floor(nodes / 2) + 1, all: nodes }[quorum];
}
