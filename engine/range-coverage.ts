import type { Entry } from "./base/internal-key.ts";
import type { MaybePromise, Pending } from "./base/maybe-promise.ts";
import type { Memtable } from "./memtable.ts";
import type { RangeTombstone } from "./table/range-tombstones.ts";
import type { StoredRangeDeletions } from "./version/stored-range-deletions.ts";

/** The range deletes that apply to a read of memtables and a version as of one sequence number. */
export class RangeCoverage {
  private readonly memtables: readonly Memtable[];
  private readonly stored: StoredRangeDeletions;
  private readonly sequence: number;
  private readonly none: boolean;
  private isLoaded: boolean;
  /** The range delete that was found last. It mostly deletes the next entry too. */
  private last: RangeTombstone | undefined;

  /**
   * @param stored those of a version that the caller holds
   * @param isLazy whether a table's range deletes are read only when an entry lies within that table's keys
   */
  constructor(memtables: readonly Memtable[], stored: StoredRangeDeletions, sequence: number, isLazy: boolean) {
    // A range delete that is added later has a higher sequence number, and does not count.
    this.memtables = memtables.filter((memtable) => memtable.tombstones.length > 0);
    this.stored = stored;
    this.sequence = sequence;
    this.none = stored.empty && this.memtables.length === 0;
    this.isLoaded = isLazy;
  }

  /** Reads the range deletes of all tables, once, unless that is left to {@link deleterOf}. */
  load(): Pending {
    if (this.isLoaded) return undefined;
    return this.stored.loadAll()?.then(() => void (this.isLoaded = true));
  }

  /** Finds a later range delete that deletes an entry. After a promise, call it again. */
  deleterOf(entry: Entry): MaybePromise<RangeTombstone | undefined> {
    if (this.none) return undefined;
    const { keyData, keyStart, keyEnd, sequence } = entry;
    const { last } = this;
    const isLater = last !== undefined && last.sequence > sequence;
    if (isLater && entry.compareUserKey(last.to) < 0 && entry.compareUserKey(last.from) >= 0) return last;
    for (const memtable of this.memtables) {
      const found = memtable.findTombstone(keyData, keyStart, keyEnd, this.sequence);
      if (found !== undefined && found.sequence > sequence) return (this.last = found);
    }
    const found = this.stored.find(keyData.subarray(keyStart, keyEnd), this.sequence);
    if (found instanceof Promise) return found;
    return found !== undefined && found.sequence > sequence ? (this.last = found) : undefined;
  }
}
