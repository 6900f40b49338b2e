/** The limits of operations, and the checks of the fields in which a request carries one. */

/** The maximum size of an operation. */
export const OPERATION_LIMITS = {
  /** The length of a key, in UTF-16 code units. */
  key: 1_024,
  /** The length of a register's text, in UTF-16 code units. */
  value: 1 << 20,
  /** The number of keys in a deposit, read or write of several, and of steps in a transaction. */
  keys: 1_000,
  /** The number of registers in a scan. */
  scan: 10_000,
} as const;

/** The fields of a message before they are validated. */
export type OperationFields = Readonly<Record<string, unknown>>;

/** The answer to an operation, as JSON-compatible data. */
export type DataValue =
  | null
  | boolean
  | number
  | string
  | readonly DataValue[]
  | { readonly [name: string]: DataValue };

/** A step of a transaction: read a list, or append an element to it. */
export type TransactionStep = readonly ["r", string] | readonly ["append", string, number];

/** Matches a lone surrogate. It has no UTF-8 encoding, so storing it would change it. */
const ILL_FORMED = /[\ud800-\udfff]/u;

export function isKey(value: unknown): value is string {
  return typeof value === "string" && value.length <= OPERATION_LIMITS.key && !ILL_FORMED.test(value);
}

export function isString(value: unknown): value is string {
  return typeof value === "string" && value.length <= OPERATION_LIMITS.value && !ILL_FORMED.test(value);
}

export function isWhole(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

export function isAmount(value: unknown): value is number {
  return isWhole(value) && value >= 1;
}

/**
 * Reports whether a value can name an account. Accounts become field names of an answer, where "__proto__" has another
 * meaning.
 */
export function isAccount(value: unknown): value is string {
  return isKey(value) && value !== "__proto__";
}

export function isPair(value: unknown): value is readonly [string, string] {
  return Array.isArray(value) && value.length === 2 && isKey(value[0]) && isString(value[1]);
}

export function isStep(value: unknown): value is TransactionStep {
  if (!Array.isArray(value)) return false;
  const [step, key, element] = value as readonly unknown[];
  if (!isKey(key)) return false;
  return step === "r" ? value.length === 2 : step === "append" && value.length === 3 && isWhole(element);
}

export function isListOf<T>(value: unknown, isItem: (item: unknown) => item is T): value is readonly T[] {
  return Array.isArray(value) && value.length <= OPERATION_LIMITS.keys && value.every(isItem);
}
