import { msg, type Translatable } from "../../host/text/translatable.ts";

/** How deeply any input may be nested. Functions that traverse values are recursive, and would overflow the stack. */
export const MAX_DEPTH = 100;

export const TOO_DEEP: Translatable = msg`nested more than ${MAX_DEPTH} levels deep`;

/** Returns whether a parsed value has more than {@link MAX_DEPTH} levels. The parsers of JSON accept any number. */
export function isTooDeep(value: unknown, depth = 0): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (depth === MAX_DEPTH) return true;
  const parts: unknown[] = Array.isArray(value) ? value : Object.values(value);
  return parts.some((part) => isTooDeep(part, depth + 1));
}
