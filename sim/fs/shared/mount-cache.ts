import type { Duration } from "../../../host/time.ts";
import type { Kernel } from "../../kernel.ts";
import type { Errno } from "../errno.ts";
import { PAGE_BYTES } from "../page.ts";
import type { Attributes } from "./shared-protocol.ts";

/**
 * Bounds on how long cached attributes stay valid. The lifetime starts at the minimum. It doubles, up to the maximum,
 * each time the server confirms attributes unchanged after a whole lifetime. A change resets it (`nfs_update_inode` in
 * Linux).
 */
export interface AttributeTimes {
  readonly fileMin: Duration;
  readonly fileMax: Duration;
  readonly directoryMin: Duration;
  readonly directoryMax: Duration;
}

/** Bytes written on this machine that may not have reached the server, or its disk, yet. */
export interface WrittenRange {
  readonly position: number;
  readonly bytes: Uint8Array;
  /** The server's verifier when it accepted the bytes; 0 before that. */
  readonly verifier: number;
}

/** What one machine has cached of one inode of a shared disk. */
export class CachedInode {
  readonly inode: number;
  attributes: Attributes | undefined;
  /** When the attributes were last confirmed, and in which event. */
  confirmedAt: Duration = 0;
  confirmedBy = 0;
  lifetime: Duration = 0;
  /** Set when this machine must ask the server before the lifetime ends. Does not change the lifetime. */
  expired = false;
  /** Open handles on this machine. */
  opens = 0;

  readonly pages = new Map<number, Uint8Array>();
  /** Written but not sent. */
  dirty: WrittenRange[] = [];
  /** Sent but not committed. */
  uncommitted: WrittenRange[] = [];
  dirtyBytes = 0;
  /** For each fetch of pages under way, this machine's writes that the server's answer may lack. */
  readonly unseen = new Set<WrittenRange[]>();
  /** The write-back under way. */
  flushing: Promise<void> = Promise.resolve();
  /** Why a write-back failed. The next sync or close reports it. */
  failure: Errno | undefined;
  /** The temporary name of a file that was removed or replaced while open. It is removed once the file is closed. */
  silly: { readonly directory: number; readonly name: string } | undefined;

  /** For a directory: inode numbers by name, 0 for a name known not to exist. */
  readonly names = new Map<string, number>();
  listing: readonly string[] | undefined;

  constructor(inode: number) {
    this.inode = inode;
  }

  /** The file size as this machine sees it, including its own unsent writes. */
  get size(): number {
    let size = this.attributes?.size ?? 0;
    for (const { position, bytes } of this.dirty) size = Math.max(size, position + bytes.length);
    return size;
  }
}

/** The caches of one machine's mount of a shared disk. Cached answers are used until they expire. */
export class MountCache {
  private readonly kernel: Kernel;
  private readonly times: AttributeTimes;
  private readonly inodes = new Map<number, CachedInode>();

  constructor(kernel: Kernel, times: AttributeTimes) {
    this.kernel = kernel;
    this.times = times;
  }

  get(inode: number): CachedInode {
    let cached = this.inodes.get(inode);
    if (cached === undefined) this.inodes.set(inode, (cached = new CachedInode(inode)));
    return cached;
  }

  all(): IterableIterator<CachedInode> {
    return this.inodes.values();
  }

  /** Whether the cached attributes can be used without asking the server. */
  isFresh(cached: CachedInode): boolean {
    return !cached.expired && cached.attributes !== undefined && this.kernel.now - cached.confirmedAt < cached.lifetime;
  }

  /** Marks attributes as expired. Cached data is kept until new attributes contradict it. */
  expire(cached: CachedInode): void {
    cached.expired = true;
  }

  /**
   * Stores attributes that the server has sent.
   *
   * @param before the change count before this machine's own operation: if it equals the cached count, no other machine
   * has
   *   changed the inode
   */
  confirm(attributes: Attributes, before?: number): CachedInode {
    const cached = this.get(attributes.inode);
    const known = cached.attributes;
    // Replies may arrive out of order: ignore an older one.
    if (known !== undefined && attributes.change < known.change) return cached;
    const directory = attributes.type === "directory";
    const min = directory ? this.times.directoryMin : this.times.fileMin;
    const max = directory ? this.times.directoryMax : this.times.fileMax;
    const { now } = this.kernel;
    if (known !== undefined && attributes.change === known.change) {
      if (now - cached.confirmedAt >= cached.lifetime) {
        cached.lifetime = Math.min(max, Math.max(min, cached.lifetime * 2));
      }
    } else {
      cached.lifetime = min;
      if (known !== undefined) {
        cached.listing = undefined;
        if (before !== known.change) {
          cached.pages.clear();
          cached.names.clear();
        }
      }
    }
    cached.attributes = attributes;
    cached.expired = false;
    cached.confirmedAt = now;
    cached.confirmedBy = this.kernel.event;
    return cached;
  }
}

/** Copies the part of a written range that lies in a page into that page. */
export function patchPage(content: Uint8Array, page: number, range: WrittenRange): void {
  const from = page * PAGE_BYTES;
  const start = Math.max(range.position, from);
  const end = Math.min(range.position + range.bytes.length, from + PAGE_BYTES);
  if (start < end) content.set(range.bytes.subarray(start - range.position, end - range.position), start - from);
}
