import performanceHooks, { createHistogram } from "node:perf_hooks";
import { outside } from "../process/current.ts";
import type { Patches } from "./patches.ts";

/** Like Node's own, the histogram records the time between the ticks of a timer. So it shows a pause of the process. */
export function patchLoopDelay(patches: Patches): void {
  patches.replace(performanceHooks, "monitorEventLoopDelay", (node, args: [{ resolution?: number }?], real) => {
    // Node checks the options.
    outside(() => real(...args));
    const histogram = createHistogram();
    let timer: NodeJS.Timeout | undefined;
    const enable = (): boolean => {
      if (timer !== undefined) return false;
      let last: number | undefined;
      const tick = (): void => {
        const now = node.readClock().monotonic();
        if (last !== undefined && now > last) histogram.record(now - last);
        last = now;
      };
      timer = setInterval(tick, args[0]?.resolution ?? 10).unref();
      return true;
    };
    const disable = (): boolean => {
      if (timer === undefined) return false;
      clearInterval(timer);
      timer = undefined;
      return true;
    };
    return Object.assign(histogram, { enable, disable, [Symbol.dispose]: () => void disable() });
  });
}
