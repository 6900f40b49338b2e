import timers from "node:timers";
import promised from "node:timers/promises";
import { nodeError } from "../../../crash/library/disk/system-error.ts";
import type { Duration } from "../../../host/time.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { delayOf, IMMEDIATE, Timeout } from "../process/timers.ts";
import type { Patches, RealFunction } from "./patches.ts";

interface SleepOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

type SleepArguments = [delay?: unknown, value?: unknown, options?: SleepOptions];

export function patchTimers(patches: Patches): void {
  for (const owner of [globalThis, timers]) {
    patches.replace(owner, "setTimeout", (node, [run, delay, ...args]: unknown[]) =>
      start(node, delayOf(delay), run, args),
    );
    patches.replace(owner, "setInterval", (node, [run, delay, ...args]: unknown[]) =>
      start(node, delayOf(delay), run, args, true),
    );
    patches.replace(owner, "setImmediate", (node, [run, ...args]: unknown[]) => start(node, IMMEDIATE, run, args));
    for (const name of ["clearTimeout", "clearInterval", "clearImmediate"]) patches.replace(owner, name, clear);
  }
  patches.replace(promised, "setTimeout", (node, [delay, ...rest]: SleepArguments) =>
    sleep(node, delayOf(delay), ...rest),
  );
  patches.replace(promised, "setImmediate", (node, args: [unknown?, SleepOptions?]) => sleep(node, IMMEDIATE, ...args));
  patches.replace(promised, "setInterval", (node, [delay, ...rest]: SleepArguments) =>
    ticks(node, delayOf(delay), ...rest),
  );
  patches.replace(promised.scheduler, "wait", (node, [delay, options]: [unknown, SleepOptions?]) =>
    sleep(node, delayOf(delay), undefined, options),
  );
  patches.replace(promised.scheduler, "yield", (node) => sleep(node, IMMEDIATE));
  patches.replace(AbortSignal, "timeout", (node, [delay]: unknown[]) => {
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
    new Timeout(node, delayOf(delay), abort).unref();
    return controller.signal;
  });
}

function start(node: NodeProcess, delay: Duration, run: unknown, args: unknown[], repeats = false): Timeout {
  if (typeof run !== "function") {
    throw nodeError("ERR_INVALID_ARG_TYPE", 'The "callback" argument must be of type function', TypeError);
  }
  const timeout: Timeout = new Timeout(node, delay, () => void Reflect.apply(run, timeout, args), repeats);
  return timeout;
}

function clear(node: NodeProcess, [timer]: unknown[], real: RealFunction): void {
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === "object") real(timer);
  else node.timers.withId(Number(timer))?.close();
}

export function sleep(
  node: NodeProcess,
  delay: Duration,
  value?: unknown,
  options: SleepOptions = {},
): Promise<unknown> {
  const { signal, ref } = options;
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timeout.close();
      const error = new Error("The operation was aborted", { cause: signal?.reason });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    const timeout = new Timeout(node, delay, () => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    });
    if (ref === false) timeout.unref();
    if (signal?.aborted === true) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}

/** Ticks that a slow reader has missed are made up for, as in Node. */
async function* ticks(node: NodeProcess, delay: Duration, value?: unknown, options?: SleepOptions): AsyncGenerator {
  const { clock } = node.host;
  for (let deadline = clock.monotonic() + delay; ; deadline += delay) {
    yield await sleep(node, Math.max(0, deadline - clock.monotonic()), value, options);
  }
}
