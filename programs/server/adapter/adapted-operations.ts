/** The part of the table of operations that adapters need: what each method returns, and how the adapter check tests it. */
import * as v from "valibot";
import { toClientOperation } from "../../../runs/plans/operation-table.ts";
import { drawOperation, sourcesOf } from "../../../runs/workloads/fit-plan.ts";
import { findNonJson } from "../../../runs/workloads/plain-data.ts";
import { NamedStream } from "../../../sim/random.ts";
import { CONFLICT } from "../../../topologies/operations/conflict.ts";
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { ADAPTER_CHECK_KEYS } from "../../../topologies/definition/real-program.ts";
import type { Workload, WorkloadOperation } from "../../../topologies/definition/workload.ts";
import { STEPS } from "../maelstrom/protocol.ts";
import type { AdaptedOperation, AdapterResult } from "./adapter.ts";

// The keys, values and streams of the adapter check say "trial". Another word would change the fingerprints of saved cases.

export const [CHECK_KEY] = ADAPTER_CHECK_KEYS;
const MISSING_KEY = "~trial-1";
/** Many queue servers allow only letters and digits in a name. */
const CUSTOM_CHECK_KEY = "trial0";
/** It has the characters of a scenario's values. */
const VALUE = "trial|12|...";

export interface CheckStep {
  readonly operation: ClientOperation;
  /** What the operation is about, in words that follow "for". */
  readonly subject: string;
  readonly expected: AdapterResult;
  /** Accepts further replies, if repeated or late steps may change the result. */
  readonly fits?: (reply: ClientReply) => boolean;
}

/** What Faultline knows about one method of an adapter. */
export interface MethodDefinition {
  /** The schema of its value, and the words for it. Undefined if its result has no value. */
  readonly value: readonly [v.GenericSchema, string] | undefined;
  /** Whether a result says that data is there. Servers report a missing key with all kinds of errors, but never that. */
  readonly claimsData: (value: unknown) => boolean;
  /** The code of the refusal that `{ mismatch: true }` stands for. Default "mismatch". */
  readonly mismatch?: string;
  /** Whether the adapter check shows all ways in which a server tells it that a key is missing. Default false. */
  readonly meetsMissingKey?: boolean;
  /** Every node tries these, and some of their requests arrive late, so no step may change what another expects. */
  readonly checkSteps: readonly CheckStep[];
}

export type MethodTable = ReadonlyMap<string, MethodDefinition>;

const always = (): boolean => true;
const never = (): boolean => false;
const DONE = { ok: true } as const;
const whole = v.pipe(v.number(), v.safeInteger());
const isPositive = (value: unknown): boolean => typeof value === "number" && value > 0;

export const READ_BACK: CheckStep = {
  operation: { op: "read", key: CHECK_KEY },
  subject: "a key that was just written",
  expected: { ok: true, value: VALUE },
};

