import { applyToRange, type DataEntry } from "./data-entry.ts";
import type { DiskFault } from "./disk-fault.ts";
import type { FileBytes } from "./file-bytes.ts";
import { PAGE_BYTES } from "./page.ts";

/** A range on the disk whose bytes differ from what was written there. */
export interface Damage {
  /** The fault that has hit this place, or `overwritten` if a write meant for another place has landed here. */
  readonly kind: DiskFault["kind"] | "overwritten";
  readonly inode: number;
  /** Position of the first damaged byte in the file. */
  readonly position: number;
  /** The correct bytes. */
  readonly pristine: Uint8Array;
  /** The kernel event that caused the damage. */
  readonly event: number;
}

/**
 * A file's content on the disk, and the damage that device faults have done to it. Records the correct bytes of each
 * damage, and the pages that the page cache still returns correctly because it held them before the damage.
 */
export class DurableImage {
  size = 0;
  private readonly bytes: FileBytes;
  /** Cached pages that differ from the disk although they are clean. */
  private masks: Map<number, Uint8Array> | undefined;
  private damages: Damage[] | undefined;

  constructor(bytes: FileBytes) {
    this.bytes = bytes;
  }

  /** The remaining damage, oldest first. */
  get damage(): readonly Damage[] {
    return this.damages ?? [];
  }

  get damaged(): boolean {
    return this.damages !== undefined;
  }

  /** Returns a position after which both the disk and the page cache have only zeros. */
  findEndOfData(): number {
    let end = this.bytes.endOfData;
    for (const page of this.masks?.keys() ?? []) end = Math.max(end, (page + 1) * PAGE_BYTES);
    return end;
  }

