import type { HistoryValue } from "../../checkers/history.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { StoredKind } from "../../topologies/operations/stored-values.ts";
import { accessesOf, type KeyAccess } from "../../runs/plans/operation-table.ts";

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

/** Returns what a successful operation has read. */
export function observationsOf(operation: RecordedOperation): Observation[] {
  const accesses = accessesOf(operation);
  // Count a read only if it is the operation's first access to its key. A later one may see an uncommitted change.
  return accesses.flatMap(({ space, key, does, value }, index) =>
    does === "reads" && accesses.findIndex((other) => other.key === key) === index
      ? { space, key, value: textOf(value) }
      : [],
  );
}

const EXPLAINS: Readonly<Record<Exclude<KeyAccess["does"], "reads">, (value: HistoryValue) => Effect["explains"]>> = {
  sets: (value) => (_, after) => after === textOf(value),
  adds: (delta) => (before, after) => numberOf(after) - numberOf(before) === delta,
  inserts: (element) => (before, after) => countOf(element, after) > countOf(element, before),
};

export function effectsOf(operation: RecordedOperation): Effect[] {
  return accessesOf(operation).flatMap(({ space, key, does, value }) =>
    does === "reads" ? [] : { space, key, explains: EXPLAINS[does](value) },
  );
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
export function writtenBy(operation: RecordedOperation): string | null | undefined {
  return accessesOf(operation).find(({ does }) => does === "sets")?.value as string | null | undefined;
}
