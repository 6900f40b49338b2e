import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers";
import { formatMessage, type Translatable } from "../../../checkers/translatable.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";

/** One life of a program: what it did to its disk, and what it did elsewhere. */
export interface SimulatedProcess {
  readonly disk: SimulatedDisk;
  /** Where the library makes the current call, if the calls are recorded. */
  caller: string | undefined;
  /** Whether to find out where calls come from, which takes longer than most of them. */
  readonly traced: boolean;
  /** Attempts to change something outside the test's folder, and threads and programs that were started, by their English text. */
  readonly escapes: Map<string, Translatable>;
  /** The number of calls so far, which decides when timers and the network get a turn. */
  turns: number;
}

interface Scope {
  readonly incarnations: AsyncLocalStorage<SimulatedProcess>;
  /** The life that began last. Node runs some callbacks without their context, and these belong to it. */
  latest: SimulatedProcess | undefined;
}

const SCOPE = Symbol.for("faultline.scope");

/**
 * Shared by all copies of this module. A program may load it both as an ES module and as CommonJS, and a library may have kept the
 * functions of either copy.
 */
const scope: Scope = ((globalThis as { [SCOPE]?: Scope })[SCOPE] ??= {
  incarnations: new AsyncLocalStorage<SimulatedProcess>(),
  latest: undefined,
});

/** Timers and the network get a turn after this many calls. */
const MAX_TURNS = 256;

// Fake timers must not stop the disk.
const nextTick = process.nextTick.bind(process);
const nextRound = setImmediate;

export function beginIncarnation(disk: SimulatedDisk, traced: boolean): SimulatedProcess {
  return { disk, caller: undefined, traced, escapes: new Map(), turns: 0 };
}

export function noteEscape(incarnation: SimulatedProcess | undefined, escape: Translatable): void {
  incarnation?.escapes.set(formatMessage(escape), escape);
}

/** Runs a program. All its file system calls go to the disk of the given life, also those that it makes later. */
export function live<T>(incarnation: SimulatedProcess, program: () => T): T {
  scope.latest = incarnation;
  return scope.incarnations.run(incarnation, program);
}

/** Returns the life that the caller belongs to. */
export function currentIncarnation(): SimulatedProcess | undefined {
  return scope.incarnations.getStore() ?? scope.latest;
}

/** Returns the life that the caller certainly belongs to. Undefined for other tests and the test runner. */
export function callingProcess(): SimulatedProcess | undefined {
  return scope.incarnations.getStore();
}

/** Call this after a test. From then on, calls without a context belong to no life. */
export function endIncarnations(): void {
  scope.latest = undefined;
}

/**
 * Resolves when the next call may run. Most calls do not wait for timers, because the machine's speed would then
 * determine their order. But timers must get a turn sometimes, or a program that polls the disk until a timer fires
 * would never end.
 */
export function nextTurn(incarnation: SimulatedProcess): Promise<void> {
  return new Promise((resolve) => {
    if (++incarnation.turns % MAX_TURNS === 0) nextRound(resolve);
    else nextTick(resolve);
  });
}
