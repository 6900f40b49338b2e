import { applyToRange, TRUNCATION, type DataEntry, type WriteFate } from "./data-entry.ts";
import { DurableImage } from "./durable-image.ts";
import type { FileBytes } from "./file-bytes.ts";
import { PAGE_BYTES, pagesOf, type ByteRange } from "./page.ts";
import { settleRange } from "./settle-range.ts";

/** Reads scan a log of up to this many entries. A longer log gets an index by page. */
const SCANNED_ENTRIES = 16;

/**
 * The changes to a file that are not durable yet, as an ordered log. The live content is the {@link DurableImage} with
 * the log's entries applied; a read computes only the range that it needs. So a write copies its bytes once, a sync
 * moves them once, and a crash finds the durable image ready.
 */
export class UnsyncedData {
  /** Oldest first. */
  entries: DataEntry[] = [];
  /**
   * Position of the first entry. Positions count all entries ever appended, so a sync can refer to the end of the log
   * at its start.
   */
  base = 0;
  /** How often a range was synced. That changes the entries and the durable image, and may leave all positions. */
  rangeSyncs = 0;
  readonly durable: DurableImage;
  /** Set while a program has mapped the file. */
  onAppend: ((entry: DataEntry) => void) | undefined;
  /** The lowest byte position that any entry touches. */
  private touchedFrom = Infinity;
  /** The bytes that may have changed since the last call of {@link takeChangedRange}. */
  private changedFrom = Infinity;
  private changedTo = 0;
  private index: PageIndex | undefined;
  /** For each page, the position up to which entries were written to the disk before a direct transfer. */
  private flushed: Map<number, number> | undefined;

  constructor(bytes: FileBytes) {
    this.durable = new DurableImage(bytes);
  }

  get durableSize(): number {
    return this.durable.size;
  }

  /** The position that the next entry will get. */
  get end(): number {
    return this.base + this.entries.length;
  }

  /** The number of bytes that syncing the whole file would write. */
  get dirtyBytes(): number {
    let total = 0;
    for (const entry of this.entries) if (entry.length > 0 && !entry.direct) total += entry.length;
    return total;
  }

  /** Returns the number of unsynced bytes in a range that were written through the page cache. */
  dirtyWithin(position: number, length: number): number {
    if (position + length <= this.touchedFrom) return 0;
    let total = 0;
    for (const entry of this.entries) {
      if (entry.length === TRUNCATION || entry.direct) continue;
      const end = Math.min(entry.position + entry.length, position + length);
      total += Math.max(0, end - Math.max(entry.position, position));
    }
    return total;
  }

  append(entry: DataEntry): void {
    // A log that is synced after every write holds one entry. An array literal takes a sixth of the memory of an array
    // that has grown.
    if (this.entries.length === 0) this.entries = [entry];
    else this.entries.push(entry);
    if (entry.position < this.touchedFrom) this.touchedFrom = entry.position;
    this.noteChange(entry.position, entry.length === TRUNCATION ? Infinity : entry.position + entry.length);
    this.onAppend?.(entry);
  }

  /** Returns a range around all bytes of the live image that have changed since the last call; undefined if none has. */
  takeChangedRange(): ByteRange | undefined {
    const { changedFrom: from, changedTo: to } = this;
    this.changedFrom = Infinity;
    this.changedTo = 0;
    return from < to ? { from, to } : undefined;
  }

  /** Returns a position after which the live image has only zeros. */
  findEndOfData(): number {
    let end = this.durable.findEndOfData();
    for (const { position, length } of this.entries) if (length > 0) end = Math.max(end, position + length);
    return end;
  }

  /** Fills a buffer from the live image. The range must lie within the file. */
  read(buffer: Uint8Array, offset: number, length: number, position: number): void {
    const { durable, entries } = this;
    const end = position + length;
    if (entries.length === 0 || (end <= this.touchedFrom && end <= durable.size)) {
      durable.read(buffer, offset, length, position, durable.size);
    } else if (entries.length <= SCANNED_ENTRIES) {
      durable.read(buffer, offset, length, position, durable.size);
      for (const entry of entries) applyToRange(entry, buffer, offset, length, position);
    } else {
      this.index ??= new PageIndex();
      this.index.extend(entries);
      durable.read(buffer, offset, length, position, Math.min(durable.size, this.index.cut));
      this.index.apply(buffer, offset, length, position);
    }
  }

  /** Fills a buffer from the device. Call {@link flush} for the range first. */
  readDirect(buffer: Uint8Array, offset: number, length: number, position: number): void {
    const { durable } = this;
    durable.readDevice(buffer, offset, length, position, durable.size);
    for (const entry of this.entries) {
      if (entry.fate === undefined) applyToRange(entry, buffer, offset, length, position);
    }
  }

