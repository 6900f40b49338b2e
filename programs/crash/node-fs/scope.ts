/** Tracks which simulated process makes each `node:fs` call, so that even a call from a later callback reaches that process's disk. */
import { AsyncLocalStorage } from "node:async_hooks";
import fs from "node:fs";
import { setImmediate } from "node:timers";
import { formatMessage, type Translatable } from "../../../host/text/translatable.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import { UNKNOWN_CALLERS, type Callers } from "./call-site.ts";
import type { Style } from "./sequence.ts";

/** Something that a program did beyond the reach of the simulation. */
export interface Escape {
  readonly text: Translatable;
  /** Whether it is known to concern the test's folder. The test then proves nothing. */
  readonly concernsFolder: boolean;
}

/** What a process needs that runs on a simulated machine with virtual time, and not in a crash test. */
export interface ProcessMachine {
  /** Whether an absolute path lies on the machine's disk. */
  owns(path: string): boolean;
  /** Throws what Node's function of this name, without "Sync", throws for invalid arguments. */
  checkArguments(name: string, style: Style, args: readonly unknown[]): void;
  /** Called when that function has ended. @param error undefined if it has succeeded */
  noteResult?(name: string, error: unknown): void;
  /** Adds or removes a reason for the process to stay alive, like `ref` and `unref` of a handle. */
  keepAliveFor(reason: object, keeps: boolean): void;
  /** Resolves after the simulated latency of one disk call. @param target the first argument of the call */
  nextTurn(target: unknown): Promise<void>;
  /**
   * Fails the test because the process did something with a real file, such as "tried to change /etc/hosts", or for
   * another reason.
   */
  refuse(userAction: string, reason?: string): never;
}

/** One run of a program, from its start to its end or its crash. */
export interface SimulatedProcess {
  readonly disk: SimulatedDisk;
  /** The lines of the library that make the current call, if it is traced. */
  callers: Callers;
  /** Whether to capture the stack of each call, which takes longer than most calls do. */
  traced: boolean;
  /** The escapes, keyed by their English text. All processes of a test share this map. */
  readonly escapes: Map<string, Escape>;
  /** The number of calls so far, which decides when timers and the network get a turn. */
  turns: number;
  /** The number of asynchronous calls that have begun and not ended. */
  pending: number;
  /** Whether the program is inside a synchronous call. */
  isSynchronous: boolean;
  /** The working directory, if the program has changed it to a simulated folder. */
  cwd: string | undefined;
  /** Ends the program with an error. */
  fail: (error: unknown) => void;
  readonly machine?: ProcessMachine;
}

interface Scope {
  readonly storage: AsyncLocalStorage<SimulatedProcess | undefined>;
  /** The most recently started process. Callbacks that Node runs without an async context are attributed to it. */
  latest: SimulatedProcess | undefined;
  /** Returns the process that is running now, while a simulation of several machines decides that. */
  running?: (() => SimulatedProcess | undefined) | undefined;
}

const SCOPE = Symbol.for("faultline.scope");

/**
 * Shared by all copies of this module. A program may load it both as an ES module and as CommonJS, and a library may
 * have kept the functions of either copy. It hangs on `node:fs`, because Jest clears global variables while those
 * functions live on.
 */
const scope: Scope = ((fs as { [SCOPE]?: Scope })[SCOPE] ??= {
  storage: new AsyncLocalStorage<SimulatedProcess | undefined>(),
  latest: undefined,
});

/** Timers and the network get a turn after this many calls. */
const MAX_TURNS = 256;

// Keep the real functions, so that fake timers in the user's test do not stall file system calls.
const nextTick = process.nextTick.bind(process);
const nextRound = setImmediate;

export function beginProcess(disk: SimulatedDisk, escapes = new Map<string, Escape>()): SimulatedProcess {
  return {
    disk,
    callers: UNKNOWN_CALLERS,
    traced: false,
    escapes,
    turns: 0,
    pending: 0,
    isSynchronous: false,
    cwd: undefined,
    fail: () => undefined,
  };
}

export function noteEscape(
  simulatedProcess: SimulatedProcess | undefined,
  text: Translatable,
  concernsFolder = false,
): void {
  const key = formatMessage(text);
  if (concernsFolder || simulatedProcess?.escapes.has(key) === false)
    simulatedProcess?.escapes.set(key, { text, concernsFolder });
}

/** Runs a program. All its file system calls go to the disk of the given process, also those that it makes later. */
export function live<T>(simulatedProcess: SimulatedProcess, program: () => T): T {
  scope.latest = simulatedProcess;
  return scope.storage.run(simulatedProcess, program);
}

/** Like {@link callingProcess}, but falls back to the latest process if the call has lost its async context. */
export function callingOrLatestProcess(): SimulatedProcess | undefined {
  return callingProcess() ?? scope.latest;
}

/** Returns the simulated process that made this call; undefined outside a crash test. */
export function callingProcess(): SimulatedProcess | undefined {
  return scope.running?.() ?? scope.storage.getStore();
}

/** Sets the function by which a simulation identifies the calling process. Pass undefined to remove it. */
export function attributeCalls(running: Scope["running"]): void {
  scope.running = running;
}

/** Runs something whose calls and callbacks must not belong to the calling process. */
export function outsideOfProcesses<T>(action: () => T): T {
  const { running } = scope;
  scope.running = undefined;
  try {
    return scope.storage.run(undefined, action);
  } finally {
    scope.running = running;
  }
}

/** Call this after a test. From then on, calls without a context belong to no process. */
export function endProcesses(): void {
  scope.latest = undefined;
}

/** Disables the AsyncLocalStorage until the next program runs. Before Node 24, it slows every promise while enabled. */
export function releaseContexts(): void {
  scope.storage.disable();
}

/**
 * Resolves when the next call may run. Most calls do not wait for timers, because the machine's speed would then
 * determine their order. But timers must get a turn sometimes, or a program that polls the disk until a timer fires
 * would never end.
 */
export function nextTurn(simulatedProcess: SimulatedProcess, target?: unknown): Promise<void> {
  if (simulatedProcess.machine !== undefined) return simulatedProcess.machine.nextTurn(target);
  return new Promise((resolve) => {
    if (++simulatedProcess.turns % MAX_TURNS === 0) nextRound(resolve);
    else nextTick(resolve);
  });
}

/** Resolves when all that is ready to run has run, including timers that are due. */
export function nextEventLoopRound(): Promise<void> {
  return new Promise((resolve) => nextRound(resolve));
}
