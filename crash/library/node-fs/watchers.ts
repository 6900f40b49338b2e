import { EventEmitter } from "node:events";
import { basename, dirname, relative } from "node:path";
import type { DiskCall } from "../disk/disk-call.ts";
import { isWithin } from "../disk/root.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import { statsOf } from "../disk/stats.ts";
import { encoded, optionsOf } from "./arguments.ts";
import type { Context } from "./sequence.ts";

type Listener = (...args: unknown[]) => void;

/** What `fs.watch` and `fs.watchFile` return. It learns of each change at once, and keeps no process alive. */
class Watcher extends EventEmitter {
  readonly path: string;
  private readonly stop: () => void;

  /** @param notice returns the arguments of the events that a call causes */
  constructor(disk: SimulatedDisk, path: string, notice: (call: DiskCall) => readonly (readonly unknown[])[]) {
    super();
    this.path = path;
    const watcher = (call: DiskCall): void => {
      for (const event of notice(call)) {
        queueMicrotask(() => disk.watchers.has(watcher) && this.emit("change", ...event));
      }
    };
    disk.watchers.add(watcher);
    this.stop = () => disk.watchers.delete(watcher);
  }

  close(): void {
    this.stop();
    queueMicrotask(() => this.emit("close"));
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

function listen(watcher: Watcher, args: readonly unknown[]): Watcher {
  const listener = args.find((each) => typeof each === "function");
  return listener === undefined ? watcher : watcher.on("change", listener as Listener);
}

export function watch({ disk }: Context, given: string, ...args: readonly unknown[]): Watcher {
  disk.stat(given, "watch");
  const path = disk.realpath(given);
  const { recursive, signal } = optionsOf(args[0]);
  const watcher = new Watcher(disk, path, (call) => {
    const type = call.kind === "write" || call.kind === "truncate" || call.kind === "chmod" ? "change" : "rename";
    const changed = "to" in call ? [...(call.kind === "rename" ? [call.path] : []), call.to] : [call.path];
    return changed
      .filter((each) => each === path || (recursive === true ? isWithin(each, path) : dirname(each) === path))
      .map((each) => [type, encoded(each === path ? basename(each) : relative(path, each), args[0])]);
  });
  signal?.addEventListener("abort", () => watcher.close());
  return listen(watcher, args);
}

/** The watchers of `fs.watchFile`, which a program ends by their path. */
const polling = new WeakMap<SimulatedDisk, Watcher[]>();

export function watchFile({ disk }: Context, path: string, ...args: readonly unknown[]): Watcher {
  const look = () => disk.find(path) ?? statsOf(undefined, 0);
  let known = look();
  const watcher = new Watcher(disk, path, () => {
    const before = known;
    known = look();
    return (["ino", "size", "mode", "mtimeMs"] as const).some((name) => known[name] !== before[name])
      ? [[known, before]]
      : [];
  });
  polling.set(disk, [...(polling.get(disk) ?? []), watcher]);
  return listen(watcher, args);
}

export function unwatchFile({ disk }: Context, path: string, listener?: Listener): void {
  for (const watcher of polling.get(disk) ?? []) {
    if (watcher.path !== path) continue;
    if (listener === undefined || watcher.listeners("change").includes(listener)) watcher.close();
  }
}
