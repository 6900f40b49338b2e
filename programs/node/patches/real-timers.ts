/**
 * Node's own modules, test runners and some libraries start timers through functions that they have kept since before
 * the test. Such a timer is stopped before it can fire, and a simulated one takes its place.
 */
import timers from "node:timers";
import type { NodeProcess } from "../process/node-process.ts";
import { delayOf, Immediate, Timeout } from "../process/timers.ts";
import type { RealFunction } from "./patches.ts";

const { clearTimeout, clearImmediate } = timers;

/** The private members of Node's timers that matter here. */
interface RealTimeout extends NodeJS.Timeout {
  readonly _destroyed: boolean;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
  readonly _timerArgs: unknown[] | undefined;
  /** Node sets it to null when the timer is cleared, also a second time. */
  _onTimeout: RealFunction;
}

interface RealImmediate extends NodeJS.Immediate {
  readonly _destroyed: boolean;
  readonly _argv: unknown[] | undefined;
}

/** The simulated timer of each real one. A refreshed timer is adopted again, and its old substitute must stop. */
const substitutes = new WeakMap<RealTimeout, Timeout>();

/** Call this at the end of the job that has started the timer. It may have been cleared by then. */
export function adoptTimeout(node: NodeProcess, resource: object): void {
  const real = resource as RealTimeout;
  const { _destroyed: isCleared, _idleTimeout: delay, _repeat: repeat, _onTimeout: run, _timerArgs: args } = real;
  if (isCleared) return;
  clearTimeout(real);
  Object.assign(real, { _onTimeout: run, _idleTimeout: delay, _timerArgs: args });
  const fire = (): void => {
    if (real._onTimeout === run) run.apply(real, args ?? []);
    else substitute.close();
  };
  const substitute: Timeout = new Timeout(node, delayOf(delay), fire, Boolean(repeat));
  // An object that the old `timers.active` has made a timer has no methods.
  if ("hasRef" in resource && !real.hasRef()) substitute.unref();
  substitutes.get(real)?.close();
  substitutes.set(real, substitute);
}

export function adoptImmediate(node: NodeProcess, resource: object): void {
  const real = resource as RealImmediate;
  const run = Reflect.get(real, "_onImmediate") as RealFunction;
  if (real._destroyed) return;
  const args = real._argv ?? [];
  clearImmediate(real);
  new Immediate(node, () => void run.apply(real, args));
}
