import { inspect, isDeepStrictEqual } from "node:util";
import { msg, type Translatable } from "../../checkers/translatable.ts";
import { codeOf } from "./disk/system-error.ts";
import { HangingError } from "./run-program.ts";

/** What `check` found: a value, or the error that it threw. */
export type Outcome = { readonly value: unknown } | { readonly error: unknown };

/** Copies a value, because the program may change it later. */
export function keep(value: unknown): unknown {
  try {
    return structuredClone(value);
  } catch {
    // The value cannot be copied, for example because it contains functions. The program must not change it.
    return value;
  }
}

export function sameOutcome(left: Outcome, right: Outcome): boolean {
  if ("value" in left) return "value" in right && isDeepStrictEqual(left.value, right.value);
  return !("value" in right) && signature(left.error) === signature(right.error);
}

/** Returns a text that is equal for equal errors. */
function signature(error: unknown): string {
  return error instanceof Error ? `${error.name} ${codeOf(error) ?? ""} ${error.message}` : String(error);
}

const MAX_TEXT = 200;

export function describeValue(value: unknown): string {
  return shorten(inspect(value, { depth: 3, breakLength: Infinity, maxStringLength: 100, maxArrayLength: 10 }));
}

export function describeError(error: unknown): string | Translatable {
  if (error instanceof HangingError) return msg`it never ends`;
  if (typeof error !== "object" || error === null || !("message" in error)) return describeValue(error);
  const { name, message } = error as Error;
  return shorten(`${name}: ${message}`);
}

function shorten(text: string): string {
  const line = text.replaceAll(/\s*\n\s*/g, " ");
  return line.length <= MAX_TEXT ? line : `${line.slice(0, MAX_TEXT)}…`;
}
