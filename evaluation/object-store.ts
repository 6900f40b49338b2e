/** What follows for the measurements of a design if it uses the object store of a system. */

import { DEFAULT_OPTIONS } from "../engine/base/options.ts";
import { SECOND, type Duration } from "../host/time.ts";
import { keyNamed } from "../runs/load/load.ts";
import { linkProfile } from "../runs/plans/hardware.ts";
import { NVME } from "../sim/fs/disk-profile.ts";
import { familyOf } from "../topologies/families.ts";
import { ENTRY_BYTES } from "../topologies/object-store/checkpoints.ts";
import { COMMON_SETTINGS } from "../topologies/object-store/settings.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { usesObjectStore } from "../topologies/definition/uses-object-store.ts";
import { linkOf } from "./hardware.ts";
import type { Latency, System } from "./system.ts";

/**
 * A load on an object store lasts at least this long, unless that takes too many operations. A shorter one could miss
 * all uploads, and cost nothing.
 */
export const STORE_TIME: Duration = 2 * SECOND;

/** The engine's default. That of a scale model would upload checkpoints without a pause, and inflate the cost. */
export const CHECKPOINT_BYTES = DEFAULT_OPTIONS.writeBufferBytes;

/**
 * Returns the longest time that a request spends in storage, which is that of two syncs and a read. All disks count for
 * every design, so that designs get the same timeouts. The much slower object store counts only for those that use it.
 */
export function storageTimeOf(topology: Topology, system: System, quantile: keyof Latency): Duration {
  const { disk, sharedDisk, objectStore } = system;
  const stores = usesObjectStore(topology) ? [{ sync: objectStore.write, read: objectStore.read }] : [];
  return Math.max(...[disk, sharedDisk, ...stores].map(({ sync, read }) => 2 * sync[quantile] + read[quantile]));
}

/**
 * Returns the bytes per second at which a design downloads its data. A built-in design fetches several tables at once,
 * as far as the link allows. Each of them waits for the store, crosses the link, and is synced to the disk. How a user's
 * design downloads is unknown, so it gets the bandwidth of one request.
 */
export function restoreBandwidthOf({ id }: Topology, { objectStore, roundTrip, disk }: System): number {
  if (familyOf(id) !== "object-store") return objectStore.bandwidth;
  const { tableBytes } = DEFAULT_OPTIONS;
  const link = linkProfile(linkOf(roundTrip["node-node"])).bandwidth;
  const waits = objectStore.read.p50 + roundTrip["node-node"] + disk.sync.p50;
  const seconds = waits / SECOND + tableBytes / objectStore.bandwidth + tableBytes / link + tableBytes / NVME.bandwidth;
  return Math.min(link, Math.ceil((COMMON_SETTINGS.filesAtOnce.usual * tableBytes) / seconds));
}

/**
 * Returns how long it takes to download all data from the object store; 0 for a design without one. It is calculated,
 * because a run has only the data of a scale model.
 */
export function restoreTimeOf(topology: Topology, system: System): Duration {
  if (!usesObjectStore(topology)) return 0;
  return Math.ceil(((system.load.keys * system.load.bytes) / restoreBandwidthOf(topology, system)) * SECOND);
}

/**
 * Returns how many checkpoints a built-in design uploads in an hour, if they are too rare for a run to include their
 * requests. Otherwise it returns 0.
 *
 * @param objects how many objects the design adds to its log in an hour
 */
export function unmeasuredCheckpointsOf({ id }: Topology, { load }: System, objects: number): number {
  if (familyOf(id) !== "object-store") return 0;
  const bytes = 3_600 * load.rate * (1 - load.reads) * (keyNamed(0).length + load.bytes + ENTRY_BYTES);
  const checkpoints = Math.max(bytes / CHECKPOINT_BYTES, objects / COMMON_SETTINGS.checkpointObjects.usual);
  return checkpoints * STORE_TIME < 3_600 * SECOND ? checkpoints : 0;
}
