import timers from "node:timers";
import promised from "node:timers/promises";
import type { Duration } from "../../../host/time.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { delayOf, Immediate, IMMEDIATE, MAX_DELAY, Timeout } from "../process/timers.ts";
import { warn } from "../process/warnings.ts";
import type { Patches, RealFunction } from "./patches.ts";

interface SleepOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

type SleepArguments = [delay?: unknown, value?: unknown, options?: SleepOptions];

const { setTimeout: realSetTimeout } = timers;

export function patchTimers(patches: Patches): void {
  for (const owner of [globalThis, timers]) {
    patches.replace(owner, "setTimeout", (node, [run, delay, ...args]: unknown[]) => start(node, run, args, delay));
    patches.replace(owner, "setInterval", (node, [run, delay, ...args]: unknown[]) =>
      start(node, run, args, delay, true),
    );
    patches.replace(owner, "setImmediate", (node, [run, ...args]: unknown[], real) => {
      // Node throws its own error.
      if (typeof run !== "function") return real(run);
      const immediate: Immediate = new Immediate(node, () => void Reflect.apply(run, immediate, args));
      return immediate;
    });
    for (const name of ["clearTimeout", "clearInterval"]) patches.replace(owner, name, clear);
    patches.replace(owner, "clearImmediate", (_, [immediate]: unknown[], real) =>
      immediate instanceof Timeout ? void immediate.close() : real(immediate),
    );
  }
  // With unusual arguments, Node's function either rejects them, or starts a timer that real-timers.ts takes over.
  patches.replace(promised, "setTimeout", (node, [delay, value, options]: SleepArguments, real) =>
    areUsual(delay, options) ? sleep(node, delayOf(delay), value, options) : real(delay, value, options),
  );
  patches.replace(promised, "setImmediate", (node, [value, options]: [unknown?, SleepOptions?], real) =>
    areUsual(0, options) ? sleep(node, IMMEDIATE, value, options) : real(value, options),
  );
  patches.replace(promised, "setInterval", (node, [delay, value, options]: SleepArguments, real) =>
    areUsual(delay, options) ? ticks(node, delayOf(delay), value, options) : real(delay, value, options),
  );
  patches.replace(promised.scheduler, "wait", (node, [delay, options]: [unknown, SleepOptions?]) =>
    sleep(node, delayOf(delay), undefined, options),
  );
  patches.replace(promised.scheduler, "yield", (node) => sleep(node, IMMEDIATE));
  patches.replace(AbortSignal, "timeout", (node, [delay]: [number], real) => {
    if (!Number.isInteger(delay) || delay < 0 || delay >= 2 ** 32) return real.call(AbortSignal, delay);
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
    new Timeout(node, delayOf(delay), abort).unref();
    return controller.signal;
  });
}

function areUsual(delay: unknown = 0, options: unknown = {}): boolean {
  if (typeof delay !== "number" || delay > MAX_DELAY || typeof options !== "object" || options === null) return false;
  const { signal, ref = true } = options as Record<string, unknown>;
  return typeof ref === "boolean" && (signal === undefined || signal instanceof AbortSignal);
}

function start(node: NodeProcess, run: unknown, args: unknown[], delay: unknown, repeats = false): unknown {
  // Node throws its own error.
  if (typeof run !== "function") return realSetTimeout(run as never);
  const milliseconds = Number(delay);
  if (milliseconds > MAX_DELAY) {
    const message = `${milliseconds} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`;
    warn(node, [message, "TimeoutOverflowWarning"]);
  }
  const fire = (): void => void Reflect.apply(run, timeout, args);
  const timeout = new Timeout(node, delayOf(milliseconds), fire, repeats);
  return timeout;
}

function clear(node: NodeProcess, [timer]: unknown[], real: RealFunction): void {
  if (timer instanceof Immediate) return;
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === "object") real(timer);
  else if (typeof timer === "number" || typeof timer === "string") node.timers.byId.get(Number(timer))?.close();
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
