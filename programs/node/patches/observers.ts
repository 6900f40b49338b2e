/** A `PerformanceObserver` gets the marks and measures of its own process. No garbage is ever collected there. */
import performanceHooks, { PerformanceObserver, type PerformanceEntry } from "node:perf_hooks";
import { outside } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import type { Patches, RealFunction } from "./patches.ts";

interface Options {
  readonly type?: string;
  readonly entryTypes?: readonly string[];
  readonly buffered?: boolean;
}

/** Node would time these entries by the real clock. */
const REAL_TYPES = /^(dns|function|http|net|resource)$/;

export function patchObservers(patches: Patches): void {
  const callbacks = new WeakMap<object, RealFunction>();
  const owners = new WeakMap<object, NodeProcess>();
  const active = new Map<object, { readonly types: readonly string[]; readonly entries: PerformanceEntry[] }>();
  const takeRecords = (observer: object): PerformanceEntry[] => active.get(observer)?.entries.splice(0) ?? [];
  const offer = (observer: object, entry: PerformanceEntry): void => {
    const { types = [], entries = [] } = active.get(observer) ?? {};
    if (owners.get(entry) !== owners.get(observer) || !types.includes(entry.entryType)) return;
    if (entries.push(entry) > 1) return;
    setImmediate(() => {
      const taken = takeRecords(observer);
      if (taken.length > 0) callbacks.get(observer)?.call(observer, listEntries(taken), observer);
    });
  };
  for (const owner of [globalThis, performanceHooks]) {
    patches.replace(owner, "PerformanceObserver", function (this: object, _, [callback]: [RealFunction], real) {
      const observer = Reflect.construct(real, [callback], this.constructor) as object;
      callbacks.set(observer, callback);
      return observer;
    });
  }
  const { prototype } = PerformanceObserver;
  patches.replace(prototype, "observe", function (this: PerformanceObserver, node, [options]: [Options], real) {
    // Node checks the options.
    outside(() => [real.call(this, { ...options, buffered: false }), this.disconnect()]);
    const { type = "", entryTypes: types = [...(active.get(this)?.types ?? []), type], buffered } = options;
    const refused = types.find((each) => REAL_TYPES.test(each));
    if (refused) node.refuse(`observed entries of the type ${refused}`, "but may observe only mark, measure and gc");
    if (!callbacks.has(this)) node.refuse("used a PerformanceObserver from outside", "so create it inside the test");
    owners.set(this, node);
    active.set(this, { types, entries: active.get(this)?.entries ?? [] });
    node.world.cleanUps.push(() => active.delete(this));
    if (buffered === true) for (const entry of performance.getEntriesByType(type as "mark")) offer(this, entry);
  });
  patches.replace(prototype, "disconnect", function (this: object) {
    active.delete(this);
  });
  patches.replace(prototype, "takeRecords", function (this: object) {
    return takeRecords(this);
  });
  for (const name of ["mark", "measure"]) {
    patches.replace(performance, name, (node, args: unknown[], real) => {
      const entry = real.apply(performance, args) as PerformanceEntry;
      owners.set(entry, node);
      for (const observer of active.keys()) offer(observer, entry);
      return entry;
    });
  }
}

function listEntries(entries: PerformanceEntry[]): object {
  entries.sort((one, other) => one.startTime - other.startTime);
  return {
    getEntries: () => [...entries],
    getEntriesByType: (type: string) => entries.filter(({ entryType }) => entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      entries.filter((entry) => entry.name === name && entry.entryType === (type ?? entry.entryType)),
  };
}
