import type { Host } from "../../../host/host.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { previewValue } from "../../../topologies/preview-value.ts";

/** The `sleep` of adapters. It never ends once its caller is abandoned, so that a loop does not outlive its call. */
export function sleep(clock: Host["clock"], milliseconds: number, isAbandoned = (): boolean => false): Promise<void> {
  if (!Number.isFinite(milliseconds) || milliseconds < 0)
    throw new TypeError(`sleep takes a number of milliseconds, not ${previewValue(milliseconds)}`);
  return new Promise((resolve) => {
    // As with setTimeout, a millisecond passes at least, so a loop that waits with 0 lets the servers work.
    clock.timer(Math.round(Math.max(milliseconds, 1) * MILLISECOND), () => {
      if (!isAbandoned()) resolve();
    });
  });
}
