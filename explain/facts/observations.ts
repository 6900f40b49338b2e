import type { HistoryValue } from "../../checkers/history.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { StoredKind } from "../../topologies/stored-values.ts";

/** Translates operations into what they mean for single keys, with values as "key-stored" events show them. */

/** A key with its namespace: a register and a counter of the same name are different keys. */
export interface QualifiedKey {
  readonly space: StoredKind;
  readonly key: string;
}

/** A value that an operation found. */
export interface Observation extends QualifiedKey {
  readonly value: string;
}

/** What an operation does to a key. */
export interface Effect extends QualifiedKey {
  /** Whether the effect turns one value into the other. */
  explains(before: string, after: string): boolean;
}

type Steps = readonly (readonly [string, string, HistoryValue])[];

/** Returns what a successful operation has read. */
export function observationsOf({ op, key = "", value, input, outcome }: RecordedOperation): Observation[] {
  if (outcome !== "ok") return [];
  const at = (space: StoredKind, name: string, found: unknown): Observation => ({
    space,
    key: name,
    value: textOf(found),
  });
  switch (op) {
    case "read":
      return [at("register", key, value)];
    case "cas":
      return [at("register", key, (input as readonly HistoryValue[])[0])];
    case "read-counter":
      return [at("counter", key, value)];
    case "read-set":
      return [at("set", key, value)];
    case "read-accounts":
      return Object.entries(value ?? {}).map(([name, balance]) => at("account", name, balance));
    case "scan":
      return ((value ?? []) as Steps).map(([name, found]) => at("register", name, found));
    case "txn": {
      // Count a read only if it is the transaction's first step on its key. A later one may see an uncommitted append.
      const steps = value as Steps;
      return steps.flatMap(([step, name, found], index) =>
        step === "r" && steps.findIndex(([, other]) => other === name) === index ? at("list", name, found) : [],
      );
    }
    default:
      return [];
  }
}

export function effectsOf({ op, key = "", input }: RecordedOperation): Effect[] {
  const sets = (value: unknown): Effect[] => [
    { space: "register", key, explains: (_, after) => after === textOf(value) },
  ];
  const adds = (space: StoredKind, name: string, delta: number): Effect => ({
    space,
    key: name,
    explains: (before, after) => numberOf(after) - numberOf(before) === delta,
  });
  const includes = (space: StoredKind, name: string, element: unknown): Effect => ({
    space,
    key: name,
    explains: (before, after) => countOf(element, after) > countOf(element, before),
  });
  switch (op) {
    case "write":
      return sets(input);
    case "delete":
      return sets(null);
    case "cas":
      return sets((input as readonly HistoryValue[])[1]);
    case "increment":
      return [adds("counter", key, Number(input))];
    case "add":
      return [includes("set", key, input)];
    case "transfer": {
      const { from, to, amount } = input as { readonly from: string; readonly to: string; readonly amount: number };
      return [adds("account", from, -amount), adds("account", to, amount)];
    }
    case "deposit": {
      const { keys, amount } = input as { readonly keys: readonly string[]; readonly amount: number };
      return keys.map((name) => adds("account", name, amount));
    }
    case "txn":
      return (input as Steps).flatMap(([step, name, element]) =>
        step === "append" ? includes("list", name, element) : [],
      );
    default:
      return [];
  }
}

export function isAt(one: QualifiedKey, other: QualifiedKey): boolean {
  return one.space === other.space && one.key === other.key;
}

/** Whether two values of a key are equal for a reader: a missing number counts as 0, and a set has no order. */
export function isSameValue({ space }: QualifiedKey, one: string, other: string): boolean {
  if (space === "counter" || space === "account") return numberOf(one) === numberOf(other);
  return space === "set" ? one.split(" ").sort().join() === other.split(" ").sort().join() : one === other;
}

/** Lists and sets grow to hundreds of elements, of which only the last matter. */
const SHOWN_ELEMENTS = 4;

export function shownValue({ space }: QualifiedKey, value: string): string {
  if (value === NOTHING || (space !== "set" && space !== "list")) return value;
  const elements = value.split(" ");
  return `[${elements.length > SHOWN_ELEMENTS ? "… " : ""}${elements.slice(-SHOWN_ELEMENTS).join(" ")}]`;
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? NOTHING : value.join(" ");
  return typeof value === "string" || typeof value === "number" ? String(value) : NOTHING;
}

function numberOf(value: string): number {
  return value === NOTHING ? 0 : Number(value);
}

function countOf(element: unknown, value: string): number {
  return value.split(" ").filter((each) => each === textOf(element)).length;
}

/** Returns the value that an operation gives a register; undefined for other operations. */
export function writtenBy({ op, input }: RecordedOperation): string | null | undefined {
  if (op === "delete") return null;
  const value: unknown = op === "cas" && Array.isArray(input) ? input[1] : op === "write" ? input : undefined;
  return typeof value === "string" ? value : undefined;
}
