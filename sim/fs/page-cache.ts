import type { FileInode } from "./inode.ts";
import { PAGE_BYTES } from "./page.ts";

/**
 * Tracks which pages are in a machine's memory. This decides only whether a read needs a device operation, not what it
 * returns. When the cache is full, it evicts whole files, oldest first.
 */
export class PageCache {
  private readonly capacity: number;
  private readonly files = new Set<FileInode>();
  private readonly droppedAtExit = new Set<FileInode>();
  private used = 0;

  constructor(bytes: number) {
    this.capacity = Math.max(1, Math.floor(bytes / PAGE_BYTES));
  }

  /** Loads a range into the cache, and returns how many bytes of it were missing. */
  load(file: FileInode, position: number, length: number): number {
    if (length <= 0) return 0;
    const first = Math.floor(position / PAGE_BYTES);
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    let resident = file.resident;
    if (resident === undefined || last >= resident.length) resident = this.grow(file, last);
    let missing = 0;
    for (let page = first; page <= last; page++) {
      if (resident[page] === 1) continue;
      resident[page] = 1;
      missing++;
    }
    if (missing > 0) {
      file.residentPages += missing;
      this.used += missing;
      if (this.used > this.capacity) this.evict(file);
    }
    return missing * PAGE_BYTES;
  }

  holds(file: FileInode, page: number): boolean {
    return file.resident?.[page] === 1;
  }

  /** Drops the pages of a range. */
  discard(file: FileInode, position: number, length: number): void {
    const { resident } = file;
    if (resident === undefined) return;
    const last = Math.min(resident.length - 1, Math.floor((position + length - 1) / PAGE_BYTES));
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) {
      if (resident[page] !== 1) continue;
      resident[page] = 0;
      file.residentPages--;
      this.used--;
    }
  }

  /** Drops all pages of a file. Damage on the disk that they hid becomes visible. */
  drop(file: FileInode): void {
    file.unsynced.evict();
    if (!this.files.delete(file)) return;
    this.used -= file.residentPages;
    file.residentPages = 0;
    file.resident = undefined;
  }

  /** Drops the pages of a file at the next call of {@link noteExit}. */
  dropAtExit(file: FileInode): void {
    this.droppedAtExit.add(file);
  }

  /** Call when a process that used the disk has ended. */
  noteExit(): void {
    for (const file of this.droppedAtExit) this.drop(file);
    this.droppedAtExit.clear();
  }

  /** Empties the cache, as a power loss does. */
  clear(): void {
    for (const file of [...this.files]) this.drop(file);
  }

  private grow(file: FileInode, last: number): Uint8Array {
    const grown = new Uint8Array(Math.max(16, last + 1, (file.resident?.length ?? 0) * 2));
    if (file.resident !== undefined) grown.set(file.resident);
    file.resident = grown;
    this.files.add(file);
    return grown;
  }

  private evict(wanted: FileInode): void {
    for (const file of [...this.files]) {
      if (this.used <= this.capacity) return;
      if (file !== wanted) this.drop(file);
    }
  }
}