  /** Reads the first `end` bytes as the page cache returns them, with zeros after them. */
  read(buffer: Uint8Array, offset: number, length: number, position: number, end: number): void {
    this.readDevice(buffer, offset, length, position, end);
    if (this.masks === undefined) return;
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) {
      const mask = this.masks.get(page);
      if (mask === undefined) continue;
      const from = Math.max(position, page * PAGE_BYTES);
      const to = Math.min(position + length, (page + 1) * PAGE_BYTES, end);
      if (from >= to) continue;
      const at = from - page * PAGE_BYTES;
      buffer.set(mask.subarray(at, at + to - from), offset + from - position);
    }
  }

  /** Reads the first `end` bytes from the disk, with zeros after them. */
  readDevice(buffer: Uint8Array, offset: number, length: number, position: number, end: number): void {
    const durable = Math.max(0, Math.min(length, end - position, this.size - position));
    if (durable > 0) this.bytes.read(buffer, offset, durable, position);
    if (durable < length) buffer.fill(0, offset + durable, offset + length);
  }

  /** Returns a copy of a page of the disk, with zeros beyond the end of the file. */
  page(page: number): Uint8Array {
    const content = new Uint8Array(PAGE_BYTES);
    this.readDevice(content, 0, PAGE_BYTES, page * PAGE_BYTES, this.size);
    return content;
  }

  /** Applies a log entry to the disk. */
  apply(entry: DataEntry): void {
    const { position, length, slab, start, fate } = entry;
    if (fate !== undefined) {
      fate.applyTo(this, entry);
      return;
    }
    if (this.damages !== undefined || this.masks !== undefined) this.rewritten(entry);
    if (slab === undefined) this.bytes.truncate(position);
    else this.bytes.write(slab.bytes, start, length, position);
    this.size = entry.sizeAfter;
  }

  /** Skips a write that the operating system believes to be done. */
  lose(entry: DataEntry, kind: DiskFault["kind"], inode: number, event: number): void {
    const { position, length, slab, start } = entry;
    if (slab === undefined) {
      this.apply({ ...entry, fate: undefined });
      return;
    }
    if (entry.direct) this.unmask(position, length);
    else this.mask(position, length, entry);
    // The metadata still reaches the disk: the file gets its new length, with a hole in place of the data.
    if (entry.sizeAfter > this.size) this.bytes.truncate(entry.sizeAfter);
    this.size = entry.sizeAfter;
    this.heal(position, length);
    this.note({ kind, inode, position, pristine: new Uint8Array(slab.bytes.subarray(start, start + length)), event });
  }

  /**
   * Overwrites a range of the disk without the operating system's knowledge.
   *
   * @param cached whether the page cache holds a page, and so keeps returning the old content
   */
  overwrite(
    content: Uint8Array,
    position: number,
    inode: number,
    event: number,
    cached: (page: number) => boolean,
  ): void {
    const pristine = new Uint8Array(content.length);
    this.readDevice(pristine, 0, pristine.length, position, this.size);
    const last = Math.floor((position + content.length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) {
      if (cached(page) && this.masks?.has(page) !== true) this.setMask(page, this.page(page));
    }
    this.bytes.write(content, 0, content.length, position);
    this.heal(position, content.length);
    this.note({ kind: "overwritten", inode, position, pristine, event });
  }

  /** Flips one bit on the disk and drops its page from memory, so that the next read returns the damage. */
  rot(position: number, bit: number, inode: number, event: number): Damage {
    const byte = new Uint8Array(1);
    this.readDevice(byte, 0, 1, position, this.size);
    const known = this.damages?.find((each) => covers(each, position));
    const [found = 0] = byte;
    const pristine = known?.pristine[position - known.position] ?? found;
    byte[0] = found ^ (1 << bit);
    this.bytes.write(byte, 0, 1, position);
    this.unmask(position, 1);
    this.heal(position, 1);
    const damage: Damage = { kind: "bit-rot", inode, position, pristine: Uint8Array.of(pristine), event };
    this.note(damage);
    return damage;
  }

  /** Restores the correct bytes. @returns whether the damage still existed */
  repair(damage: Damage): boolean {
    if (this.damages?.includes(damage) !== true) return false;
    const length = Math.min(damage.pristine.length, this.size - damage.position);
    if (length > 0) this.bytes.write(damage.pristine, 0, length, damage.position);
    this.damages = withoutEmpty(this.damages.filter((each) => each !== damage));
    return true;
  }

  /** Returns a damage that is visible in bytes read from the file. @param position of the bytes in the file */
  shownBy(buffer: Uint8Array, offset: number, length: number, position: number): Damage | undefined {
    return this.damages?.find(({ position: from, pristine }) => {
      const start = Math.max(from, position);
      const end = Math.min(from + pristine.length, position + length);
      for (let at = start; at < end; at++) {
        if (buffer[offset + at - position] !== pristine[at - from]) return true;
      }
      return false;
    });
  }

  /** Forgets the cached pages of a range. */
  unmask(position: number, length: number): void {
    if (this.masks === undefined) return;
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    for (const page of [...this.masks.keys()]) {
      if (page >= Math.floor(position / PAGE_BYTES) && page <= last) this.masks.delete(page);
    }
    if (this.masks.size === 0) this.masks = undefined;
  }

  /** Deletes the damage records of a range that was overwritten or truncated. */
  heal(position: number, length: number): void {
    if (this.damages === undefined) return;
    this.damages = withoutEmpty(this.damages.flatMap((damage) => outside(damage, position, position + length)));
  }

  /** Sets the size after a crash, which has emptied the page cache. */
  reset(size: number): void {
    this.size = size;
    this.masks = undefined;
    this.heal(size, Infinity);
  }

  /** Copies the size, masks and damage of an image whose bytes this one already has. */
  copyFrom(other: DurableImage): void {
    this.size = other.size;
    // Pages and damage records are immutable, so both images can share them.
    this.masks = other.masks === undefined ? undefined : new Map(other.masks);
    this.damages = other.damages;
  }

  /** Updates masks and damage for an entry that is about to be written. */
  private rewritten(entry: DataEntry): void {
    const { position, length, slab } = entry;
    if (slab === undefined) {
      this.cutMasks(position);
      this.heal(position, Infinity);
      return;
    }
    if (!entry.direct) this.writeMaskedPages(position, length);
    this.unmask(position, length);
    this.heal(position, length);
  }

  private cutMasks(position: number): void {
    const boundary = Math.floor(position / PAGE_BYTES);
    this.unmask((boundary + 1) * PAGE_BYTES, Infinity);
    const mask = this.masks?.get(boundary);
    if (mask !== undefined) this.setMask(boundary, mask.slice().fill(0, position - boundary * PAGE_BYTES));
  }

  /** Corrects damaged pages whose correct content is cached, because the operating system writes back whole pages. */
  private writeMaskedPages(position: number, length: number): void {
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    for (const [page, content] of this.masks ?? []) {
      if (page < Math.floor(position / PAGE_BYTES) || page > last) continue;
      const from = page * PAGE_BYTES;
      const count = Math.min(PAGE_BYTES, this.size - from);
      if (count > 0) this.bytes.write(content, 0, count, from);
      this.heal(from, PAGE_BYTES);
    }
  }

  /** Remembers the cached content of a range after an entry. */
  private mask(position: number, length: number, entry: DataEntry): void {
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) {
      const content = new Uint8Array(PAGE_BYTES);
      this.read(content, 0, PAGE_BYTES, page * PAGE_BYTES, this.size);
      applyToRange(entry, content, 0, PAGE_BYTES, page * PAGE_BYTES);
      this.setMask(page, content);
    }
  }

  private setMask(page: number, content: Uint8Array): void {
    this.masks ??= new Map();
    this.masks.set(page, content);
  }

  private note(damage: Damage): void {
    this.damages = [...(this.damages ?? []), damage];
  }
}

function withoutEmpty(damages: Damage[]): Damage[] | undefined {
  return damages.length === 0 ? undefined : damages;
}

function covers({ position, pristine }: Damage, at: number): boolean {
  return at >= position && at < position + pristine.length;
}

/** Returns the parts of a damage outside a range: all of it, nothing, or up to two pieces. */
function outside(damage: Damage, from: number, to: number): Damage[] {
  const { position, pristine } = damage;
  const end = position + pristine.length;
  if (from >= end || to <= position) return [damage];
  const pieces: Damage[] = [];
  if (position < from) pieces.push({ ...damage, pristine: pristine.slice(0, from - position) });
  if (end > to) pieces.push({ ...damage, position: to, pristine: pristine.slice(to - position) });
  return pieces;
}
