import type { NetworkProfileName } from "../../sim/network/profile.ts";
import type { DiskProfileName } from "../../runs/plans/hardware.ts";

/** A shared disk and the network to it. */
export interface StorageMedium {
  /** The name used in scenarios and conditions. */
  readonly name: string;
  /** The disk behind the server. */
  readonly shared: DiskProfileName;
  /** The network between all machines. The clients of a single node use it too. */
  readonly network: NetworkProfileName;
}

/**
 * The kinds of shared disks. The first one is the evaluated document's, with 1 to 10 ms, 100 to 500 MB/s and 10,000 to
 * 20,000 operations per second. The second is the fastest network disk that one can buy. The others have ever faster
 * disks, until only the network matters.
 */
export const STORAGE_MEDIA = [
  { name: "network", shared: "network", network: "rack" },
  { name: "network-fast", shared: "network-fast", network: "rack" },
  { name: "ssd", shared: "ssd", network: "rack" },
  { name: "nvme", shared: "nvme", network: "rack" },
  { name: "nvme-far", shared: "nvme", network: "region" },
] as const satisfies readonly StorageMedium[];

/** The document's local SSD, with less than 0.1 ms, more than 3,000 MB/s and 500,000 operations per second. */
export const LOCAL_DISK: DiskProfileName = "nvme";
