/** What follows for the measurements of a design if it uses the object store of a system. */

import { DEFAULT_OPTIONS } from "../engine/base/options.ts";
import { SECOND, type Duration } from "../host/time.ts";
import { keyNamed } from "../runs/load/load.ts";
import { linkProfile } from "../runs/plans/hardware.ts";
import { NVME } from "../sim/fs/disk-profile.ts";
import type { ObjectStoreNumbers } from "../topologies/definition/placement.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { familyOf } from "../topologies/families.ts";
import { CHECKPOINT_REQUESTS, ENTRY_BYTES } from "../topologies/object-store/checkpoints.ts";
import { COMMON_SETTINGS } from "../topologies/object-store/settings.ts";
import { linkOf, UNREDUCED, worst, type Reduction } from "./hardware.ts";
import type { StorageService } from "./storage.ts";
import { HOURS_A_MONTH, type System } from "./system.ts";

const MIN_LOAD_TIME: Duration = 2 * SECOND;
/** The engine's default. That of a scale model would upload checkpoints without a pause, and inflate the cost. */
const CHECKPOINT_BYTES = DEFAULT_OPTIONS.writeBufferBytes;
/** About the size of the largest table or piece of log that a design uploads. */
const LARGEST_OBJECT = 4 << 20;
/** The prices of requests are those of this many. */
const PRICED_REQUESTS = 1_000;

export function describeObjectStore({ id }: Topology, system: System): StorageService {
  const { write, read, bandwidth } = system.objectStore;
  const isBuiltIn = familyOf(id) === "object-store";
  // An operator allows for ten usual writes, as for an election, or for three slow ones, as for the renewals of a lease.
  const minTimeout = Math.max(10 * (system.roundTrip["node-node"] + write.p50), 3 * write.p99);
  return {
    sync: write,
    read,
    // How a user's design downloads is unknown, so it gets the bandwidth of one request.
    restoreBandwidth: isBuiltIn ? parallelBandwidthOf(system) : bandwidth,
    minLoadTime: MIN_LOAD_TIME,
    minTimeout,
    settings: { checkpointBytes: CHECKPOINT_BYTES },
    timeouts: [["storeTimeout", minTimeout + Math.ceil((LARGEST_OBJECT * SECOND) / bandwidth), SECOND]],
    hardware: (reduction) => ({ objectStore: objectStoreOf(system, reduction) }),
    usage: (hourly) => ({ objectWrites: hourly("object-writes"), objectReads: hourly("object-reads") }),
    monthlyCost(gigabytes, { objectWrites, objectReads }, measuredLoad) {
      const { prices, load } = system;
      const [writes, reads] = [objectWrites ?? 0, objectReads ?? 0];
      const checkpoints = isBuiltIn ? countUnmeasuredCheckpoints(load, measuredLoad, writes) : 0;
      const hourly =
        (writes + checkpoints * CHECKPOINT_REQUESTS.writes) * prices.objectWrites +
        (reads + checkpoints * CHECKPOINT_REQUESTS.reads) * prices.objectReads;
      return gigabytes * prices.objectGigabyteMonth + (hourly * HOURS_A_MONTH) / PRICED_REQUESTS;
    },
  };
}

/** Returns the simulated object store of a system. */
export function objectStoreOf({ objectStore }: System, { cores, speed }: Reduction = UNREDUCED): ObjectStoreNumbers {
  const { write, read, bandwidth, errors } = objectStore;
  return {
    read: read.p50,
    readP99: worst(read),
    write: write.p50,
    writeP99: worst(write),
    bandwidth: Math.ceil(bandwidth / (cores * speed)),
    errorsPerMillion: Math.round(errors * 1_000_000),
  };
}

/**
 * A built-in design fetches several tables at once, as far as the link allows. Each of them waits for the store, crosses
 * the link, and is synced to the disk.
 */
function parallelBandwidthOf({ objectStore, roundTrip, disk }: System): number {
  const { tableBytes } = DEFAULT_OPTIONS;
  const link = linkProfile(linkOf(roundTrip["node-node"])).bandwidth;
  const waits = objectStore.read.p50 + roundTrip["node-node"] + disk.sync.p50;
  const seconds = waits / SECOND + tableBytes / objectStore.bandwidth + tableBytes / link + tableBytes / NVME.bandwidth;
  return Math.min(link, Math.ceil((COMMON_SETTINGS.filesAtOnce.usual * tableBytes) / seconds));
}

/**
 * Returns how many checkpoints a built-in design uploads in an hour, beyond those whose requests a run has counted. A run
 * counts none if they are too rare at its load.
 *
 * @param objects how many objects the design adds to its log in an hour
 */
function countUnmeasuredCheckpoints(load: System["load"], measuredLoad: System["load"], objects: number): number {
  const countAt = ({ rate, reads, bytes }: System["load"]): number => {
    const logged = 3_600 * rate * (1 - reads) * (keyNamed(0).length + bytes + ENTRY_BYTES);
    return Math.max(logged / CHECKPOINT_BYTES, objects / COMMON_SETTINGS.checkpointObjects.usual);
  };
  const counted = countAt(measuredLoad) * MIN_LOAD_TIME < 3_600 * SECOND ? 0 : countAt(measuredLoad);
  return Math.max(0, countAt(load) - counted);
}
