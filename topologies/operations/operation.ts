/**
 * The operations of clients, and the part of their table that nodes need. runs/plans/operation-table.ts says how runs
 * plan and judge each operation, and explain/contents/shown-operations.ts how it is shown.
 */
import type { Duration } from "../../host/time.ts";
import {
  isAccount,
  isAmount,
  isKey,
  isListOf,
  isPair,
  isStep,
  isString,
  isWhole,
  OPERATION_LIMITS,
  type DataValue,
  type OperationFields,
  type TransactionStep,
} from "./operation-fields.ts";
import type { StoredKind } from "./stored-values.ts";
import { customOperationOf, decodeCustomOperation, isFlattened, type CustomOperation } from "./custom-operation.ts";

export type { DataValue, TransactionStep };

/** The operations that a client can request. Each is atomic, however many keys it touches. */
export type ClientOperation =
  /** A register is a text that is replaced as a whole. Returns the text, or null if there is none. */
  | { readonly op: "read"; readonly key: string }
  | { readonly op: "write"; readonly key: string; readonly value: string }
  /** Writes several registers at once: pairs of a key and its text. For filling a database. */
  | { readonly op: "write-many"; readonly pairs: readonly (readonly [string, string])[] }
  | { readonly op: "delete"; readonly key: string }
  /** Writes `to` if the register contains `from` (null: no value). Otherwise refuses with the code "mismatch". */
  | { readonly op: "cas"; readonly key: string; readonly from: string | null; readonly to: string }
  /** A counter is a whole number that starts at 0. */
  | { readonly op: "increment"; readonly key: string; readonly delta: number }
  | { readonly op: "read-counter"; readonly key: string }
  /** A set of whole numbers. Returns its elements in the order in which they were added. */
  | { readonly op: "add"; readonly key: string; readonly element: number }
  | { readonly op: "read-set"; readonly key: string }
  /**
   * An account is a whole number that starts at 0. A transfer that would make it negative is refused with the code
   * "overdrawn".
   */
  | { readonly op: "transfer"; readonly from: string; readonly to: string; readonly amount: number }
  /** Adds the same amount to each account. */
  | { readonly op: "deposit"; readonly keys: readonly string[]; readonly amount: number }
  /** Returns {account: balance}. */
  | { readonly op: "read-accounts"; readonly keys: readonly string[] }
  /**
   * A transaction over lists of whole numbers. Returns its steps, with the elements that each read saw: ["r", key,
   * elements]. `pauses` says how long Faultline holds back the second, third and later request that an adapter or a
   * client program sends for it. Those never see the field.
   */
  | { readonly op: "txn"; readonly steps: readonly TransactionStep[]; readonly pauses?: readonly Duration[] }
  /** Returns at most `limit` registers in key order, starting at `from`: [[key, text], ...]. */
  | { readonly op: "scan"; readonly from: string; readonly limit: number };

/** What the value of an answer must be. */
export interface ValueRule {
  /** Words that follow "must be". */
  readonly expected: string;
  readonly fits: (value: unknown) => boolean;
}

/** A register and its new text; null removes the register. */
export type RegisterWrite = readonly [key: string, text: string | null];

/** What nodes and clients know about one kind of operation. */
interface OperationDefinition<Operation> {
  /** The kind of its keys. An operation never touches two kinds. */
  readonly kind: StoredKind;
  /** "replaces" means that its effect is independent of the stored data. */
  access(operation: Operation): "reads" | "replaces" | "updates";
  /** Returns its keys, sorted and without duplicates. */
  keys(operation: Operation): string[];
  /** Returns what it leaves in registers if it succeeds. */
  writes(operation: Operation): readonly RegisterWrite[];
  /** Returns a new object. Requests are encoded field by field, so the order of its fields decides their bytes. */
  decode(fields: OperationFields): Operation | undefined;
  /** Undefined if its answer has no value. */
  readonly answer: ValueRule | undefined;
}

