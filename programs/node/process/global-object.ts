import { currentProcess } from "./current.ts";
import type { NodeProcess } from "./node-process.ts";

/** What each process has added to its `globalThis`, or changed there. */
const stores = new WeakMap<NodeProcess, object>();

/** The getters through which bare names reach those stores, each with whether Node has such a global too. */
const forwarders = new WeakMap<object, boolean>();

/**
 * Returns the `globalThis` of a process. It reads Node's globals, and keeps what the program writes apart from other
 * processes. Symbols are never shared: libraries keep their singletons under them, such as the connection pool of
 * `fetch`.
 */
export function globalObjectFor(node: NodeProcess): object {
  const store = {};
  stores.set(node, store);
  const isShared = (key: string | symbol): boolean =>
    typeof key === "string" &&
    !Object.hasOwn(store, key) &&
    key in globalThis &&
    forwarders.get(getterOf(key)) !== false;
  const proxy: object = new Proxy(store, {
    get(_, key): unknown {
      if (key === "global" || key === "globalThis") return proxy;
      return Reflect.get(isShared(key) ? globalThis : store, key);
    },
    has: (_, key) => key in store || isShared(key),
    set(_, key, value) {
      forward(key);
      return Reflect.set(store, key, value);
    },
    defineProperty(_, key, descriptor) {
      forward(key);
      return Reflect.defineProperty(store, key, descriptor);
    },
    ownKeys: () => [...Reflect.ownKeys(globalThis).filter(isShared), ...Reflect.ownKeys(store)],
    getOwnPropertyDescriptor(_, key) {
      if (!isShared(key)) return Reflect.getOwnPropertyDescriptor(store, key);
      const shared = Reflect.getOwnPropertyDescriptor(globalThis, key);
      return shared && { ...shared, configurable: true };
    },
  });
  return proxy;
}

function getterOf(key: string): object {
  return (Object.getOwnPropertyDescriptor(globalThis, key) as { readonly get?: object } | undefined)?.get ?? Object;
}

/**
 * After `globalThis.x = 1`, a bare `x` must be 1 in that process. The end of the run takes the getter away
 * (built-ins.ts).
 */
function forward(key: string | symbol): void {
  if (typeof key === "symbol" || forwarders.has(getterOf(key))) return;
  const shared = Object.getOwnPropertyDescriptor(globalThis, key);
  const fallback = Object.defineProperty({}, key, shared ?? { writable: true });
  const storeNow = (): object | undefined => {
    const node = currentProcess();
    return node && stores.get(node);
  };
  const get = (): unknown => {
    const store = storeNow();
    return store !== undefined && Object.hasOwn(store, key)
      ? Reflect.get(store, key)
      : Reflect.get(fallback, key, globalThis);
  };
  const set = (value: unknown): void => void Reflect.set(storeNow() ?? fallback, key, value);
  forwarders.set(get, shared !== undefined);
  Reflect.defineProperty(globalThis, key, { get, set, configurable: true });
}
