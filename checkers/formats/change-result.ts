import type { HistoryValue } from "../history.ts";
import { identityOf } from "../support/identity.ts";
import { isError, isStatusWord } from "./reported-outcome.ts";
import { fieldFor, isMap, roleOf, type Fields } from "./common-fields.ts";
import { ASKING, CONDITIONAL } from "./common-names.ts";

/** Functions that replace a value, and may return the old one. */
const REPLACING: ReadonlySet<string> = new Set(["write", "put", "append", "delete"]);

const PREVIOUS = /^(?:prev|old)/i;

/**
 * Interprets an ok completion from a file or from `sim.record`. `effect` is the outcome that the other fields of the
 * entry imply. If `effect` is undefined, the outcome stays ok.
 */
export function completionOf(
  entry: Fields,
  f: string,
  value: unknown,
): { readonly effect: "ok" | "fail" | "info" | undefined; readonly result: HistoryValue | undefined } {
  const effect = effectOf(entry, f);
  if (effect === "info") return { effect, result: undefined };
  return { effect, result: effect === "fail" ? refusal(entry, f) : resultBeside(entry, f, value) };
}

/**
 * Returns how an ok completion ended if the entry says so in other fields. Some clients return whether a
 * compare-and-set replaced the value, or whether the store did as it was told.
 */
function effectOf(entry: Fields, f: string): "ok" | "fail" | "info" | undefined {
  const { value, success, ok, result } = entry;
  if (!CONDITIONAL.has(f)) {
    return success === false || ok === false || (result === false && !ASKING.has(f)) ? "info" : undefined;
  }
  const reported = fieldFor(entry, "success");
  // Databases count the rows that they changed.
  const replaced = typeof reported === "number" ? reported > 0 : reported;
  const done = typeof value === "boolean" ? value : (fieldFor(entry, "answer") ?? replaced);
  return typeof done === "boolean" ? (done ? "ok" : "fail") : undefined;
}

/**
 * Returns the result of a failed operation: false for a compare-and-set that found another value, and otherwise
 * undefined. If the entry reports an error, the compare-and-set may have failed for another reason.
 */
function refusal(entry: Fields, f: string): false | undefined {
  return f === "cas" && !isError(fieldFor(entry, "error")) ? false : undefined;
}

/**
 * Returns what an ok completion says besides its value and its status, such as the value that a put replaced.
 *
 * @param value what was taken for the operation's value
 * @returns null for an empty result, and undefined for none
 */
function resultBeside(entry: Fields, f: string, value: unknown): HistoryValue | undefined {
  const isRead = f === "read" || f === "get";
  if (f === "txn" || (ASKING.has(f) && !isRead)) return undefined;
  const result = resultIn(entry, f);
  // A delete takes no value as its argument, so a value in its completion is a result.
  if (f === "delete") return result ?? resultIn({ result: value ?? result }, "") ?? result;
  if (!isRead) return result;
  if ((result ?? value) === value) return undefined;
  // The read has both a value and a result. Keep the result only if the two differ.
  return identityOf(result) === identityOf(value as HistoryValue) ? undefined : result;
}

/** Returns the result in an entry, or in a map within it. */
export function resultIn(entry: Fields, f: string): HistoryValue | undefined {
  let found: unknown;
  for (const name of Object.keys(entry)) {
    const isPrevious = REPLACING.has(f) && PREVIOUS.test(name);
    if (!isPrevious && roleOf(name) !== "answer") continue;
    // A blank cell is undefined.
    const given = entry[name] ?? null;
    const result = isMap(given) ? (resultIn(given, f) ?? fieldFor(given, "value")) : given;
    if (result !== undefined && !isStatusWord(result)) found = isPrevious ? result : (found ?? result);
  }
  return found as HistoryValue | undefined;
}
