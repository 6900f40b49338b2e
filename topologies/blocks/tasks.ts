import type { Condition } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import type { Duration } from "../../host/time.ts";
import { checkDuration, checkHost, misuseError } from "./misuse.ts";

/** Starts a task that runs `step` at once and then repeatedly until the node stops, with `pause` between the runs. */
export function every(host: Host, name: string, pause: Duration, step: () => unknown): void {
  const usage = "every(host, name, pause, step)";
  checkHost(usage, host);
  if (typeof (step as unknown) !== "function") throw misuseError(usage, "a function as its fourth argument", step);
  checkDuration(usage, pause);
  host.spawn(name, async () => {
    while (!host.stop.requested) {
      await step();
      await host.clock.sleep(pause);
    }
  });
}

/** Waits until `holds` returns true, and checks after each `changed.notify()`. Returns false after the timeout. */
export async function waitUntil(
  host: Host,
  changed: Condition,
  holds: () => boolean,
  timeout: Duration,
): Promise<boolean> {
  const usage = "waitUntil(host, changed, holds, timeout)";
  if (typeof (holds as unknown) !== "function") throw misuseError(usage, "a function as its third argument", holds);
  if (holds()) return true;
  checkDuration(usage, timeout);
  const wait = { isOver: false };
  const timer = host.clock.timer(timeout, () => {
    wait.isOver = true;
    changed.notify();
  });
  while (!wait.isOver && !holds()) await changed.wait();
  timer.cancel();
  return holds();
}