/** In the order of the adapter check. Keys of different kinds are different keys, so all kinds use the same name in it. */
const METHODS: Readonly<Record<AdaptedOperation, MethodDefinition>> = {
  write: {
    value: undefined,
    claimsData: always,
    checkSteps: [{ operation: { op: "write", key: CHECK_KEY, value: VALUE }, subject: "a new key", expected: DONE }],
  },
  read: {
    value: [v.nullable(v.string()), "a string, or null for a missing key"],
    claimsData: (value) => typeof value === "string",
    meetsMissingKey: true,
    checkSteps: [
      READ_BACK,
      { operation: { op: "read", key: MISSING_KEY }, subject: "a missing key", expected: { ok: true, value: null } },
    ],
  },
  cas: {
    value: undefined,
    claimsData: always,
    checkSteps: [
      { operation: { op: "cas", key: CHECK_KEY, from: VALUE, to: VALUE }, subject: "the right value", expected: DONE },
      {
        operation: { op: "cas", key: CHECK_KEY, from: "other", to: VALUE },
        subject: "a wrong value",
        expected: { mismatch: true },
      },
    ],
  },
  delete: {
    value: undefined,
    claimsData: never,
    meetsMissingKey: true,
    checkSteps: [{ operation: { op: "delete", key: MISSING_KEY }, subject: "a missing key", expected: DONE }],
  },
  scan: {
    value: [v.nullable(v.array(v.strictTuple([v.string(), v.string()])), []), "a list of [key, value]"],
    claimsData: never,
    checkSteps: [
      {
        operation: { op: "scan", from: CHECK_KEY, limit: 1 },
        subject: "one key",
        expected: { ok: true, value: [[CHECK_KEY, VALUE]] },
      },
    ],
  },
  txn: {
    value: [STEPS, 'the steps, with a list of numbers in each step "r"'],
    claimsData: never,
    checkSteps: [
      {
        operation: { op: "txn", steps: [["r", MISSING_KEY]] },
        subject: "an empty list",
        expected: { ok: true, value: [["r", MISSING_KEY, []]] },
      },
    ],
  },
  increment: {
    value: undefined,
    claimsData: always,
    checkSteps: [
      { operation: { op: "increment", key: CHECK_KEY, delta: 1 }, subject: newOfItsKind("counter"), expected: DONE },
    ],
  },
  "read-counter": {
    value: [v.nullable(whole, 0), "a whole number"],
    claimsData: isPositive,
    checkSteps: [
      {
        operation: { op: "read-counter", key: CHECK_KEY },
        subject: "a counter that was just incremented",
        expected: { ok: true, value: 1 },
        fits: (reply) => reply.ok && isPositive(reply.value),
      },
      {
        operation: { op: "read-counter", key: MISSING_KEY },
        subject: "a missing key",
        expected: { ok: true, value: 0 },
      },
    ],
  },
  add: {
    value: undefined,
    claimsData: always,
    checkSteps: [
      { operation: { op: "add", key: CHECK_KEY, element: 7 }, subject: newOfItsKind("set"), expected: DONE },
    ],
  },
  "read-set": {
    value: [v.nullable(v.array(whole), []), "a list of whole numbers"],
    claimsData: (value) => Array.isArray(value) && value.length > 0,
    checkSteps: [
      {
        operation: { op: "read-set", key: CHECK_KEY },
        subject: "a set that has just got an element",
        expected: { ok: true, value: [7] },
      },
      { operation: { op: "read-set", key: MISSING_KEY }, subject: "a missing key", expected: { ok: true, value: [] } },
    ],
  },
  deposit: {
    value: undefined,
    claimsData: always,
    checkSteps: [
      {
        operation: { op: "deposit", keys: [CHECK_KEY], amount: 1000 },
        subject: newOfItsKind("account"),
        expected: DONE,
      },
    ],
  },
  "read-accounts": {
    value: [v.record(v.string(), whole), "an object with a whole number for each account"],
    claimsData: never,
    checkSteps: [
      {
        operation: { op: "read-accounts", keys: [CHECK_KEY] },
        subject: "an account that has just got a deposit",
        expected: { ok: true, value: { [CHECK_KEY]: 1000 } },
        fits: (reply) => reply.ok && isPositive(Reflect.get(reply.value as object, CHECK_KEY)),
      },
      {
        operation: { op: "read-accounts", keys: [MISSING_KEY] },
        subject: "a missing account",
        expected: { ok: true, value: { [MISSING_KEY]: 0 } },
      },
    ],
  },
  transfer: {
    value: undefined,
    claimsData: always,
    mismatch: "overdrawn",
    checkSteps: [
      {
        operation: { op: "transfer", from: CHECK_KEY, to: "~trial-payee", amount: 1 },
        subject: "an amount that the account has",
        expected: DONE,
      },
      {
        operation: { op: "transfer", from: MISSING_KEY, to: CHECK_KEY, amount: 1 },
        subject: "an empty account",
        expected: { mismatch: true },
        fits: (reply) => !reply.ok && reply.code === "overdrawn",
      },
    ],
  },
};

function newOfItsKind(kind: string): string {
  return `a new ${kind}, whose name a key of another kind may have too`;
}

export const ADAPTED_OPERATIONS = Object.keys(METHODS) as readonly AdaptedOperation[];

/** Returns the entries for some of the built-in operations. */
export function builtInMethods(names: readonly AdaptedOperation[]): MethodTable {
  return new Map(Object.entries(METHODS).filter(([name]) => names.some((wanted) => wanted === name)));
}

/** Returns the entries for the operations of a workload, beginning with its probe. */
export function methodsOfWorkload({ operations, probe }: Workload): MethodTable {
  const ordered = [probe, ...operations.filter((operation) => operation !== probe)];
  return new Map(ordered.map((operation) => [operation.name, methodOf(operation, operation === probe)]));
}

/**
 * The adapter check only asks for a proper result. Whether the results fit together is left to
 * runs/workloads/fault-free-repetition.ts.
 */
function methodOf(operation: WorkloadOperation, isProbe: boolean): MethodDefinition {
  const { name, answer, run, weight, readOnly } = operation;
  const schema = v.custom((value) => findNonJson(value) === undefined && (answer?.fits(value) ?? true));
  const method = { value: [schema, answer?.expected ?? "JSON data"], claimsData: never } as const;
  // The arguments of these operations come from earlier answers.
  if (!isProbe && (run !== undefined || weight === 0)) return { ...method, checkSteps: [] };
  const drawn = drawOperation(
    operation,
    CUSTOM_CHECK_KEY,
    sourcesOf(new NamedStream(`trial/${name}`), `trial-${name}`),
  );
  // The data may rule out a change other than the probe.
  const mayFail = !isProbe && !readOnly;
  const fits = (reply: ClientReply): boolean =>
    reply.ok || (mayFail && reply.outcome === "failed" && reply.code !== "unavailable" && reply.code !== CONFLICT);
  return {
    ...method,
    checkSteps: [{ operation: toClientOperation(drawn), subject: "a first call", expected: DONE, fits }],
  };
}
