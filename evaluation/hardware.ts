import { MICROSECOND, MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import type { ClusterMachines } from "../runs/cluster.ts";
import { linkProfile, type DiskNumbers, type NetworkNumbers } from "../runs/plans/hardware.ts";
import { NETWORK, NVME, type DiskProfile } from "../sim/fs/disk-profile.ts";
import { NOMINAL_COSTS, type CostConstant } from "./costs.ts";
import type { Latency, System } from "./system.ts";

/** The slowest processors that a plan may have. */
const MAX_PER_MILLE = 1_000_000;

/** The share of a sync's latency that the write takes on a drive with power-loss protection. The rest is the flush. */
const WRITE_SHARE = 2 / 3;

/** How the clients of a shared disk cache attributes: not at all, as designs that share files require. */
const NO_CACHE = { attributeCacheMin: 0, attributeCacheMax: 0 };

/**
 * Between cloud regions, the mean of `ping` is typically 0.4 ms above its minimum, and its maximum 4.2 ms above its
 * mean, whatever the distance; see docs/benchmarks.md. This jitter in each direction and these spikes give both figures.
 */
const [MAX_JITTER, SPIKE] = [100 * MICROSECOND, 4_200 * MICROSECOND];

/** By how much a simulated machine is weaker than the system's. Latencies of disks and links stay the same. */
export interface Reduction {
  /** The factor by which the number of cores is divided. */
  readonly cores: number;
  /** The factor by which each core is slower. The capacity of disks and links is divided by `cores * speed`. */
  readonly speed: number;
}

export const UNREDUCED: Reduction = { cores: 1, speed: 1 };

/** Returns the simulated hardware of a system. */
export function hardwareOf(
  { machines, costs, disk, sharedDisk, roundTrip }: System,
  { cores, speed }: Reduction = UNREDUCED,
): ClusterMachines & { readonly network: NetworkNumbers } {
  const factor = cores * speed;
  const link = linkOf(roundTrip["node-node"]);
  const perMille = (constant: CostConstant): number =>
    Math.min(MAX_PER_MILLE, Math.max(1, Math.round((speed * costs[constant] * 1_000) / NOMINAL_COSTS[constant])));
  return {
    disks: {
      local: { ...localDisk(disk), ...capacityOf(NVME, NVME.iops, disk.read, factor) },
      shared: { ...networkDisk(sharedDisk), ...capacityOf(NETWORK, sharedDisk.iops, sharedDisk.read, factor) },
    },
    mount: NO_CACHE,
    processors: {
      cores: Math.round(machines.cores / cores),
      costPerMille: perMille("engine"),
      requestPerMille: perMille("request"),
      messagePerMille: perMille("message"),
    },
    network: { ...link, bandwidth: Math.ceil(linkProfile(link).bandwidth / factor) },
  };
}

/** Returns a link with a given round trip. On a short link, a sixth of that time is jitter. */
export function linkOf(roundTrip: Duration): NetworkNumbers {
  const like = roundTrip < MILLISECOND / 2 ? "rack" : roundTrip < 10 * MILLISECOND ? "region" : "cross-region";
  const jitter = Math.min(MAX_JITTER, Math.round(roundTrip / 12));
  return { like, latency: Math.round(roundTrip / 2) - jitter, jitter, spike: like === "cross-region" ? SPIKE : 0 };
}

/** A sync writes, and then flushes the drive's cache. */
function localDisk({ sync, read }: System["disk"]): DiskNumbers {
  const write = Math.round(sync.p50 * WRITE_SHARE);
  return {
    like: "nvme",
    read: read.p50,
    readP99: worst(read),
    write,
    writeP99: 2 * write,
    sync: sync.p50 - write,
    syncP99: Math.max(worst(sync) - write, sync.p50 - write),
  };
}

/** A network block device has no cache to flush: a write is durable when it is answered. */
function networkDisk({ sync, read }: System["sharedDisk"]): DiskNumbers {
  return { like: "network", read: read.p50, readP99: worst(read), write: sync.p50, writeP99: worst(sync), sync: 0 };
}

/**
 * Divides the capacity of a disk by `factor`. The queue depth of a slow disk limits it below its nominal IOPS, so that
 * limit is applied first.
 */
function capacityOf({ bandwidth, queueDepth }: DiskProfile, iops: number, read: Latency, factor: number): DiskNumbers {
  const reached = Math.min(iops, (queueDepth * SECOND) / read.p50);
  return { bandwidth: Math.ceil(bandwidth / factor), iops: Math.ceil(reached / factor) };
}

export function worst({ p50, p99 }: Latency): Duration {
  return Math.max(p50, p99);
}
