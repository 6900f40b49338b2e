/** Judges by its source what a callback that has not run would have done. */
import type { RealFunction } from "../patches/patches.ts";

const ENDS_SOMETHING = /\b(heal|resume|abort|destroy|terminate|close|end|reject)\b/;
const CHECKS = /\b(assert|expect|throw|await|fetch)\b|\.then\b|[eE]qual\b/;
const ASSERTS = /\b(assert|expect)\b|[eE]qual\(/;
const MUST_NOT_RUN = /\b(fail|unreachable)\b/;

/**
 * Whether a callback only ends a fault or gives up on something: `() => controller.abort()`. If the test is over before
 * it runs, nothing is left untested.
 */
export function onlyEnds(run: unknown): boolean {
  if (typeof run !== "function") return false;
  const source = `${run.name} ${String(run)}`;
  return ENDS_SOMETHING.test(source) && !CHECKS.test(source);
}

/** Whether a callback has assertions that are meant to run. */
export function asserts(run: RealFunction): boolean {
  const source = String(run);
  return ASSERTS.test(source) && !MUST_NOT_RUN.test(source);
}

/** Returns a list that gets each callback that is passed to a promise's `then`. */
export function sequelsOf(promise: Promise<unknown>): readonly unknown[] {
  const sequels: unknown[] = [];
  const then = (...args: Parameters<Promise<unknown>["then"]>): Promise<unknown> => {
    sequels.push(args[0]);
    return Promise.prototype.then.apply(promise, args);
  };
  Reflect.defineProperty(promise, "then", { value: then, configurable: true, writable: true });
  return sequels;
}
