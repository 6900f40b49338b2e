import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Cluster } from "../cluster.ts";
import type { MetricGroup } from "./metric.ts";
import { storesData } from "../../topologies/blocks/services.ts";

/** Measures what a run used of its machines: one value for each run. */
export const costs: MetricGroup = {
  metrics: [
    { name: "run-time", unit: "ns", better: undefined },
    { name: "machines", unit: "count", better: "lower" },
    { name: "network-bytes", unit: "bytes", better: "lower" },
    { name: "disk-bytes-written", unit: "bytes", better: "lower" },
    { name: "disk-bytes-read", unit: "bytes", better: "lower" },
    { name: "disk-operations", unit: "count", better: "lower" },
    { name: "disk-syncs", unit: "count", better: "lower" },
    { name: "metadata-operations", unit: "count", better: "lower" },
    { name: "stored-bytes", unit: "bytes", better: "lower" },
    { name: "most-stored-bytes", unit: "bytes", better: "lower" },
    // The requests to a service that stores data, by price class. With a load, only those in its measured time count.
    { name: "object-writes", unit: "count", better: "lower" },
    { name: "object-reads", unit: "count", better: "lower" },
    { name: "object-deletes", unit: "count", better: "lower" },
    { name: "object-bytes", unit: "bytes", better: "lower" },
  ],
  measure({ counters, time, load, operations }, add) {
    add("run-time", time);
    add("machines", counters.machines);
    add("network-bytes", counters.networkBytes);
    add("disk-bytes-written", counters.deviceWrittenBytes);
    add("disk-bytes-read", counters.deviceReadBytes);
    add("disk-operations", counters.deviceOperations);
    add("disk-syncs", counters.syncs);
    add("metadata-operations", counters.metadataOperations);
    add("stored-bytes", counters.storedBytes);
    add("most-stored-bytes", counters.mostStoredBytes);
    if (counters.service === undefined) return;
    const from = load === undefined ? 0 : operations.reduce((min, { invoked }) => Math.min(min, invoked), Infinity);
    const to = load === undefined ? Infinity : operations.reduce((max, { invoked }) => Math.max(max, invoked), 0);
    for (const [billedAs, times] of Object.entries(counters.service.requests))
      add(`object-${billedAs}`, times.filter((each) => each >= from && each < to).length);
    add("object-bytes", counters.service.bytes);
  },
};

/** Reports the size of the design: how much there is to build and to understand. It is the same in every run. */
export const design: MetricGroup = {
  metrics: [
    { name: "design-messages", unit: "count", better: "lower" },
    { name: "design-states", unit: "count", better: "lower" },
    { name: "design-settings", unit: "count", better: "lower" },
    { name: "design-steps", unit: "count", better: "lower" },
    // All of them together.
    { name: "design-parts", unit: "count", better: "lower" },
  ],
  measure({ complexity }, add) {
    if (complexity === undefined) return;
    const { messages, states, settings, steps } = complexity;
    add("design-messages", messages);
    add("design-states", states);
    add("design-settings", settings);
    add("design-steps", steps);
    add("design-parts", messages + states + settings + steps);
  },
};

/** What the machines of a run did, added up. */
export interface WorldCounters {
  /** Sent over all links, with headers and retransmissions, including the traffic of a shared disk. */
  readonly networkBytes: number;
  /** Work of the devices of all disks. */
  readonly deviceOperations: number;
  readonly deviceReadBytes: number;
  readonly deviceWrittenBytes: number;
  /** Requests to all file systems. */
  readonly syncs: number;
  readonly metadataOperations: number;
  /** Size of the files on all disks at the end. */
  readonly storedBytes: number;
  /** The largest size of the files on each disk, added up; includes deleted files that were still open. */
  readonly mostStoredBytes: number;
  /** Nodes, and the server of a shared disk. */
  readonly machines: number;
  /** The requests to a service that stores data, and the size of its objects at the end; undefined if the design has none. */
  readonly service?: { readonly requests: Cluster["objectRequests"]; readonly bytes: number } | undefined;
}

export function countersOf(network: SimulatedNetwork, cluster: Cluster): WorldCounters {
  const { localDisks, sharedDisk, machines, topology, objects, objectRequests } = cluster;
  const objectBytes = [...objects.values()].reduce((total, { bytes }) => total + bytes, 0);
  const disks = [...localDisks.values(), ...(sharedDisk === undefined ? [] : [sharedDisk])];
  const sum = (what: (disk: (typeof disks)[number]) => number): number =>
    disks.reduce((total, disk) => total + what(disk), 0);
  return {
    networkBytes: network.counters().sentBytes,
    deviceOperations: sum(({ queue }) => queue.operations),
    deviceReadBytes: sum(({ queue }) => queue.readBytes),
    deviceWrittenBytes: sum(({ queue }) => queue.writtenBytes),
    syncs: sum(({ counters }) => counters.syncs),
    metadataOperations: sum(({ counters }) => counters.metadata),
    storedBytes: sum(({ volume }) => volume.usedBytes),
    mostStoredBytes: sum(({ volume }) => volume.maxUsedBytes),
    machines: machines.size + (sharedDisk === undefined ? 0 : 1),
    service:
      topology.services?.some(storesData) === true ? { requests: objectRequests, bytes: objectBytes } : undefined,
  };
}
