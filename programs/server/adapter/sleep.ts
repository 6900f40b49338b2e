import type { Host } from "../../../host/host.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { previewValue } from "../../../topologies/operations/preview-value.ts";

/** A number above this hour probably means nanoseconds, as in `100 * MILLISECOND`. */
const MAX_MILLISECONDS = 3_600_000;

/** The `sleep` of adapters. It never ends once its caller is abandoned, so that a loop does not outlive its call. */
export function sleep(clock: Host["clock"], milliseconds: number, isAbandoned = (): boolean => false): Promise<void> {
  const delay = toDuration("sleep", milliseconds);
  return new Promise((resolve) => {
    clock.timer(delay, () => {
      if (!isAbandoned()) resolve();
    });
  });
}

/** @throws TypeError that names the caller, if it was given no such number */
export function toDuration(caller: string, milliseconds: number): Duration {
  if (!Number.isFinite(milliseconds) || milliseconds < 0 || milliseconds > MAX_MILLISECONDS)
    throw new TypeError(
      `${caller} takes milliseconds from 0 to ${MAX_MILLISECONDS}, not ${previewValue(milliseconds)}`,
    );
  // As with setTimeout, a millisecond passes at least, so a loop that waits with 0 lets the servers work.
  return Math.round(Math.max(milliseconds, 1) * MILLISECOND);
}
