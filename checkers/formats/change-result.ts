import type { HistoryValue } from "../history.ts";
import { identityOf } from "../identity.ts";
import { isStatusWord } from "./reported-outcome.ts";
import { fieldFor, isMap, roleOf, type Fields } from "./usual-fields.ts";
import { ASKING } from "./usual-names.ts";

/** Functions that replace a value, and may return the old one. */
const REPLACING: ReadonlySet<string> = new Set(["write", "put", "append", "delete"]);

const PREVIOUS = /^(?:prev|old)/i;

/**
 * Returns what an ok completion says besides its value and its status, such as the value that a put replaced.
 *
 * @param value what was taken for the operation's value
 * @returns null for an empty result, and undefined for none
 */
export function resultBeside(entry: Fields, f: string, value: unknown): HistoryValue | undefined {
  const isRead = f === "read" || f === "get";
  if (f === "txn" || (ASKING.has(f) && !isRead)) return undefined;
  const result = resultIn(entry, f);
  // A delete is sent no value.
  if (f === "delete") return result ?? resultIn({ result: value ?? result }, "") ?? result;
  if (!isRead) return result;
  if ((result ?? value) === value) return undefined;
  // The read has two answers.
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
