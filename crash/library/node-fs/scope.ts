import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers";
import { spoken, type Said } from "../../../checkers/said.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";

/** One life of a program: what it did to its disk, and what it did elsewhere. */
export interface Life {
  readonly disk: SimulatedDisk;
  /** Where the library makes the current call, if the calls are recorded. */
  caller: string | undefined;
  /** Whether to find out where calls come from, which takes longer than most of them. */
  readonly traced: boolean;
  /** Attempts to change something outside the test's folder, and threads and programs that were started, by their English text. */
  readonly escapes: Map<string, Said>;
  /** The number of calls so far, which decides when timers and the network get a turn. */
  turns: number;
}

interface Scope {
  readonly lives: AsyncLocalStorage<Life>;
  /** The life that began last. Node runs some callbacks without their context, and these belong to it. */
  latest: Life | undefined;
}

const SCOPE = Symbol.for("faultline.scope");

/**
 * Shared by all copies of this module. A program may load it both as an ES module and as CommonJS, and a library may have kept the
 * functions of either copy.
 */
const scope: Scope = ((globalThis as { [SCOPE]?: Scope })[SCOPE] ??= {
  lives: new AsyncLocalStorage<Life>(),
  latest: undefined,
});

/** Timers and the network get a turn after this many calls. */
const MOST_TURNS = 256;

// Fake timers must not stop the disk.
const nextTick = process.nextTick.bind(process);
const nextRound = setImmediate;

export function beginLife(disk: SimulatedDisk, traced: boolean): Life {
  return { disk, caller: undefined, traced, escapes: new Map(), turns: 0 };
}

export function noteEscape(life: Life | undefined, escape: Said): void {
  life?.escapes.set(spoken(escape), escape);
}

/** Runs a program. All its file system calls go to the disk of the given life, also those that it makes later. */
export function live<T>(life: Life, program: () => T): T {
  scope.latest = life;
  return scope.lives.run(life, program);
}

/** Returns the life that the caller belongs to. */
export function currentLife(): Life | undefined {
  return scope.lives.getStore() ?? scope.latest;
}

/** Returns the life that the caller certainly belongs to. Undefined for other tests and the test runner. */
export function certainLife(): Life | undefined {
  return scope.lives.getStore();
}

/** Call this after a test. From then on, calls without a context belong to no life. */
export function endLives(): void {
  scope.latest = undefined;
}

/**
 * Resolves when the next call may run. Most calls do not wait for timers, because the machine's speed would then
 * determine their order. But timers must get a turn sometimes, or a program that polls the disk until a timer fires
 * would never end.
 */
export function nextTurn(life: Life): Promise<void> {
  return new Promise((resolve) => {
    if (++life.turns % MOST_TURNS === 0) nextRound(resolve);
    else nextTick(resolve);
  });
}
