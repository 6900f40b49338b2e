/** What the promise "loss-bounded" demands of a design's syncs. */

import type { Duration } from "../../host/time.ts";
import { DEFAULT_WRITE_BACK } from "../../sim/fs/virtual-disk.ts";
import type { ProfiledDesign } from "./design-profile.ts";

/** Returns how old the writes may be that a design loses in a power loss. */
function findLossBound({ promises = [] }: ProfiledDesign): Duration {
  const bounds = promises.map((each) =>
    each.property === "loss-bounded" && each.faults?.includes("power-loss") !== false ? each.bound : 0,
  );
  return Math.max(0, ...bounds);
}

/** A design that may lose the writes of half a minute or more can leave it to the kernel to write its files. */
export function mayRelyOnWriteBack(design: ProfiledDesign): boolean {
  return findLossBound(design) >= DEFAULT_WRITE_BACK.max;
}

/** Returns how long a plan must wait after a write until a missing sync is a violation; 0 if no wait makes it one. */
export function findSyncDeadline(design: ProfiledDesign): Duration {
  return mayRelyOnWriteBack(design) ? 0 : findLossBound(design);
}
