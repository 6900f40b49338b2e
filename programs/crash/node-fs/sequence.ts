import type { SimulatedDisk } from "../disk/simulated-disk.ts";

/** How a function of Node returns its result. */
export type Style = "sync" | "callback" | "promise";

/** What an operation works on, and which of Node's three functions of its name was called. */
export interface Context {
  readonly disk: SimulatedDisk;
  readonly style: Style;
  /** Whether the path is on the real disk. Only the watch functions and opendir are called with real paths. */
  readonly isReal?: boolean;
}

/**
 * A function of `node:fs` that makes several system calls, as `writeFile` opens, writes and closes. It yields between the system calls, so
 * that other operations can run. It can also yield a promise to wait for the result of that promise.
 */
export type Sequence<T = unknown> = Generator<unknown, T, unknown>;
