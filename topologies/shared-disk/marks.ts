import { mark, markOf } from "../../host/mark.ts";
import type { SharedDiskEvent } from "./events.ts";

/** Situations of a shared disk that tests must reach. */
export const SHARED_DISK_MARKS = {
  leaseOutlivesEpoch: mark("lease-outlives-epoch"),
  tableLeased: mark("deletion-waits-for-lease"),
  claimLost: mark("epoch-claimed-by-another"),
  leaseTooLate: markOf<SharedDiskEvent>("lease-too-late", { kind: "lease-too-late" }),
  deposed: markOf<SharedDiskEvent>("deposed-primary-notices", { kind: "deposed" }),
  carriedOn: markOf<SharedDiskEvent>("epoch-carried-on", { kind: "epoch-carried-on" }),
} as const;
