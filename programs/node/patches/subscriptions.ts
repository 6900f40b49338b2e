/** Tracing libraries register callbacks with Node itself. These must end with the run whose program has made them. */
import asyncHooks, { type AsyncHook } from "node:async_hooks";
import { channel, subscribe, unsubscribe, type Channel } from "node:diagnostics_channel";
import v8 from "node:v8";
import { currentProcess } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import type { Patches, RealFunction } from "./patches.ts";

export function patchSubscriptions(patches: Patches): void {
  patches.replace(asyncHooks, "createHook", ({ world }, args: unknown[], real) => {
    const hook = real(...args) as AsyncHook;
    world.cleanUps.push(() => hook.disable());
    return hook;
  });
  // Programs get a copy of `promiseHooks`. Node uses the original itself, and stopping its hooks would abort it.
  const { promiseHooks } = v8;
  patches.perProcess(v8, "promiseHooks", ({ world }) => {
    const stopping = (name: string) => (hook: unknown) => {
      const stop = (Reflect.get(promiseHooks, name) as RealFunction)(hook) as () => void;
      world.cleanUps.push(stop);
      return stop;
    };
    return Object.fromEntries(Object.keys(promiseHooks).map((name) => [name, stopping(name)]));
  });
  patchChannels(patches);
}

/**
 * All processes share Node's diagnostics channels. A tracer must get only the events of its own process, or it would
 * report and change the requests of other nodes, even after a kill. The test may watch all nodes.
 */
function patchChannels(patches: Patches): void {
  const prototype = activeChannelPrototype();
  const confined = new WeakMap<RealFunction, RealFunction>();
  const confine = (node: NodeProcess, callback: RealFunction): RealFunction => {
    if (typeof callback !== "function" || node.node.isTest) return callback;
    const own: RealFunction = (...args) => (currentProcess() === node ? callback(...args) : undefined);
    if (!confined.has(callback)) confined.set(callback, own);
    return confined.get(callback) ?? own;
  };
  patches.replace(prototype, "subscribe", function (this: Channel, node, [listener]: [RealFunction], real) {
    const own = confine(node, listener);
    node.world.cleanUps.push(() => unsubscribe(this.name, own));
    return real.call(this, own);
  });
  patches.replace(prototype, "unsubscribe", function (this: Channel, node, [listener]: [RealFunction], real) {
    return real.call(this, confine(node, listener));
  });
  patches.replace(prototype, "bindStore", function (this: Channel, node, [store, map]: [never, RealFunction], real) {
    node.world.cleanUps.push(() => this.unbindStore(store));
    return real.call(this, store, confine(node, map));
  });
}

/** Every subscription passes through the class that a channel has while somebody listens. Node does not export it. */
function activeChannelPrototype(): object {
  const name = Symbol("unused");
  const own = channel(name);
  const listener = (): void => undefined;
  subscribe(name, listener);
  const prototype = Object.getPrototypeOf(own) as object;
  unsubscribe(name, listener);
  return prototype;
}
