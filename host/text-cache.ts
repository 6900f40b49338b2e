import { decodeLeniently } from "./utf8.ts";

const SLOTS = 1_024;
const LONGEST_CACHED = 32;
/** A slot holds the number of a text's bytes, and then these bytes. */
const SLOT_BYTES = 1 + LONGEST_CACHED;

// All nodes and runs share the cache, because a node's own would be empty again after each start. Each text has one
// slot, and a newer text with the same slot replaces it.
/* oxlint-disable determinism/syntax -- A hit compares all bytes, so it gives the same text as a miss. */
const cachedBytes = new Uint8Array(SLOTS * SLOT_BYTES);
const cachedTexts = new Array<string>(SLOTS).fill("");
/* oxlint-enable determinism/syntax */

/** Does the same as {@link decodeLeniently}, but faster for short texts that recur, such as the names of fields. */
export function decodeRecurring(bytes: Uint8Array, start: number, end: number): string {
  const length = end - start;
  if (length > LONGEST_CACHED) return decodeLeniently(bytes, start, end);
  let hash = length;
  for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + (bytes[at] as number)) | 0;
  const slot = hash & (SLOTS - 1);
  if (holds(slot, bytes, start, end)) return cachedTexts[slot] as string;
  const text = decodeLeniently(bytes, start, end);
  let place = slot * SLOT_BYTES;
  cachedBytes[place] = length;
  for (let at = start; at < end; at++) cachedBytes[++place] = bytes[at] as number;
  cachedTexts[slot] = text;
  return text;
}

function holds(slot: number, bytes: Uint8Array, start: number, end: number): boolean {
  let place = slot * SLOT_BYTES;
  if (cachedBytes[place] !== end - start) return false;
  for (let at = start; at < end; at++) if (cachedBytes[++place] !== bytes[at]) return false;
  return true;
}
