/** Copies, compares and describes what the user's `check` found: the value that it returned, or the error that it threw. */
import { inspect, isDeepStrictEqual } from "node:util";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { codeOf } from "./disk/system-error.ts";
import { HangingError } from "./run-program.ts";
import { shortenSimulatedPaths } from "./short-paths.ts";

/** What `check` found: a value, or the error that it threw. */
export type ProgramOutcome = { readonly value: unknown } | { readonly error: unknown };

/** Copies a value, because the program may change it later. */
export function keep(value: unknown): unknown {
  try {
    return structuredClone(value);
  } catch {
    // The value cannot be copied, for example because it contains functions. The program must not change it.
    return value;
  }
}

export function sameOutcome(left: ProgramOutcome, right: ProgramOutcome): boolean {
  if ("value" in left) return "value" in right && isDeepStrictEqual(left.value, right.value);
  return !("value" in right) && signature(left.error) === signature(right.error);
}

/** Returns a text that is equal for equal errors. */
function signature(error: unknown): string {
  return error instanceof Error ? `${error.name} ${codeOf(error) ?? ""} ${error.message}` : String(error);
}

const MAX_TEXT = 200;

/** The number of characters to show of a string, starting at the first difference. */
const CONTEXT = 20;

/** @param other a different value. If the two would look the same, the text also says where they first differ. */
export function describeValue(value: unknown, other?: unknown): string {
  const describe = (each: unknown): string =>
    shorten(inspect(each, { depth: 3, breakLength: Infinity, maxStringLength: 100, maxArrayLength: 10 }));
  const text = describe(value);
  if (text !== describe(other) || isDeepStrictEqual(value, other)) return text;
  const [path, part] = firstDifference(value, other);
  return path === "" ? text : `${text} (value${path} = ${describe(part)})`;
}

/** Finds where `value` first differs from `other`. Returns the path as a JavaScript accessor, and the part there. */
function firstDifference(value: unknown, other: unknown, seen = new Set<unknown>()): [path: string, part: unknown] {
  if (typeof value === "string" && typeof other === "string") {
    let at = 0;
    while (value[at] === other[at]) at++;
    return at === 0 ? ["", value] : [`.slice(${at}, ${at + CONTEXT})`, value.slice(at, at + CONTEXT)];
  }
  if (typeof value !== "object" || typeof other !== "object" || !value || !other || seen.has(value)) return ["", value];
  const [parts, others] = [partsOf(value), partsOf(other)];
  for (const step of new Set([...parts.keys(), ...others.keys()])) {
    if (isDeepStrictEqual(parts.get(step), others.get(step))) continue;
    const [path, part] = firstDifference(parts.get(step), others.get(step), seen.add(value));
    return [step + path, part];
  }
  return ["", value];
}

function partsOf(value: object): Map<string, unknown> {
  if (value instanceof Map) return new Map([...value].map(([key, part]) => [`.get(${inspect(key)})`, part]));
  if (value instanceof Set) return new Map([...value].map((part) => [`.has(${inspect(part)})`, true]));
  return new Map(Object.entries(value).map(([key, part]) => [/^\d+$/.test(key) ? `[${key}]` : `.${key}`, part]));
}

export function describeError(error: unknown): string | Translatable {
  if (error instanceof HangingError) {
    return error.seconds === undefined
      ? msg`it never ends`
      : msg`it never ends, or needs more than ${error.seconds} seconds; this limit is Faultline's, and FAULTLINE_TIMEOUT_FACTOR multiplies it`;
  }
  if (typeof error !== "object" || error === null || !("message" in error)) return describeValue(error);
  const { name, message } = error as Error;
  return shorten(shortenSimulatedPaths(`${name}: ${message}`));
}

function shorten(text: string): string {
  const line = text.replaceAll(/\s*\n\s*/g, " ");
  return line.length <= MAX_TEXT ? line : `${line.slice(0, MAX_TEXT)}…`;
}
