import { encodeUtf8, decodeUtf8 } from "../../host/utf8.ts";

/** What a key contains. Each kind has its own key space: counter "a" and register "a" are independent. */
export type StoredKind = "register" | "counter" | "set" | "account" | "list";

/**
 * How keys are stored. The key of a register is its name in UTF-8, so a scan returns registers in name order. All other
 * keys start with a byte that never occurs in UTF-8, followed by a letter for the kind. The remaining letters are free
 * for a design's own data, such as the index up to which it has applied a log.
 */
const BEHIND_REGISTERS = 0xff;

const LETTERS: Readonly<Record<Exclude<StoredKind, "register">, string>> = {
  counter: "c",
  set: "s",
  account: "a",
  list: "l",
};

/**
 * A stored value is malformed. Either it is corrupt in a way that no checksum detected, or another program wrote it.
 */
export class StoredValueError extends Error {
  override readonly name = "StoredValueError";
  readonly kind: StoredKind;
  readonly key: string;

  constructor(kind: StoredKind, key: string, stored: string) {
    const shown = stored.length > 40 ? `${stored.slice(0, 40)}...` : stored;
    super(`${kind} ${JSON.stringify(key)} holds ${JSON.stringify(shown)}, which is no ${kind}; restore it from a copy`);
    this.kind = kind;
    this.key = key;
  }
}

/** Returns the key under which a value is stored in the database. */
export function storedKey(kind: StoredKind, key: string): Uint8Array {
  return kind === "register" ? encodeUtf8(key) : spaceKey(LETTERS[kind], key);
}

/** Returns the kind and name of a stored key; undefined for a design's own data. */
export function nameOfStored(stored: Uint8Array): { readonly kind: StoredKind; readonly key: string } | undefined {
  if (stored[0] !== BEHIND_REGISTERS) return { kind: "register", key: decodeUtf8(stored) };
  const letter = String.fromCharCode(stored[1] ?? 0);
  const [kind] = Object.entries(LETTERS).find(([, each]) => each === letter) ?? [];
  return kind === undefined ? undefined : { kind: kind as StoredKind, key: decodeUtf8(stored.subarray(2)) };
}

/** Returns iterator bounds for all registers from `key` on. */
export function registersFrom(key: string): { readonly gte: Uint8Array; readonly lt: Uint8Array } {
  return { gte: encodeUtf8(key), lt: new Uint8Array([BEHIND_REGISTERS]) };
}

/** Encodes a counter or balance as decimal digits. */
export function encodeNumber(value: number): Uint8Array {
  return encodeUtf8(String(value));
}

/**
 * Decodes a counter or balance; 0 if nothing is stored.
 *
 * @throws StoredValueError
 */
export function decodeNumber(kind: "counter" | "account", key: string, stored: Uint8Array | undefined): number {
  if (stored === undefined) return 0;
  const text = decodeUtf8(stored);
  const value = Number(text);
  const plausible = Number.isSafeInteger(value) && String(value) === text && (kind === "counter" || value >= 0);
  if (!plausible) throw new StoredValueError(kind, key, text);
  return value;
}

/** Encodes the elements of a set or list in order, separated by spaces. Empty ones are not stored. */
export function encodeNumbers(values: readonly number[]): Uint8Array {
  return encodeUtf8(values.join(" "));
}

/**
 * Decodes the elements of a set or list; none if nothing is stored.
 *
 * @throws StoredValueError
 */
export function decodeNumbers(kind: "set" | "list", key: string, stored: Uint8Array | undefined): number[] {
  if (stored === undefined) return [];
  const text = decodeUtf8(stored);
  const values = text.split(" ").map(Number);
  if (!values.every(Number.isSafeInteger) || values.join(" ") !== text) throw new StoredValueError(kind, key, text);
  return values;
}

export function spaceKey(letter: string, key: string): Uint8Array {
  const name = encodeUtf8(letter + key);
  const bytes = new Uint8Array(1 + name.length);
  bytes[0] = BEHIND_REGISTERS;
  bytes.set(name, 1);
  return bytes;
}
