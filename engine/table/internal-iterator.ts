import type { Entry } from "../base/internal-key.ts";
import type { Pending } from "../base/maybe-promise.ts";
import type { RangeTombstone } from "./range-tombstones.ts";

/**
 * Walks over entries in the order of their internal keys, in both directions. A move returns undefined when it is done,
 * or a promise when it must wait for the disk; do not begin the next move before that promise has resolved. After a
 * failed move the iterator is not valid.
 */
export abstract class InternalIterator {
  // `declare` avoids class field definitions, which engines execute slowly in a class with many subclasses.
  /** Whether the iterator is at an entry. */
  declare valid: boolean;

  /**
   * The current entry, if valid; good until the next move. An iterator on top of others exposes the innermost one's
   * entry.
   */
  declare entry: Entry;

  constructor() {
    this.valid = false;
  }

  /** Moves to the first entry. */
  abstract first(): Pending;

  /** Moves to the last entry. */
  abstract last(): Pending;

  /**
   * Moves to the first entry at or after (`key`, `sequence`): the newest version of `key` that is not above `sequence`,
   * if there is one.
   */
  abstract seek(key: Uint8Array, sequence: number): Pending;

  /** Moves to the next entry. The iterator must be valid. */
  abstract next(): Pending;

  /** Moves to the previous entry. The iterator must be valid. */
  abstract previous(): Pending;

  /** Moves to the last entry before the position (`key`, `sequence`). */
  seekBefore(key: Uint8Array, sequence: number): Pending {
    const back = (): Pending => (this.valid ? this.previous() : this.last());
    const pending = this.seek(key, sequence);
    return pending === undefined ? back() : pending.then(back);
  }

  /**
   * Leaves the current entry, which `range` deletes, in the direction of the last move. An iterator may also pass other
   * entries that `range` deletes, but no entry that is newer than `range`.
   */
  skip(_range: RangeTombstone, forwards: boolean): Pending {
    return forwards ? this.next() : this.previous();
  }

  /** Releases what the iterator holds. */
  abstract close(): void;
}
