/** Tracing libraries register callbacks with Node itself. These must end with the run whose program has made them. */
import asyncHooks, { type AsyncHook } from "node:async_hooks";
import { channel, subscribe, unsubscribe, type Channel } from "node:diagnostics_channel";
import v8 from "node:v8";
import type { Patches, RealFunction } from "./patches.ts";

export function patchSubscriptions(patches: Patches): void {
  patches.replace(asyncHooks, "createHook", ({ world }, args: unknown[], real) => {
    const hook = real(...args) as AsyncHook;
    world.cleanUps.push(() => hook.disable());
    return hook;
  });
  // Node keeps contexts through the same object, and stopping those hooks would abort the process. So make a copy.
  const { promiseHooks } = v8;
  patches.perProcess(v8, "promiseHooks", ({ world }) => {
    const stopping = (name: string) => (hook: unknown) => {
      const stop = (Reflect.get(promiseHooks, name) as RealFunction)(hook) as () => void;
      world.cleanUps.push(stop);
      return stop;
    };
    return Object.fromEntries(Object.keys(promiseHooks).map((name) => [name, stopping(name)]));
  });
  const prototype = activeChannelPrototype();
  for (const [name, opposite] of Object.entries({ subscribe: "unsubscribe", bindStore: "unbindStore" })) {
    patches.replace(prototype, name, function (this: Channel, { world }, args: unknown[], real) {
      world.cleanUps.push(() => (Reflect.get(this, opposite) as RealFunction).call(this, args[0]));
      return real.apply(this, args);
    });
  }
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