const reads = (): "reads" => "reads";
const replaces = (): "replaces" => "replaces";
const updates = (): "updates" => "updates";
const oneKey = ({ key }: { readonly key: string }): string[] => [key];
const noRegister = (): RegisterWrite[] => [];
const isListOfLists = (value: unknown): boolean => Array.isArray(value) && value.every((each) => Array.isArray(each));

const OPERATIONS: { readonly [Operation in ClientOperation as Operation["op"]]: OperationDefinition<Operation> } = {
  read: {
    kind: "register",
    access: reads,
    keys: oneKey,
    writes: noRegister,
    decode: ({ key }) => (isKey(key) ? { op: "read", key } : undefined),
    answer: { expected: "the string that was written, or null", fits: (value) => typeof value === "string" },
  },
  write: {
    kind: "register",
    access: replaces,
    keys: oneKey,
    writes: ({ key, value }) => [[key, value]],
    decode: ({ key, value }) => (isKey(key) && isString(value) ? { op: "write", key, value } : undefined),
    answer: undefined,
  },
  "write-many": {
    kind: "register",
    access: replaces,
    keys: ({ pairs }) => distinct(pairs.map(([key]) => key)),
    writes: ({ pairs }) => pairs,
    decode: ({ pairs }) => (isListOf(pairs, isPair) ? { op: "write-many", pairs } : undefined),
    answer: undefined,
  },
  delete: {
    kind: "register",
    access: replaces,
    keys: oneKey,
    writes: ({ key }) => [[key, null]],
    decode: ({ key }) => (isKey(key) ? { op: "delete", key } : undefined),
    answer: undefined,
  },
  cas: {
    kind: "register",
    access: updates,
    keys: oneKey,
    writes: ({ key, to }) => [[key, to]],
    decode: ({ key, from, to }) =>
      isKey(key) && (from === null || isString(from)) && isString(to) ? { op: "cas", key, from, to } : undefined,
    answer: undefined,
  },
  scan: {
    kind: "register",
    access: reads,
    keys: () => [],
    writes: noRegister,
    decode: ({ from, limit }) =>
      isKey(from) && isAmount(limit) && limit <= OPERATION_LIMITS.scan ? { op: "scan", from, limit } : undefined,
    answer: { expected: "an array of [key, value]", fits: isListOfLists },
  },
  increment: {
    kind: "counter",
    access: updates,
    keys: oneKey,
    writes: noRegister,
    decode: ({ key, delta }) => (isKey(key) && isWhole(delta) ? { op: "increment", key, delta } : undefined),
    answer: undefined,
  },
  "read-counter": {
    kind: "counter",
    access: reads,
    keys: oneKey,
    writes: noRegister,
    decode: ({ key }) => (isKey(key) ? { op: "read-counter", key } : undefined),
    answer: { expected: "a number", fits: (value) => typeof value === "number" },
  },
  add: {
    kind: "set",
    access: updates,
    keys: oneKey,
    writes: noRegister,
    decode: ({ key, element }) => (isKey(key) && isWhole(element) ? { op: "add", key, element } : undefined),
    answer: undefined,
  },
  "read-set": {
    kind: "set",
    access: reads,
    keys: oneKey,
    writes: noRegister,
    decode: ({ key }) => (isKey(key) ? { op: "read-set", key } : undefined),
    answer: { expected: "an array of numbers", fits: (value) => Array.isArray(value) },
  },
  transfer: {
    kind: "account",
    access: updates,
    keys: ({ from, to }) => distinct([from, to]),
    writes: noRegister,
    decode: ({ from, to, amount }) =>
      isAccount(from) && isAccount(to) && isAmount(amount) ? { op: "transfer", from, to, amount } : undefined,
    answer: undefined,
  },
  deposit: {
    kind: "account",
    access: updates,
    keys: ({ keys }) => distinct(keys),
    writes: noRegister,
    decode: ({ keys, amount }) =>
      isListOf(keys, isAccount) && isAmount(amount) ? { op: "deposit", keys, amount } : undefined,
    answer: undefined,
  },
  "read-accounts": {
    kind: "account",
    access: reads,
    keys: ({ keys }) => distinct(keys),
    writes: noRegister,
    decode: ({ keys }) => (isListOf(keys, isAccount) ? { op: "read-accounts", keys } : undefined),
    answer: { expected: "an object of balances", fits: (value) => typeof value === "object" },
  },
  txn: {
    kind: "list",
    access: ({ steps }) => (steps.every(([step]) => step === "r") ? "reads" : "updates"),
    keys: ({ steps }) => distinct(steps.map(([, key]) => key)),
    writes: noRegister,
    decode({ steps, pauses }) {
      if (!isListOf(steps, isStep)) return undefined;
      return isListOf(pauses, isWhole) ? { op: "txn", steps, pauses } : { op: "txn", steps };
    },
    answer: { expected: "an array of the steps", fits: isListOfLists },
  },
};

