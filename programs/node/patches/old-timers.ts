/** Until Node 22, any object with the method `_onTimeout` could be made a timer. */
import timers from "node:timers";
import type { NodeProcess } from "../process/node-process.ts";
import { delayOf, MAX_DELAY, Timeout } from "../process/timers.ts";
import { warn, warnOnce } from "../process/warnings.ts";
import type { Patches, RealFunction } from "./patches.ts";

interface Enrolled {
  _idleTimeout?: number;
  _onTimeout?(): void;
}

const substitutes = new WeakMap<Enrolled, Timeout>();

export function patchOldTimers(patches: Patches): void {
  const functions = [
    ["enroll", "DEP0095", enroll],
    ["unenroll", "DEP0096", unenroll],
    ["active", "DEP0126", start],
    ["_unrefActive", "DEP0127", (node: NodeProcess, args: [Enrolled]) => start(node, args)?.unref()],
  ] as const;
  for (const [name, code, simulated] of functions) {
    patches.replaceIfPresent(timers, name, (node, args: never, real) => {
      warnOnce(node, `timers.${name}() is deprecated.`, code);
      simulated(node, args, real);
    });
  }
}

function enroll(node: NodeProcess, [item, delay]: [Enrolled, number], real: RealFunction): void {
  if (typeof delay !== "number" || !Number.isFinite(delay) || delay < 0) real({}, delay);
  if (delay > MAX_DELAY) {
    const message = `${delay} does not fit into a 32-bit signed integer.\nTimer duration was truncated to ${MAX_DELAY}.`;
    warn(node, [message, "TimeoutOverflowWarning"]);
  }
  unenroll(node, [item]);
  item._idleTimeout = Math.min(delay, MAX_DELAY);
}

function unenroll(_: NodeProcess, [item]: [Enrolled]): void {
  (item instanceof Timeout ? item : substitutes.get(item))?.close();
  item._idleTimeout = -1;
}

function start(node: NodeProcess, [item]: [Enrolled]): Timeout | undefined {
  if (item instanceof Timeout) return item.refresh().ref();
  if (item._idleTimeout === undefined || item._idleTimeout < 0) return undefined;
  const timeout = new Timeout(node, delayOf(item._idleTimeout), () => item._onTimeout?.());
  substitutes.get(item)?.close();
  substitutes.set(item, timeout);
  // Node links the object into a list, by which old libraries tell that it is active.
  Object.assign(item, { _idleStart: timeout._idleStart, _idleNext: timeout, _idlePrev: timeout });
  return timeout;
}
