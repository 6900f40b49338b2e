import type { HistoryValue } from "../../history.ts";
import { HistoryFormatError } from "../format-error.ts";
import { isTooDeep, MAX_DEPTH, TOO_DEEP } from "../../text/nesting.ts";
import { msg } from "../../../host/text/translatable.ts";

/** @throws HistoryFormatError if parsed JSON is nested too deeply to be traversed */
export function requireShallow(value: unknown, line: number): void {
  if (isTooDeep(value)) throw new HistoryFormatError(line, TOO_DEEP);
}

/** Thrown if a number has lost digits. The reader of JSON then reads the text again, and keeps all of them. */
export class InexactNumberError extends HistoryFormatError {
  constructor(line: number, value: number) {
    super(line, msg`${value} is not exact: write integers beyond 2^53 as text`);
  }
}

/**
 * Checks that a parsed JSON value is exact and not nested too deeply.
 *
 * @throws InexactNumberError for an integer beyond 2^53
 * @throws HistoryFormatError for more than 100 levels
 */
export function plainValue(value: unknown, line: number, depth = 0): HistoryValue {
  requireExact(value, line);
  if (value === null || typeof value !== "object") return value as HistoryValue;
  if (depth >= MAX_DEPTH) throw new HistoryFormatError(line, TOO_DEEP);
  for (const part of (Array.isArray(value) ? value : Object.values(value)) as unknown[]) {
    // Long lists consist mostly of small integers.
    if (typeof part !== "number" || (part | 0) !== part) plainValue(part, line, depth + 1);
  }
  return value as HistoryValue;
}

/** @throws InexactNumberError for an integer beyond 2^53 */
export function requireExact(value: unknown, line: number): void {
  if (typeof value === "number" && Number.isInteger(value) && !Number.isSafeInteger(value)) {
    throw new InexactNumberError(line, value);
  }
}
