import { ByteReader, copyRange, MalformedBytesError, putVarint } from "../../engine/index.ts";
import { newBytes, partOf } from "../../host/slab.ts";
import type { Change } from "../operations/effect.ts";
import { storedKey } from "../operations/stored-values.ts";

/**
 * The changes of a log entry as they are sent and stored. Each change consists of the length of its key, the key, the
 * length of its value plus one, and the value. A length of 0 removes the key. Lengths are varints. An empty payload
 * changes nothing.
 */

/** A key of the database and its new value; undefined removes the key. */
export interface StoredChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** The size of two varints with at most five bytes each. */
const MAX_OVERHEAD = 10;

export function storedChange({ kind, key, value }: Change): StoredChange {
  return { key: storedKey(kind, key), value };
}

/** Encodes the changes of an operation as the payload of an entry. */
export function encodeChanges(changes: readonly Change[]): Uint8Array {
  return encodeStoredChanges(changes.map(storedChange));
}

/** Encodes changes as the payload of an entry. */
export function encodeStoredChanges(changes: readonly StoredChange[]): Uint8Array {
  let room = 0;
  for (const { key, value } of changes) room += key.length + (value?.length ?? 0) + MAX_OVERHEAD;
  const bytes = newBytes(room);
  let at = 0;
  for (const { key, value } of changes) {
    at = putVarint(bytes, at, key.length);
    copyRange(key, 0, key.length, bytes, at);
    at = putVarint(bytes, at + key.length, value === undefined ? 0 : value.length + 1);
    if (value === undefined) continue;
    copyRange(value, 0, value.length, bytes, at);
    at += value.length;
  }
  return partOf(bytes, 0, at);
}

/**
 * Decodes the changes of an entry, in order.
 *
 * @returns changes whose keys and values are parts of the payload
 * @throws MalformedBytesError
 */
export function decodeChanges(payload: Uint8Array): StoredChange[] {
  const changes: StoredChange[] = [];
  const reader = new ByteReader(payload);
  while (!reader.done) {
    const key = view(payload, reader, reader.varint());
    const length = reader.varint();
    if (key.length === 0) throw new MalformedBytesError("a change has an empty key");
    changes.push({ key, value: length === 0 ? undefined : view(payload, reader, length - 1) });
  }
  return changes;
}

function view(payload: Uint8Array, reader: ByteReader, length: number): Uint8Array {
  const start = reader.skip(length);
  return partOf(payload, start, start + length);
}
