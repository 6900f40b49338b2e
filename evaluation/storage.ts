/** Describes each kind of storage on a system, so that nothing else has to tell the kinds apart. */

import { SECOND, type Duration } from "../host/time.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { Protocol } from "../topologies/definition/protocol.ts";
import type { ClusterSettings, Topology } from "../topologies/definition/topology.ts";
import type { SeedValues } from "./experiment.ts";
import type { Reduction } from "./hardware.ts";
import { describeObjectStore } from "./object-store.ts";
import type { Latency, System } from "./system.ts";

/** Where the data of a design is kept, and what a write has to wait for there. */
export interface Storage {
  /** What must be lost for all data to be gone: the nodes, the leader's site, or a service, which is assumed to stay. */
  readonly keeper: "nodes" | "leader-site" | "service";
  /** Whether a write is acknowledged only once it is in a place that all nodes use. */
  readonly isAwaited: boolean;
  /** The disk from which the nodes read. */
  readonly disk: System["disk"];
  /** The time to store a batch of writes, and the round trip that adds to it. */
  readonly sync: Latency;
  readonly roundTrip: Duration;
  /** The time that the leader then takes to check that it has not been replaced. */
  readonly fence: Duration;
}

export function describeStorage(kind: Protocol["storage"], system: System): Storage {
  const { disk, sharedDisk, objectStore, roundTrip } = system;
  const own: Storage = { keeper: "nodes", isAwaited: false, disk, sync: disk.sync, roundTrip: 0, fence: 0 };
  switch (kind) {
    case "own-disks":
      return own;
    case "shared-disk": {
      const { sync, read } = sharedDisk;
      return { ...own, keeper: "leader-site", isAwaited: true, disk: sharedDisk, sync, fence: read.p50 };
    }
    case "object-store":
      return { ...own, keeper: "service", isAwaited: true, sync: objectStore.write, roundTrip: roundTrip["node-node"] };
    case "backup":
      return { ...own, keeper: "service" };
  }
}

/** A service outside the machines to which a design uploads data. */
export interface StorageService {
  readonly sync: Latency;
  readonly read: Latency;
  /** The bytes per second at which the design downloads its data. */
  readonly restoreBandwidth: number;
  /** A shorter load could miss all uploads, and would then cost nothing. */
  readonly minLoadTime: Duration;
  /** The shortest time after which an operator would let a request count as lost. */
  readonly minTimeout: Duration;
  /** The settings of the design that depend on the service, apart from its timeouts. */
  readonly settings: ClusterSettings;
  /** The timeouts that a slow service raises, each with the value that it needs and its default. */
  readonly timeouts: readonly RaisedTimeout[];

  /** Returns the part of a plan that simulates the service. */
  hardware(reduction?: Reduction): Partial<Plan>;
  /** Returns the values of a run that the cost depends on. @param hourly returns the sum of a metric for one hour */
  usage(hourly: (metric: string) => number): SeedValues;
  monthlyCost(gigabytes: number, usage: SeedValues, measuredLoad: System["load"]): number;
}

export type RaisedTimeout = readonly [setting: string, wanted: number, usual: number];

/** Returns undefined if a design uses only disks. */
export function storageServiceOf(topology: Topology, system: System): StorageService | undefined {
  return topology.services?.includes("object-store") === true ? describeObjectStore(topology, system) : undefined;
}

/**
 * Returns the longest time that a request spends in storage, which is that of two syncs and a read. All disks count for
 * every design, so that designs get the same timeouts. A service is much slower, and counts only for those that use it.
 */
export function storageTimeOf(topology: Topology, system: System, quantile: keyof Latency): Duration {
  const used = [system.disk, system.sharedDisk, storageServiceOf(topology, system) ?? []].flat();
  return Math.max(...used.map(({ sync, read }) => 2 * sync[quantile] + read[quantile]));
}

/**
 * Returns how long it takes to download all data from a design's service; 0 for a design without one. It is calculated,
 * because a run has only the data of a scale model.
 */
export function restoreTimeOf(topology: Topology, system: System): Duration {
  const bandwidth = storageServiceOf(topology, system)?.restoreBandwidth ?? Infinity;
  return Math.ceil(((system.load.keys * system.load.bytes) / bandwidth) * SECOND);
}
