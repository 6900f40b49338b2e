import type { DurableImage } from "./durable-image.ts";
import { PAGE_BYTES } from "./page.ts";
import type { Slab } from "./slab.ts";

/** A write or truncation that is in the live image and may not be durable yet. */
export interface DataEntry {
  /** Position of the first byte written; for a truncation, the new length. */
  readonly position: number;
  /** Number of bytes written; -1 for a truncation, and 0 if the sync of a range has left nothing of the entry. */
  readonly length: number;
  /** Holds the written bytes; undefined for a truncation. */
  readonly slab: Slab | undefined;
  readonly start: number;
  /** The file size after this entry. */
  readonly sizeAfter: number;
  /** The write bypassed the page cache, so its data is on the device and only its metadata is unsynced. */
  readonly direct: boolean;
  /** It fills reserved space, which reads as zeros until the metadata is durable too, even after a direct write. */
  readonly fillsReserved?: boolean;
  /** Set if a fault hits the write on its way to the disk. */
  readonly fate?: WriteFate | undefined;
}

/** A fault that hits a write after the operating system believes it done. */
export interface WriteFate {
  /** Called instead of writing the entry to the disk. */
  applyTo(image: DurableImage, entry: DataEntry): void;
}

export const TRUNCATION = -1;

/** Applies an entry to a copy of one page of the disk. */
export function applyToPage(entry: DataEntry, page: number, content: Uint8Array): void {
  // A write that a fault keeps from the disk does not reach it in a crash either.
  if (entry.fate !== undefined) return;
  applyToRange(entry, content, 0, PAGE_BYTES, page * PAGE_BYTES);
}

/** Applies an entry to a buffer that holds `length` bytes of the file, starting at `position`. */
export function applyToRange(
  entry: DataEntry,
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number,
): void {
  const { slab } = entry;
  if (slab === undefined) {
    const from = Math.max(0, entry.position - position);
    if (from < length) buffer.fill(0, offset + from, offset + length);
    return;
  }
  const start = Math.max(entry.position, position);
  const end = Math.min(entry.position + entry.length, position + length);
  if (start >= end) return;
  const at = entry.start + start - entry.position;
  buffer.set(slab.bytes.subarray(at, at + end - start), offset + start - position);
}
