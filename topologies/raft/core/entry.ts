import { newBytes, partOf } from "../../../host/slab.ts";
import { RaftSafetyError } from "./errors.ts";

/** The kind of an entry: a client's command, the first entry of a leader's term, or a new cluster configuration. */
export type EntryKind = "normal" | "noop" | "configuration";

/** A log entry. Immutable. */
export interface Entry {
  /** The position in the log, starting at 1 and without gaps. */
  readonly index: number;
  /** The term of the leader that created the entry. */
  readonly term: number;
  readonly kind: EntryKind;
  /** The command or the encoded configuration; empty for a no-op. */
  readonly payload: Uint8Array;
}

/**
 * A position in a log. If two logs have the same term at an index, they are identical up to that index (Log Matching,
 * dissertation 3.5).
 */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export const NO_PAYLOAD: Uint8Array = new Uint8Array(0);

const KINDS: readonly EntryKind[] = ["normal", "noop", "configuration"];

/** Returns the size of an entry for all limits in bytes. The constant makes empty entries count too. */
export function entryBytes({ payload }: Entry): number {
  return payload.length + 16;
}

/** Returns the number of a kind in messages and files. These numbers never change. */
export function kindNumber(kind: EntryKind): number {
  return kind === "normal" ? 0 : kind === "noop" ? 1 : 2;
}

/** @returns undefined if no kind has this number */
export function kindOfNumber(number: unknown): EntryKind | undefined {
  return typeof number === "number" ? KINDS[number] : undefined;
}

/**
 * Encodes an entry for the log file, which stores index and term separately: one byte for the kind, then the payload.
 */
export function storedPayload({ kind, payload }: Entry): Uint8Array {
  const stored = newBytes(payload.length + 1);
  stored[0] = kindNumber(kind);
  stored.set(payload, 1);
  return stored;
}

/**
 * Decodes an entry that {@link storedPayload} encoded.
 *
 * @returns an entry whose payload is a part of `stored`
 * @throws RaftSafetyError if the kind is unknown
 */
export function entryFromStored(index: number, term: number, stored: Uint8Array): Entry {
  const kind = kindOfNumber(stored[0]);
  if (kind === undefined) {
    const what = stored.length === 0 ? "it is empty" : `kind ${stored[0] as number}`;
    throw new RaftSafetyError(`entry ${index} of term ${term} is of no known kind (${what}); get it from another node`);
  }
  return { index, term, kind, payload: partOf(stored, 1) };
}
