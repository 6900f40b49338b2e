import { EntryType } from "../../engine/base/internal-key.ts";
import { Codec } from "../../host/codec.ts";
import { fieldsOf } from "../../host/message-name.ts";
import { decodeLeniently } from "../../host/utf8.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import { type PlannedOperation, valueLabel } from "../../runs/plans/plan.ts";
import type { DescribeStored } from "../../sim/kernel.ts";
import {
  registersWrittenBy,
  decodeOperation,
  keysOf,
  type ClientOperation,
} from "../../topologies/operations/operation.ts";
import { decodeChanges } from "../../topologies/replication/stored-changes.ts";
import { nameOfStored } from "../../topologies/operations/stored-values.ts";
import { attempt } from "./formats/attempt.ts";
import { shownOperation } from "./shown-operations.ts";
import { definitionOfOperation } from "../../runs/plans/operation-table.ts";

/** A client's key and its value; null if it was deleted. */
export interface Pair {
  readonly key: string;
  readonly value: string | null;
}

/** A change in a database. */
export interface StoredWrite extends Pair {
  readonly sequence: number;
  /** The stored key, one character for each byte, so that it sorts as the engine sorts it. */
  readonly order: string;
  /** The end of a deleted range, encoded like `order`. */
  readonly until?: string;
}

/** A picture shows only the end of a longer value, such as a growing list. */
const MAX_VALUE = 40;

/**
 * Decodes a change in a database; undefined for a design's own data, such as the position that it has applied.
 *
 * @param describe finds a client's value in the record that a user's design stores for it
 */
export function storedWrite(
  sequence: number,
  type: number,
  key: Uint8Array,
  value: Uint8Array,
  describe?: DescribeStored,
): StoredWrite | undefined {
  if (type === EntryType.RANGE_DELETION)
    return { key: "", value: null, sequence, order: orderOf(key), until: orderOf(value) };
  const pair = pairOf(key, type === EntryType.DELETION ? undefined : value);
  if (pair === undefined) return undefined;
  const found = pair.value === null ? undefined : describe?.(key, value);
  const label = found?.["space"] === "register" ? String(found["value"]) : undefined;
  const unwrapped = label === undefined ? {} : { value: label === NOTHING ? null : shownValue(label) };
  return { ...pair, ...unwrapped, sequence, order: orderOf(key) };
}

/** Returns what an entry of WAL streaming changes; nothing if a user's design has a format of its own. */
export function pairsOfChanges(payload: Uint8Array): Pair[] {
  return attempt(() => decodeChanges(payload))?.flatMap(({ key, value }) => pairOf(key, value) ?? []) ?? [];
}

/** Returns the changes that a Raft entry requests. The list is empty unless the entry carries a client's operation. */
export function pairsOfCommand(stored: Uint8Array): Pair[] {
  if (stored[0] !== 0) return [];
  const command = attempt(() => new Codec().decode(stored.subarray(1)));
  const operation = decodeOperation(fieldsOf(Array.isArray(command) ? command[1] : fieldsOf(command)["operation"]));
  return operation === undefined ? [] : pairsOfOperation(operation);
}

export function pairsOfOperation(operation: ClientOperation): Pair[] {
  const writes = registersWrittenBy(operation);
  if (writes.length > 0) return writes.map(([key, text]) => ({ key, value: text === null ? null : shownValue(text) }));
  // Other results are known only when the command is applied.
  const value = shownOperation(operation.op).isAddition === true ? `+${addendOf(operation as PlannedOperation)}` : "…";
  return keysOf(operation).map((key) => ({ key, value }));
}

function addendOf(operation: PlannedOperation): string {
  return JSON.stringify(definitionOfOperation(operation.op).input(operation));
}

function pairOf(stored: Uint8Array, value: Uint8Array | undefined): Pair | undefined {
  // A user's design may store any bytes, which need not be UTF-8.
  const key = stored[0] === 0xff ? ownName(stored) : decodeLeniently(stored, 0, stored.length);
  if (key === undefined) return undefined;
  return { key, value: value === undefined ? null : shownValue(decodeLeniently(value, 0, value.length)) };
}

function ownName(stored: Uint8Array): string | undefined {
  return nameOfStored(stored.subarray(0, 2)) && decodeLeniently(stored, 2, stored.length);
}

/** Returns the label of a value, or the end of a long one. */
export function shownValue(value: string): string {
  const label = valueLabel(value);
  // A slice would keep the whole value in memory.
  return Array.from(label.length > MAX_VALUE ? `…${label.slice(1 - MAX_VALUE)}` : label).join("");
}

function orderOf(key: Uint8Array): string {
  return String.fromCharCode(...key.subarray(0, 256));
}
