/** Checks how a building block is used, at the user's call, so that the error has that line in its stack. */
import type { Host } from "../../host/host.ts";
import { previewValue } from "../preview-value.ts";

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

/**
 * Returns a function that makes a promise throw if it is used as its result. Otherwise a field of that result would be
 * undefined, and the node would quietly do the wrong thing. Awaiting the promise works and takes as long as before.
 *
 * @param host given for replies, whose fields are not known before they arrive
 */
export function createAwaitCheck(call: string, host?: Host): <Result>(promise: Promise<Result>) => Promise<Result> {
  const prototype = new Proxy(Object.create(Promise.prototype) as object, {
    get(target, key, promise: Promise<unknown>): unknown {
      const isConversion = key === Symbol.toPrimitive || key === Symbol.iterator;
      if (key in target || (typeof key === "symbol" && !isConversion)) return Reflect.get(target, key);
      const isField = typeof key === "string" && key !== "toJSON";
      const use = isField ? `'${key}'` : "its result";
      const error = new TypeError(`${call} returns a promise; await it before you use ${use}`);
      if (host === undefined || !isField || key in Array.prototype) throw error;
      // A design may mark its promises with fields of its own, such as `settled`. Only the reply tells which was meant.
      const check = (reply: unknown): void => {
        if (key in Object(reply) && !Object.hasOwn(promise, key)) host.spawn(call, () => Promise.reject(error));
      };
      void promise.then(check, () => undefined);
      return undefined;
    },
  });
  return (promise) => Object.setPrototypeOf(promise, prototype) as typeof promise;
}
