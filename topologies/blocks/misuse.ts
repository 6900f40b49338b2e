/** Checks how a building block is used, at the user's call, so that the error has that line in its stack. */
import type { Host } from "../../host/host.ts";
import { shortLived } from "../../host/short-lived.ts";
import { previewValue } from "../operations/preview-value.ts";

/** Returns the error for wrong arguments. @param usage a correct call, such as "log.read(key)" */
export function misuseError(usage: string, expected: string, given: unknown): TypeError {
  return new TypeError(`${usage} takes ${expected}, not ${previewValue(given)}`);
}

export function checkHost(usage: string, host: unknown): void {
  if (typeof (host as Partial<Host> | null | undefined)?.spawn !== "function")
    throw misuseError(usage, "the node's host as its first argument", host);
}

export function checkDuration(usage: string, duration: number): void {
  if (!Number.isSafeInteger(duration) || duration < 0)
    throw misuseError(usage, "a duration in whole nanoseconds, such as 100 * MILLISECOND", duration);
}

/** @param host given for replies, whose fields are not known before they arrive */
export type AwaitCheck = <Result>(promise: Promise<Result>, host?: Host) => Promise<Result>;

const HOST = Symbol("host");

interface CheckedPromise extends Promise<unknown> {
  /** A function, so that a design which prints the promise does not print the whole simulation. */
  [HOST]?: () => Host;
}

/**
 * Returns a function that makes a promise throw if it is used as its result. Otherwise a field of that result would be
 * undefined, and the node would quietly do the wrong thing. Awaiting the promise works and takes as long as before.
 *
 * Call this once, and not for each start of a node. Each further prototype makes V8 slower wherever it meets promises.
 */
export function createAwaitCheck(call: string): AwaitCheck {
  const trap = new Proxy(Object.create(Promise.prototype) as object, {
    get(target, key, promise: CheckedPromise): unknown {
      const isConversion = key === Symbol.toPrimitive || key === Symbol.iterator;
      if (key in target || (typeof key === "symbol" && !isConversion)) return Reflect.get(target, key);
      const isField = typeof key === "string" && key !== "toJSON";
      const use = isField ? `'${key}'` : "its result";
      const error = new TypeError(`${call} returns a promise; await it before you use ${use}`);
      const host = promise[HOST]?.();
      if (host === undefined || !isField || key in Array.prototype) throw error;
      // A design may mark its promises with fields of its own, such as `settled`. Only the reply tells which was meant.
      const check = (reply: unknown): void => {
        if (key in Object(reply) && !Object.hasOwn(promise, key)) host.spawn(call, () => Promise.reject(error));
      };
      void promise.then(check, () => undefined);
      return undefined;
    },
  });
  // Each `await` reads `constructor`, and finds it here without the slow proxy.
  const prototype = Object.create(trap, { constructor: { value: Promise, writable: true } }) as object;
  return (promise, host) => {
    if (host !== undefined) (promise as CheckedPromise)[HOST] = shortLived(() => host);
    return Object.setPrototypeOf(promise, prototype) as typeof promise;
  };
}
