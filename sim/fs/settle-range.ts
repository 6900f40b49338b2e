import { TRUNCATION, type DataEntry, type WriteFate } from "./data-entry.ts";
import type { DurableImage } from "./durable-image.ts";
import type { ByteRange } from "./page.ts";
import { Slab } from "./slab.ts";

/**
 * Writes the part of a log that lies within a range to the disk. Truncations are metadata, on which the range depends,
 * so they all reach the disk too.
 *
 * @param fate decides what each write does to the disk, if the sync fails
 * @returns what remains of each entry. An entry is emptied instead of removed, because positions in a log count entries.
 */
export function settleRange(
  entries: readonly DataEntry[],
  durable: DurableImage,
  range: ByteRange,
  fate: WriteFate | undefined,
): DataEntry[] {
  for (const entry of entries) {
    if (entry.length === TRUNCATION) durable.apply(entry);
    else if (overlaps(entry, range)) {
      const part = clip(entry, range.from, range.to);
      const sizeAfter = Math.max(durable.size, part.position + part.length);
      durable.apply({ ...part, sizeAfter, fate: entry.fate ?? fate });
    }
  }
  let { size } = durable;
  return withoutTruncations(entries).map((entry) => {
    const rest = overlaps(entry, range) ? withoutRange(entry, range, durable) : entry;
    size = Math.max(size, rest.position + rest.length);
    return rest.sizeAfter === size ? rest : { ...rest, sizeAfter: size };
  });
}

function overlaps({ position, length }: DataEntry, { from, to }: ByteRange): boolean {
  return length > 0 && position < to && from < position + length;
}

/** Empties the truncations, and takes what they have cut off out of the earlier writes. */
function withoutTruncations(entries: readonly DataEntry[]): DataEntry[] {
  let cut = Infinity;
  const newestFirst = entries.toReversed().map((entry) => {
    if (entry.length !== TRUNCATION) return entry.position + entry.length > cut ? clip(entry, 0, cut) : entry;
    cut = Math.min(cut, entry.position);
    return { ...entry, position: 0, length: 0, slab: new Slab(0) };
  });
  return newestFirst.reverse();
}

function withoutRange(entry: DataEntry, { from, to }: ByteRange, durable: DurableImage): DataEntry {
  const { position, length, start } = entry;
  if (position >= from) return clip(entry, to, Infinity);
  if (position + length <= to) return clip(entry, 0, from);
  // An entry cannot be split in two, so its middle gets the synced bytes. Writing those again changes nothing.
  const slab = new Slab(length);
  slab.bytes.set((entry.slab as Slab).bytes.subarray(start, start + length));
  durable.read(slab.bytes, from - position, to - from, from, durable.size);
  return { ...entry, slab, start: 0 };
}

/** Returns the part of a write between two positions of the file. */
function clip(entry: DataEntry, from: number, to: number): DataEntry {
  const position = Math.max(entry.position, from);
  const length = Math.min(entry.position + entry.length, to) - position;
  if (length <= 0) return { ...entry, position: 0, length: 0, fate: undefined };
  return { ...entry, position, length, start: entry.start + position - entry.position };
}
