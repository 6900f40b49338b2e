import type { Entry } from "./base/internal-key.ts";
import type { Pending } from "./base/maybe-promise.ts";
import type { Memtable } from "./memtable.ts";
import type { RangeTombstone, RangeTombstones } from "./table/range-tombstones.ts";
import type { Version } from "./version/version.ts";

/** The range deletes that apply to a read of memtables and a version as of one sequence number. */
export class RangeCoverage {
  private readonly memtables: readonly Memtable[];
  private readonly version: Version;
  private readonly sequence: number;
  private stored: RangeTombstones | undefined;
  private none = false;
  /** The range delete that was found last. It mostly deletes the next entry too. */
  private last: RangeTombstone | undefined;

  /** @param version the caller holds it */
  constructor(memtables: readonly Memtable[], version: Version, sequence: number) {
    // A range delete that is added later has a higher sequence number, and does not count.
    this.memtables = memtables.filter((memtable) => memtable.tombstones.length > 0);
    this.version = version;
    this.sequence = sequence;
  }

  /** Reads the range deletes of the tables, once. Call it before {@link deleterOf}. */
  load(): Pending {
    if (this.stored !== undefined) return undefined;
    const found = this.version.rangeDeletions();
    if (found instanceof Promise) return found.then((tombstones) => this.adopt(tombstones));
    this.adopt(found);
    return undefined;
  }

  /** Finds a later range delete that deletes an entry. */
  deleterOf(entry: Entry): RangeTombstone | undefined {
    if (this.none) return undefined;
    const { keyData, keyStart, keyEnd, sequence } = entry;
    const { last } = this;
    const isLater = last !== undefined && last.sequence > sequence;
    if (isLater && entry.compareUserKey(last.to) < 0 && entry.compareUserKey(last.from) >= 0) return last;
    for (const memtable of this.memtables) {
      const found = memtable.findTombstone(keyData, keyStart, keyEnd, this.sequence);
      if (found !== undefined && found.sequence > sequence) return (this.last = found);
    }
    const found = this.stored?.find(keyData, keyStart, keyEnd, this.sequence);
    return found !== undefined && found.sequence > sequence ? (this.last = found) : undefined;
  }

  private adopt(stored: RangeTombstones): void {
    this.stored = stored;
    this.none = stored.empty && this.memtables.length === 0;
  }
}