  /**
   * Marks the pages of a range as written to the disk, which an operating system does before a direct transfer. The
   * file size stays unsynced.
   */
  flush(position: number, length: number): void {
    if (this.entries.length === 0 || position + length <= this.touchedFrom) return;
    this.flushed ??= new Map();
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) this.flushed.set(page, this.end);
  }

  /**
   * Returns how many of the entries that touch a page are known to have reached the disk.
   *
   * @param touching their indexes in {@link entries}
   */
  floorOf(page: number, touching: readonly number[]): number {
    const flushed = (this.flushed?.get(page) ?? 0) - this.base;
    const last = touching.findLastIndex((at) => {
      const { direct, fillsReserved = false } = this.entries[at] as DataEntry;
      return at < flushed || (direct && !fillsReserved);
    });
    return last + 1;
  }

  /** Makes the entries before a position durable. Returns them, so that the caller can release their slabs. */
  settle(position: number): readonly DataEntry[] {
    const settled = this.takeFirst(position - this.base);
    for (const entry of settled) this.durable.apply(entry);
    return settled;
  }

  /** Like {@link settle}, but lets `fate` decide what each write does to the disk. */
  misplace(position: number, fate: WriteFate): readonly DataEntry[] {
    const settled = this.takeFirst(position - this.base);
    for (const entry of settled) {
      if (entry.length <= 0 || entry.fate !== undefined) this.durable.apply(entry);
      else fate.applyTo(this.durable, entry);
    }
    return settled;
  }

  /** Returns the whole pages that a sync of these bytes writes; undefined if they hold all unsynced writes. */
  findPartialRange(position: number, length: number): ByteRange | undefined {
    const from = position - (position % PAGE_BYTES);
    const to = pagesOf(position + length) * PAGE_BYTES;
    const isPartial = this.entries.some(
      (entry) => entry.length > 0 && (entry.position < from || entry.position + entry.length > to),
    );
    return isPartial ? { from, to } : undefined;
  }

  /** Like {@link settle} or {@link misplace}, but only for some pages. Returns the entries whose slabs are free. */
  settleRange(position: number, range: ByteRange, fate?: WriteFate): readonly DataEntry[] {
    const covered = this.entries.slice(0, Math.max(0, position - this.base));
    const remaining = settleRange(covered, this.durable, range, fate);
    const replaced = covered.filter(({ slab }, index) => slab !== remaining[index]?.slab);
    for (const [index, { slab }] of remaining.entries())
      if (slab !== undefined && slab !== covered[index]?.slab) slab.users++;
    this.rangeSyncs++;
    this.entries = remaining.concat(this.entries.slice(covered.length));
    this.index = undefined;
    const firstLeft = this.entries.findIndex(({ length }) => length !== 0);
    return replaced.concat(this.takeFirst(firstLeft < 0 ? this.entries.length : firstLeft));
  }

  /** Returns a copy of a page of the durable image, with zeros beyond the end of the file. */
  durablePage(page: number): Uint8Array {
    return this.durable.page(page);
  }

  /** Drops all cached pages except those with unsynced data. */
  evict(): void {
    if (this.entries.length === 0) this.durable.unmask(0, Infinity);
    else if (this.touchedFrom > 0) this.durable.unmask(0, Math.floor(this.touchedFrom / PAGE_BYTES) * PAGE_BYTES);
  }

  /** Copies the log of another file, whose durable bytes this file already has. */
  copyFrom(other: UnsyncedData): void {
    this.entries = [...other.entries];
    for (const { slab } of this.entries) if (slab !== undefined) slab.users++;
    this.base = other.base;
    this.rangeSyncs = other.rangeSyncs;
    this.durable.copyFrom(other.durable);
    this.touchedFrom = other.touchedFrom;
    this.flushed = other.flushed === undefined ? undefined : new Map(other.flushed);
  }

  /** Discards the log and sets the size of the file on the disk. Returns the discarded entries. */
  reset(size: number): readonly DataEntry[] {
    const given = this.takeFirst(this.entries.length);
    this.durable.reset(size);
    this.noteChange(0, Infinity);
    return given;
  }

  private noteChange(from: number, to: number): void {
    if (from < this.changedFrom) this.changedFrom = from;
    if (to > this.changedTo) this.changedTo = to;
  }

  private takeFirst(count: number): readonly DataEntry[] {
    const { entries } = this;
    if (count <= 0) return [];
    this.index = undefined;
    if (count >= entries.length) {
      this.base += entries.length;
      this.entries = [];
      this.touchedFrom = Infinity;
      this.flushed = undefined;
      return entries;
    }
    this.base += count;
    this.entries = entries.slice(count);
    return entries.slice(0, count);
  }
}

/** An index of a long log: the entries that touch each page. */
class PageIndex {
  private readonly pages = new Map<number, DataEntry[]>();
  private indexed = 0;
  /** The lowest size to which the file was truncated. Durable bytes beyond it no longer belong to the file. */
  cut = Infinity;

  extend(entries: readonly DataEntry[]): void {
    for (; this.indexed < entries.length; this.indexed++) this.add(entries[this.indexed] as DataEntry);
  }

  apply(buffer: Uint8Array, offset: number, length: number, position: number): void {
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) {
      const touching = this.pages.get(page);
      if (touching === undefined) continue;
      const from = Math.max(position, page * PAGE_BYTES);
      const to = Math.min(position + length, (page + 1) * PAGE_BYTES);
      for (const entry of touching) applyToRange(entry, buffer, offset + from - position, to - from, from);
    }
  }

  private add(entry: DataEntry): void {
    const first = Math.floor(entry.position / PAGE_BYTES);
    if (entry.length !== TRUNCATION) {
      const last = Math.floor((entry.position + entry.length - 1) / PAGE_BYTES);
      for (let page = first; page <= last; page++) {
        const touching = this.pages.get(page) ?? [];
        // A program that rewrites a page without a sync would otherwise make each read slower than the one before.
        const hidden = touching.findIndex(
          ({ position, length }) => position === entry.position && length === entry.length,
        );
        if (hidden >= 0) touching.splice(hidden, 1);
        touching.push(entry);
        this.pages.set(page, touching);
      }
      return;
    }
    this.cut = Math.min(this.cut, entry.position);
    for (const page of [...this.pages.keys()]) if (page > first) this.pages.delete(page);
    this.pages.get(first)?.push(entry);
  }
}
