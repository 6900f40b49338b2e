import type { Clock } from "../../host/clock.ts";
import { MICROSECOND } from "../../host/time.ts";
import type { Kernel } from "../../sim/kernel.ts";
import type { Task } from "../../sim/task.ts";
import { replaceMethod } from "./replace-method.ts";

/** As a number of milliseconds, this would be ten seconds. */
const SHORT = 10 * MICROSECOND;
/** The number of short sleeps that one task may take without a longer one between them. */
const MAX_IN_A_ROW = 10_000;

/**
 * Makes a clock throw if a node keeps sleeping for what was meant as milliseconds. Such a loop takes millions of steps
 * for each simulated second, so the run would seem to hang.
 */
export function refuseShortSleeps(clock: Clock, kernel: Kernel): void {
  const counts = new WeakMap<Task, number>();
  replaceMethod(clock, "sleep", (original, self, [given]) => {
    const duration = given as number;
    const task = kernel.current;
    if (task === undefined) return original.call(self, duration);
    const count = duration > 0 && duration <= SHORT ? (counts.get(task) ?? 0) + 1 : 0;
    counts.set(task, count);
    if (count <= MAX_IN_A_ROW) return original.call(self, duration);
    throw new RangeError(
      `a loop keeps pausing for ${duration} nanoseconds; for milliseconds, write ${duration} * MILLISECOND`,
    );
  });
}
