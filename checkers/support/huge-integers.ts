/** The readers of histories turn an integer beyond 2^53 into text, so that it keeps its digits. */
import { msg, type Translatable } from "../../host/text/translatable.ts";

/** Returns whether a value is the text of an integer that no number can hold. */
export function isHugeInteger(value: unknown): value is string {
  return typeof value === "string" && /^-?\d{16,}$/.test(value) && !Number.isSafeInteger(Number(value));
}

/** Says why a value cannot be computed with; undefined if it is no huge integer. */
export function explainHuge(value: unknown): Translatable | undefined {
  if (!isHugeInteger(value)) return undefined;
  return msg`${value} is beyond 2^53, the limit of the numbers that can be computed with: record smaller ones, such as the differences from the first`;
}
