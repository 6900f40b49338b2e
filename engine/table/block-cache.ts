import type { Block } from "./block.ts";

/** A cached block and its neighbours in the order of use. */
export interface CachedBlock {
  readonly block: Block;
  readonly owner: BlockSlots;
  readonly index: number;
  older: CachedBlock | undefined;
  newer: CachedBlock | undefined;
}

/** The blocks of one table that are cached, by their index: a hit needs no hashing. */
export type BlockSlots = (CachedBlock | undefined)[];

/** A full cache takes one of this many blocks that gets have missed. A block that is read often soon gets in. */
const MISSES_PER_ADMISSION = 32;
/** The size of {@link BlockCache.lent} and {@link BlockCache.lentContent}. */
export const LENT_BYTES = 1 << 16;

/** Keeps blocks in memory up to a number of bytes, and drops the least recently used ones. */
export class BlockCache {
  private readonly capacity: number;
  private bytes_ = 0;
  private misses = 0;
  private lent_: Uint8Array | undefined;
  private lentContent_: Uint8Array | undefined;
  private newest: CachedBlock | undefined;
  private oldest: CachedBlock | undefined;

  /** @param capacity bytes; 0 keeps nothing */
  constructor(capacity: number) {
    this.capacity = capacity;
  }

  /** Bytes of the blocks it holds. */
  get bytes(): number {
    return this.bytes_;
  }

  /** Returns the block in a slot and counts it as used. */
  get(owner: BlockSlots, index: number): Block | undefined {
    const cached = owner[index];
    if (cached === undefined) return undefined;
    if (cached !== this.newest) {
      this.unlink(cached);
      this.link(cached);
    }
    return cached.block;
  }

  /** A buffer that all tables share for reads which do not wait. */
  get lent(): Uint8Array {
    return (this.lent_ ??= new Uint8Array(LENT_BYTES));
  }

  /** The buffer into which such a read decompresses its block. */
  get lentContent(): Uint8Array {
    return (this.lentContent_ ??= new Uint8Array(LENT_BYTES));
  }

  /**
   * Whether a block that a get has missed shall be cached. Keeping a block and collecting the one that it replaces costs
   * more than reading it.
   */
  admits(block: Block): boolean {
    return this.bytes_ + block.bytes.length <= this.capacity || ++this.misses % MISSES_PER_ADMISSION === 0;
  }

  put(owner: BlockSlots, index: number, block: Block): void {
    const present = owner[index];
    if (present !== undefined) this.remove(present);
    const cached: CachedBlock = { block, owner, index, older: undefined, newer: undefined };
    owner[index] = cached;
    this.link(cached);
    this.bytes_ += block.bytes.length;
    while (this.bytes_ > this.capacity && this.oldest !== undefined) this.remove(this.oldest);
  }

  /** Drops all blocks of a table. */
  drop(owner: BlockSlots): void {
    for (const cached of owner) if (cached !== undefined) this.remove(cached);
    owner.length = 0;
  }

  private remove(cached: CachedBlock): void {
    this.unlink(cached);
    cached.owner[cached.index] = undefined;
    this.bytes_ -= cached.block.bytes.length;
  }

  private link(cached: CachedBlock): void {
    cached.older = this.newest;
    cached.newer = undefined;
    if (this.newest === undefined) this.oldest = cached;
    else this.newest.newer = cached;
    this.newest = cached;
  }

  private unlink(cached: CachedBlock): void {
    if (cached.older === undefined) this.oldest = cached.newer;
    else cached.older.newer = cached.newer;
    if (cached.newer === undefined) this.newest = cached.older;
    else cached.newer.older = cached.older;
  }
}
