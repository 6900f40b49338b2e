/** Judges by its source what a callback that has not run would have done. */

const ENDS_SOMETHING = /\b(heal|resume|abort|destroy|terminate|close|end|reject)\b/;
const STRINGS = /"[^"\n]*"|'[^'\n]*'|`[^`]*`/g;

/** A call: its function's name, and whether it has no arguments. Vitest writes that of an import as `(0, a.b)()`. */
const CALL = /(?<!\b(?:new|function) [\w$.]*)\b([\w$]+)\)?\((\))?/g;

/** A call that passes on a new error gives up, whatever its function is named. */
const REJECTS = /\b[\w$]+\)?\((?=(new )?[\w$.]*Error\()/g;

/** With an argument, `end` sends something. */
const HARMLESS_CALL =
  /^(heal|resume|abort|destroy|terminate|close|end\(\)|reject|log|clear\w+|forEach|\w*Error|async|function|if|for)(\(\))?$/;

const CHECKS = /\b(assert|expect|throw|await|fetch)\b|\.then\b|[eE]qual\b/;
const ASSERTS = /\b(assert|expect)\b|[eE]qual\(/;
const MUST_NOT_RUN = /\b(fail|unreachable)\b/;

/**
 * Whether a callback only ends a fault or gives up on something: `() => controller.abort()`. If the test is over before
 * it runs, nothing is left untested.
 */
export function onlyEnds(run: unknown): boolean {
  return typeof run === "function" && sourceOnlyEnds(`${run.name} ${String(run)}`);
}

/** Whether this is one of the two functions that a promise's executor gets. They have no name and no source. */
export function settlesPromise(run: unknown): boolean {
  return typeof run === "function" && run.name === "" && String(run).includes("[native code]");
}

/** Like {@link onlyEnds}, for a piece of code. */
export function sourceOnlyEnds(written: string): boolean {
  const source = written.replaceAll(REJECTS, "reject(");
  if (!ENDS_SOMETHING.test(source) || CHECKS.test(written)) return false;
  const calls = [...source.replaceAll(STRINGS, "0").matchAll(CALL)];
  return calls.every(([, name, isBare]) => HARMLESS_CALL.test(`${name}${isBare === undefined ? "" : "()"}`));
}

/** Whether a callback has assertions that are meant to run. */
export function asserts(run: unknown): boolean {
  if (typeof run !== "function") return false;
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
