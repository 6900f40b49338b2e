/**
 * The part of the table of operations that runs need: how each operation is planned, sent, recorded, judged and shrunk.
 * docs/architecture.md says how to add one.
 */
import * as v from "valibot";
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import { isList } from "../../checkers/support/identity.ts";
import { decodeOperation, type ClientOperation, type DataValue } from "../../topologies/operations/operation.ts";
import type { StoredKind } from "../../topologies/operations/stored-values.ts";
import { name, natural, text, whole } from "./basic-schemas.ts";
import { LARGEST_VALUE, paddedValue, valueLabel, type PlannedOperation, type ClientWorkload } from "./plan.ts";
import { decodeCustomOperation, flattenOperation } from "../../topologies/operations/custom-operation.ts";

export type OperationName = PlannedOperation["op"];

/** What an operation has read from one key, or does to it. */
export interface KeyAccess {
  readonly space: StoredKind;
  readonly key: string;
  /** An operation sets a register, adds to a counter or an account, and inserts into a set or a list. */
  readonly does: "reads" | "sets" | "adds" | "inserts";
  readonly value: HistoryValue;
}

/** An operation as its history has it. `result` is undefined unless the operation has succeeded. */
interface Call {
  readonly key: string;
  readonly input: HistoryValue;
  readonly result: HistoryValue | undefined;
}

/** What runs know about one kind of operation. */
interface OperationDefinition<Planned> {
  /** The workload whose clients may do it, and whose checkers judge it. */
  readonly workload: ClientWorkload;
  /** Jepsen's name for it. The checkers of its workload must know that name, and the form of its `input`. */
  readonly f: string | ((operation: Planned) => string);
  /** The schema of each field that it has in a plan. */
  readonly fields: Readonly<Record<Exclude<keyof Planned, "op">, v.GenericSchema>>;
  /** Creates a plain operation on one key. Changes with different serial numbers store different data, if they can. */
  example(key: string, serial: number, bytes: number): Planned;
  /** Replaces its labels by the values that are stored. Default: it has no labels. */
  request?(operation: Planned): ClientOperation;
  /** Returns what it is called with, as a history shows it. */
  input(operation: Planned): HistoryValue | undefined;
  /** Returns what it has read, as a history shows it. Default: the history repeats the input. */
  output?(value: DataValue): HistoryValue;
  /**
   * Returns a part of the request that its answer lacks. Histories record what was answered, so to a checker, a part
   * that a design has dropped looks as if nobody had asked for it.
   */
  lacks?(operation: Planned, value: DataValue): string | undefined;
  /** Splits it by its keys, for the checks of single reads and for stories. A design may have answered anything. */
  accesses(call: Call): KeyAccess[];
  /** Whether it is a change whose answer depends on the data, and can therefore contradict an order. Default false. */
  readonly observes?: boolean;
  /** Whether shrinking may change its `bytes`. Default false. */
  readonly isResizable?: boolean;
}