/**
 * The entry for all operations of users' workloads. It also serves for a design's own commands, which one in JavaScript
 * may pass to {@link isReadOnly} and {@link keysOf}.
 */
const CUSTOM: OperationDefinition<CustomOperation> = {
  kind: "register",
  access: (operation) => ((customOperationOf(operation) ?? operation).readOnly === true ? "reads" : "updates"),
  keys: oneKey,
  writes: noRegister,
  decode: decodeCustomOperation,
  answer: { expected: "JSON data", fits: () => true },
};

const BY_NAME: ReadonlyMap<unknown, OperationDefinition<ClientOperation>> = new Map(Object.entries(OPERATIONS));

/** The names of all operations. */
export const OPERATION_NAMES = Object.keys(OPERATIONS) as readonly ClientOperation["op"][];

function definitionOf(operation: ClientOperation | CustomOperation): OperationDefinition<typeof operation> {
  return (isFlattened(operation) ? undefined : BY_NAME.get(operation.op)) ?? CUSTOM;
}

/**
 * Returns the operation that a message's fields describe, as a new object without any other fields.
 *
 * @returns undefined if they describe none, or one that exceeds {@link OPERATION_LIMITS}
 */
export function decodeOperation(fields: object): ClientOperation | undefined {
  return BY_NAME.get((fields as OperationFields)["op"])?.decode(fields as OperationFields);
}

/** Separates the pauses of a transaction from what an adapter or a client program gets. */
export function splitPauses(operation: ClientOperation): [operation: ClientOperation, pauses: readonly Duration[]] {
  if (operation.op !== "txn" || isFlattened(operation)) return [operation, []];
  const { pauses = [], ...rest } = operation;
  return [rest, pauses];
}

/** Reports whether an operation changes nothing, so that a replica may answer it. */
export function isReadOnly(operation: ClientOperation | CustomOperation): boolean {
  return definitionOf(operation).access(operation) === "reads";
}

/** Reports whether an operation's effect is independent of the stored data. */
export function isBlind(operation: ClientOperation): boolean {
  return definitionOf(operation).access(operation) === "replaces";
}

/** Returns the kind of an operation's keys. */
export function kindOf(operation: ClientOperation): StoredKind {
  return definitionOf(operation).kind;
}

/**
 * Returns the keys that an operation reads or changes, sorted and without duplicates. The keys of a scan are not known
 * in advance.
 */
export function keysOf(operation: ClientOperation | CustomOperation): string[] {
  return definitionOf(operation).keys(operation);
}

/** Returns the keys of an operation as one text for a trace; for a scan, its start. */
export function keysText(operation: ClientOperation): string {
  return operation.op === "scan" && !isFlattened(operation) ? operation.from : keysOf(operation).join(" ");
}

/** Returns what an operation leaves in registers if it succeeds. */
export function registersWrittenBy(operation: ClientOperation): readonly RegisterWrite[] {
  return definitionOf(operation).writes(operation);
}

/** Returns what the value of an operation's answer must be; undefined if the answer has none. */
export function answerRuleOf(operation: ClientOperation): ValueRule | undefined {
  return definitionOf(operation).answer;
}

function distinct(keys: readonly string[]): string[] {
  return [...new Set(keys)].sort();
}
