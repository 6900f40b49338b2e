import type { ClientOperation, TransactionStep } from "./operation.ts";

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
export interface OperationFields {
  readonly op?: unknown;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly from?: unknown;
  readonly to?: unknown;
  readonly delta?: unknown;
  readonly element?: unknown;
  readonly amount?: unknown;
  readonly keys?: unknown;
  readonly pairs?: unknown;
  readonly steps?: unknown;
  readonly limit?: unknown;
}

/** Matches a lone surrogate. It has no UTF-8 encoding, so storing it would change it. */
const ILL_FORMED = /[\ud800-\udfff]/u;

/**
 * Returns the operation that a message's fields describe, as a new object without any other fields.
 *
 * @returns undefined if they describe none, or one that exceeds {@link OPERATION_LIMITS}
 */
export function decodeOperation(fields: OperationFields): ClientOperation | undefined {
  const { op, key } = fields;
  switch (op) {
    case "read":
    case "delete":
    case "read-counter":
    case "read-set":
      return isKey(key) ? { op, key } : undefined;
    case "write":
      return isKey(key) && isString(fields.value) ? { op, key, value: fields.value } : undefined;
    case "write-many":
      return isListOf(fields.pairs, isPair) ? { op, pairs: fields.pairs } : undefined;
    case "cas": {
      const { from, to } = fields;
      return isKey(key) && (from === null || isString(from)) && isString(to) ? { op, key, from, to } : undefined;
    }
    case "increment":
      return isKey(key) && isWhole(fields.delta) ? { op, key, delta: fields.delta } : undefined;
    case "add":
      return isKey(key) && isWhole(fields.element) ? { op, key, element: fields.element } : undefined;
    case "transfer": {
      const { from, to, amount } = fields;
      return isAccount(from) && isAccount(to) && isAmount(amount) ? { op, from, to, amount } : undefined;
    }
    case "deposit": {
      const { keys, amount } = fields;
      return isAccounts(keys) && isAmount(amount) ? { op, keys, amount } : undefined;
    }
    case "read-accounts":
      return isAccounts(fields.keys) ? { op, keys: fields.keys } : undefined;
    case "txn": {
      const { steps } = fields;
      return isListOf(steps, isStep) ? { op, steps } : undefined;
    }
    case "scan": {
      const { from, limit } = fields;
      return isKey(from) && isWhole(limit) && limit >= 1 && limit <= OPERATION_LIMITS.scan
        ? { op, from, limit }
        : undefined;
    }
    default:
      return undefined;
  }
}

function isKey(value: unknown): value is string {
  return typeof value === "string" && value.length <= OPERATION_LIMITS.key && !ILL_FORMED.test(value);
}

function isString(value: unknown): value is string {
  return typeof value === "string" && value.length <= OPERATION_LIMITS.value && !ILL_FORMED.test(value);
}

function isWhole(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

function isAmount(value: unknown): value is number {
  return isWhole(value) && value >= 1;
}

/**
 * Reports whether a value can name an account. Accounts become field names of an answer, where "__proto__" has another
 * meaning.
 */
function isAccount(value: unknown): value is string {
  return isKey(value) && value !== "__proto__";
}

function isAccounts(value: unknown): value is readonly string[] {
  return isListOf(value, isAccount);
}

function isPair(value: unknown): value is readonly [string, string] {
  return Array.isArray(value) && value.length === 2 && isKey(value[0]) && isString(value[1]);
}

function isStep(value: unknown): value is TransactionStep {
  if (!Array.isArray(value)) return false;
  const [step, key, element] = value as readonly unknown[];
  if (!isKey(key)) return false;
  return step === "r" ? value.length === 2 : step === "append" && value.length === 3 && isWhole(element);
}

function isListOf<T>(value: unknown, isItem: (item: unknown) => item is T): value is readonly T[] {
  return Array.isArray(value) && value.length <= OPERATION_LIMITS.keys && value.every(isItem);
}