interface Amounts {
  readonly keys: readonly string[];
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

const bytes = v.pipe(natural, v.maxValue(LARGEST_VALUE));
const noInput = (): undefined => undefined;
const asAnswered = (value: DataValue): HistoryValue => value;

function access(space: StoredKind, key: string, does: KeyAccess["does"], value: HistoryValue = null): KeyAccess {
  return { space, key, does, value };
}

function readOf(space: StoredKind): (call: Call) => KeyAccess[] {
  return ({ key, result }) => (result === undefined ? [] : [access(space, key, "reads", result)]);
}

const OPERATIONS: { readonly [Planned in PlannedOperation as Planned["op"]]: OperationDefinition<Planned> } = {
  read: {
    workload: "register",
    f: "read",
    fields: { key: text },
    example: (key) => ({ op: "read", key }),
    input: noInput,
    output: (value) => (typeof value === "string" ? valueLabel(value) : value),
    accesses: readOf("register"),
  },
  write: {
    workload: "register",
    f: "write",
    fields: { key: text, value: text, bytes },
    example: (key, serial, size) => ({ op: "write", key, value: `v${serial}`, bytes: size }),
    request: (operation) => ({ op: "write", key: operation.key, value: paddedValue(operation) }),
    input: ({ value }) => value,
    accesses: ({ key, input }) => [access("register", key, "sets", input)],
    isResizable: true,
  },
  delete: {
    workload: "register",
    f: "delete",
    fields: { key: text },
    example: (key) => ({ op: "delete", key }),
    input: noInput,
    accesses: ({ key }) => [access("register", key, "sets", null)],
  },
  cas: {
    workload: "register",
    f: "cas",
    fields: {
      key: text,
      from: v.nullable(text),
      to: text,
      bytes: v.exactOptional(bytes),
      expectsKnown: v.exactOptional(v.boolean()),
    },
    example: (key, serial, size) => ({ op: "cas", key, from: null, to: `v${serial}`, bytes: size, expectsKnown: true }),
    request({ key, from, to, bytes: size = 0 }) {
      const padded = (value: string): string => paddedValue({ value, bytes: size });
      return { op: "cas", key, from: from === null ? null : padded(from), to: padded(to) };
    },
    input: ({ from, to }) => [from, to],
    accesses({ key, input, result }) {
      const [from, to] = input as readonly HistoryValue[];
      const write = access("register", key, "sets", to);
      return result === undefined ? [write] : [access("register", key, "reads", from), write];
    },
    observes: true,
  },
  scan: {
    workload: "register",
    f: "scan",
    fields: { from: text, limit: natural },
    example: (key) => ({ op: "scan", from: key, limit: 1 }),
    input: ({ from, limit }) => ({ from, limit }),
    output: (pairs) => (isList(pairs) ? pairsIn(pairs).map(([key, value]) => [key, valueLabel(value)]) : pairs),
    accesses: ({ result }) => pairsIn(result).map(([key, value]) => access("register", key, "reads", value)),
  },
  increment: {
    workload: "counter",
    f: "add",
    fields: { key: text, delta: whole },
    example: (key) => ({ op: "increment", key, delta: 1 }),
    input: ({ delta }) => delta,
    accesses: ({ key, input }) => [access("counter", key, "adds", input)],
  },
  "read-counter": {
    workload: "counter",
    f: "read",
    fields: { key: text },
    example: (key) => ({ op: "read-counter", key }),
    input: noInput,
    output: asAnswered,
    accesses: readOf("counter"),
  },
  add: {
    workload: "set",
    f: "add",
    fields: { key: text, element: whole },
    example: (key, serial) => ({ op: "add", key, element: serial }),
    input: ({ element }) => element,
    accesses: ({ key, input }) => [access("set", key, "inserts", input)],
  },
  "read-set": {
    workload: "set",
    f: "read",
    fields: { key: text },
    example: (key) => ({ op: "read-set", key }),
    input: noInput,
    output: asAnswered,
    accesses: readOf("set"),
  },
  deposit: {
    workload: "bank",
    f: "deposit",
    fields: { keys: v.array(text), amount: natural },
    example: (key) => ({ op: "deposit", keys: [key], amount: 1 }),
    input: ({ keys, amount }) => ({ keys, amount }),
    accesses({ input }) {
      const { keys, amount } = input as unknown as Amounts;
      return [...new Set(keys)].map((account) => access("account", account, "adds", amount));
    },
  },
  transfer: {
    workload: "bank",
    f: "transfer",
    fields: { from: text, to: text, amount: natural },
    example: (key) => ({ op: "transfer", from: key, to: `${key}-payee`, amount: 1 }),
    input: ({ from, to, amount }) => ({ from, to, amount }),
    accesses({ input }) {
      const { from, to, amount } = input as unknown as Amounts;
      return [access("account", from, "adds", -amount), access("account", to, "adds", amount)];
    },
  },
  "read-accounts": {
    workload: "bank",
    f: "read",
    fields: { keys: v.array(text) },
    example: (key) => ({ op: "read-accounts", keys: [key] }),
    input: noInput,
    output: asAnswered,
    lacks({ keys }, value) {
      const balances = (value ?? {}) as Readonly<Record<string, DataValue>>;
      return keys.find((key) => typeof balances[key] !== "number");
    },
    accesses: ({ result }) =>
      Object.entries(result ?? {}).map(([account, balance]) => access("account", account, "reads", balance as number)),
  },
  txn: {
    workload: "list-append",
    f: "txn",
    fields: {
      steps: v.array(
        v.union([v.strictTuple([v.literal("r"), text]), v.strictTuple([v.literal("append"), text, whole])]),
      ),
      pauses: v.exactOptional(v.array(natural)),
    },
    example: (key, serial) => ({ op: "txn", steps: [["append", key, serial]] }),
    input: ({ steps }) => steps.map((step) => (step[0] === "r" ? ["r", step[1], null] : step)),
    output: asAnswered,
    lacks({ steps }, value) {
      const answered = Array.isArray(value) ? (value as readonly (readonly DataValue[] | null)[]) : [];
      const step = steps.find(([f, key, element], at) => {
        const [ownF, ownKey, ownElement] = answered[at] ?? [];
        return ownF !== f || ownKey !== key || (f === "append" && ownElement !== element);
      });
      return step === undefined ? undefined : JSON.stringify(step);
    },
    accesses: ({ input, result }) =>
      (input as readonly (readonly [string, string, HistoryValue])[]).flatMap(([f, list, element], at) => {
        if (f !== "r") return access("list", list, "inserts", element);
        const step = isList(result) ? result[at] : undefined;
        return isList(step) ? access("list", list, "reads", step[2]) : [];
      }),
    observes: true,
  },
  // All operations of users' workloads. Their workload draws, judges and shrinks them; see runs/workloads/.
  custom: {
    workload: "custom",
    f: (operation) => operation.name,
    fields: {
      name,
      key: text,
      arguments: v.record(v.string(), v.unknown()),
      readOnly: v.exactOptional(v.boolean()),
      seed: v.exactOptional(natural),
    },
    example: (key) => ({ op: "custom", name: "change", key, arguments: {} }),
    request: (operation) => flattenOperation(operation) as ClientOperation,
    input: (operation) => operation.arguments,
    output: asAnswered,
    accesses: () => [],
  },
};

function pairsIn(value: HistoryValue | undefined): readonly (readonly [string, string])[] {
  return isList(value) ? (value as readonly (readonly [string, string])[]) : [];
}

/** The names of the operations that plans can have. */
export const PLANNED_NAMES = Object.keys(OPERATIONS) as readonly OperationName[];

export function definitionOfOperation(op: OperationName): OperationDefinition<PlannedOperation> {
  return OPERATIONS[op] as OperationDefinition<PlannedOperation>;
}

/** Returns the name that an operation has in histories. */
export function functionOf(operation: PlannedOperation): string {
  const { f } = definitionOfOperation(operation.op);
  return typeof f === "string" ? f : f(operation);
}

/** Returns the name by which users know an operation. */
export function nameOfOperation(operation: PlannedOperation): string {
  return operation.op === "custom" ? operation.name : operation.op;
}

/** Replaces the labels of an operation by the values that are stored. */
export function toClientOperation(operation: PlannedOperation): ClientOperation {
  // Requests are encoded field by field, so the order of keys in a plan's JSON would change their bytes. Decoding gives
  // the fields one order. What cannot be decoded is for the node to refuse.
  const request = definitionOfOperation(operation.op).request?.(operation) ?? decodeOperation(operation);
  return request ?? (operation as ClientOperation);
}

/** Whether nodes can decode the request for an operation. */
export function isDecodable(operation: PlannedOperation): boolean {
  const request = toClientOperation(operation);
  return (operation.op === "custom" ? decodeCustomOperation(operation) : decodeOperation(request)) !== undefined;
}

/** Returns what a recorded operation has read from each of its keys, and what it does to them if it takes effect. */
export function accessesOf(
  operation: Pick<Operation, "key" | "input" | "value" | "outcome"> & { readonly op: OperationName },
): KeyAccess[] {
  const { op, key = "", input = null, value = null, outcome } = operation;
  return definitionOfOperation(op).accesses({ key, input, result: outcome === "ok" ? value : undefined });
}

/** Returns the labels that a planned operation gives to registers. */
export function labelsWrittenBy(operation: PlannedOperation): string[] {
  const definition = definitionOfOperation(operation.op);
  const accesses = definition.accesses({ key: "", input: definition.input(operation) ?? null, result: undefined });
  return accesses.flatMap(({ does, value }) => (does === "sets" && typeof value === "string" ? value : []));
}

/** Whether shrinking may change the size of the value that an operation writes. */
export function isResizable(operation: PlannedOperation): operation is PlannedOperation & { readonly bytes: number } {
  return definitionOfOperation(operation.op).isResizable === true;
}
