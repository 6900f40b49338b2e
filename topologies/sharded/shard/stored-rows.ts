import type { Database } from "../../../engine/index.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";

/**
 * First byte of the keys under which a group stores its own state. They sort after all registers, and each kind of row
 * has a letter of its own (see topologies/operations/stored-values.ts). The rows change in the same writes as the clients' data.
 */
const MARK = 0xff;

/** The routes that the group knows. */
export const OWNERSHIP_KEY: Uint8Array = (() => rowKey("g"))();
/** The keys that are locked for changes involving other groups. */
export const LOCKS_KEY: Uint8Array = (() => rowKey("k"))();

export function rowKey(letter: string, name = ""): Uint8Array {
  const text = encodeUtf8(letter + name);
  const key = new Uint8Array(1 + text.length);
  key[0] = MARK;
  key.set(text, 1);
  return key;
}

/** All rows under a letter. @throws the errors of the engine's reads */
export async function allRows(database: Database, letter: string): Promise<[Uint8Array, Uint8Array][]> {
  const rows: [Uint8Array, Uint8Array][] = [];
  for await (const [key, value] of database.iterator({ prefix: rowKey(letter) })) rows.push([key, value]);
  return rows;
}
