import { refusedKeys, type KeyRules, type KnownKeys } from "../host/check-keys.ts";
import { text, type Sentence } from "../terminal/usage-error.ts";

/** Lists the misspelt fields of an object in a user's module. Other unknown fields only get a warning. */
export function misspeltFields(
  where: string,
  given: unknown,
  known: KnownKeys<Record<string, unknown>>,
  rules?: KeyRules,
): Sentence[] {
  if (typeof given !== "object" || given === null) return [];
  return refusedKeys(where, given as Record<string, unknown>, known, rules).map(({ key, meant = "" }) =>
    text("scenario-no-field", { field: key }, { meant: text("error-did-you-mean", { names: `'${meant}'` }) }),
  );
}
