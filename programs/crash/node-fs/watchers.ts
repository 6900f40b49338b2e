/** Implements `fs.watch` and `fs.watchFile` for the simulated disk. */
import { EventEmitter, on } from "node:events";
import fs, { type Stats } from "node:fs";
import { basename, dirname, relative } from "node:path";
import { isWithin } from "../../files/resolve-path.ts";
import type { DiskCall } from "../disk/disk-call.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import { statsOf } from "../disk/stats.ts";
import { checkSignal, encoded, optionsOf } from "./arguments.ts";
import { callingProcess } from "./scope.ts";
import type { Context } from "./sequence.ts";

type Listener = (...args: unknown[]) => void;

/**
 * What `fs.watch` and `fs.watchFile` return. It learns at once of each change of the simulated disk. Real files are
 * taken to stay as they are.
 */
class Watcher extends EventEmitter {
  private readonly disk: SimulatedDisk;
  private readonly observe: (call: DiskCall) => void;
  /** A watcher keeps its process alive on a simulated machine, but not in a crash test. */
  private readonly machine = callingProcess()?.machine;

  /** @param notice returns the arguments of the events that a call causes */
  constructor(disk: SimulatedDisk, given: unknown, notice: (call: DiskCall) => readonly (readonly unknown[])[]) {
    super();
    this.disk = disk;
    this.observe = (call) => notice(call).forEach((event) => this.report(event));
    disk.watchers.add(this.observe);
    if (optionsOf(given).persistent !== false) this.ref();
  }

  get isOpen(): boolean {
    return this.disk.watchers.has(this.observe);
  }

  report(event: readonly unknown[]): void {
    queueMicrotask(() => this.isOpen && this.emit("change", ...event));
  }

  close(): void {
    this.end("close");
  }

  stop(): void {
    this.end("stop");
  }

  ref(): this {
    this.machine?.keepAliveFor(this, this.isOpen);
    return this;
  }

  unref(): this {
    this.machine?.keepAliveFor(this, false);
    return this;
  }

  private end(event: string): void {
    if (this.disk.watchers.delete(this.observe)) queueMicrotask(() => this.emit(event));
    this.unref();
  }
}

function listen(watcher: Watcher, args: readonly unknown[]): Watcher {
  const listener = args.find((each) => typeof each === "function");
  return listener === undefined ? watcher : watcher.on("change", listener as Listener);
}

export function watch({ disk, isReal }: Context, given: string, ...args: readonly unknown[]): Watcher {
  if (isReal !== true) disk.stat(given, "watch");
  const path = isReal === true ? fs.realpathSync.native(given) : disk.realpath(given);
  const { recursive, signal } = optionsOf(args[0]);
  const watcher = new Watcher(disk, args[0], (call) => {
    const type = call.kind === "write" || call.kind === "truncate" || call.kind === "chmod" ? "change" : "rename";
    const changed = "to" in call ? [...(call.kind === "rename" ? [call.path] : []), call.to] : [call.path];
    return changed
      .filter((each) => each === path || (recursive === true ? isWithin(each, path) : dirname(each) === path))
      .map((each) => [type, encoded(each === path ? basename(each) : relative(path, each), args[0])]);
  });
  if (signal?.aborted === true) watcher.close();
  signal?.addEventListener("abort", () => watcher.close());
  return listen(watcher, args);
}

/** Does what `watch` of `fs.promises` does. @param start starts a watcher, or throws for invalid arguments */
export async function* changesOf(start: () => fs.FSWatcher, given: unknown): AsyncGenerator<object> {
  const watcher = start();
  try {
    const { signal } = optionsOf(given);
    checkSignal(signal);
    for await (const event of on(watcher, "change", signal === undefined ? {} : { signal })) {
      const [eventType, filename] = event as unknown[];
      yield { eventType, filename };
    }
  } finally {
    watcher.close();
  }
}

/** The watchers of `fs.watchFile` by their paths. Each path has one, which all its listeners share. */
const polling = new WeakMap<SimulatedDisk, Map<string, Watcher>>();

export function watchFile({ disk, isReal }: Context, path: string, ...args: readonly unknown[]): Watcher {
  const watchers = polling.get(disk) ?? new Map<string, Watcher>();
  const present = watchers.get(path);
  if (present?.isOpen === true) return listen(present, args);
  const real = isReal === true && fs.existsSync(path) ? fs.statSync(path) : undefined;
  const look = (): Stats => real ?? disk.find(path) ?? statsOf(undefined, 0);
  let known = look();
  const watcher = new Watcher(disk, args[0], () => {
    const before = known;
    known = look();
    return (["ino", "size", "mode", "mtimeMs"] as const).some((name) => known[name] !== before[name])
      ? [[known, before]]
      : [];
  });
  // Node reports once that a file is missing.
  if (known.mode === 0) watcher.report([known, known]);
  polling.set(disk, watchers.set(path, watcher));
  return listen(watcher, args);
}

export function unwatchFile({ disk }: Context, path: string, listener?: Listener): void {
  const watcher = polling.get(disk)?.get(path);
  if (listener === undefined) watcher?.removeAllListeners("change");
  else watcher?.off("change", listener);
  if (watcher?.listenerCount("change") === 0) watcher.stop();
}
