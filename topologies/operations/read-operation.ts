import type { DatabaseIterator, IteratorOptions } from "../../engine/index.ts";
import { effectOf, keysToRead, type Found, type KeyedOperation } from "./effect.ts";
import type { ClientOperation, DataValue } from "./operation.ts";
import { registersFrom, storedKey, type StoredKind } from "./stored-values.ts";
import { decodeUtf8 } from "../../host/utf8.ts";
import { kindOf } from "./operation.ts";

/**
 * A database that can be read, whether it is open for writing or not. Reads that start without an await in between see
 * the same state.
 */
export interface Readable {
  get(key: Uint8Array): Promise<Uint8Array | undefined>;
  iterator(options: Pick<IteratorOptions, "gte" | "lt">): DatabaseIterator;
}

/**
 * Executes a read-only operation on a consistent view of the data, taken at the time of the call.
 *
 * @throws StoredValueError, and any error of the engine's reads
 */
export async function readOperation(source: Readable, operation: ClientOperation): Promise<DataValue> {
  if (operation.op === "scan") return scan(source, operation.from, operation.limit);
  const effect = effectOf(operation, await findKeys(source, operation));
  if (effect.refused) throw new TypeError(`${operation.op} changes data; only reads can use a view`);
  return effect.value;
}

/**
 * Returns the values of an operation's keys, all from the time of the call.
 *
 * @throws any error of the engine's reads
 */
export function findKeys(source: Readable, operation: KeyedOperation): Promise<Found> {
  const kind = kindOf(operation);
  const keys = keysToRead(operation);
  return keys.length > 1 ? findAll(source, kind, keys) : findOne(source, kind, keys[0]);
}

/**
 * Does what {@link findAll} does, for at most one key. It is faster, because the JavaScript runtime has fewer variables
 * to save at the await.
 */
async function findOne(source: Readable, kind: StoredKind, key: string | undefined): Promise<Found> {
  const found = new Map<string, Uint8Array | undefined>();
  if (key !== undefined) found.set(key, await source.get(storedKey(kind, key)));
  return found;
}

async function findAll(source: Readable, kind: StoredKind, keys: readonly string[]): Promise<Found> {
  // Start all reads before awaiting the first one. Otherwise a write could become visible, or a version be replaced, in
  // between.
  const values = await Promise.all(keys.map((key) => source.get(storedKey(kind, key))));
  return new Map(keys.map((key, index) => [key, values[index]]));
}

async function scan(source: Readable, from: string, limit: number): Promise<DataValue> {
  const iterator = source.iterator(registersFrom(from));
  try {
    const entries = await iterator.take(limit);
    return entries.map(([key, value]) => [decodeUtf8(key), decodeUtf8(value)]);
  } finally {
    iterator.close();
  }
}
