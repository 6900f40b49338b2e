import { compareBytes, compareRanges } from "../base/bytes.ts";
import type { ReadPoints } from "../base/read-points.ts";

/** A range delete. It hides every entry with a key in [from, to) and a lower sequence number. */
export interface RangeTombstone {
  readonly from: Uint8Array;
  /** Not in the range itself. */
  readonly to: Uint8Array;
  readonly sequence: number;
}

/**
 * Range deletes, arranged so that those that cover a key are found quickly, however many overlap. Never changes.
 *
 * The keys where range deletes begin and end cut all keys into fragments: the leaves of a segment tree. Each range
 * delete is noted in the few nodes whose leaves together are exactly its fragments.
 */
export class RangeTombstones {
  static readonly NONE: RangeTombstones = new RangeTombstones([]);

  private readonly ranges: readonly RangeTombstone[];
  /** Fragment i covers `boundaries[i]` up to, but not including, `boundaries[i + 1]`. */
  private readonly boundaries: readonly Uint8Array[];
  private readonly fragmentCount: number;
  /**
   * The range deletes noted in each node, the newest first. Node n is above the nodes 2n and 2n + 1, and fragment i is
   * node i + `fragmentCount`.
   */
  private readonly nodes: (RangeTombstone[] | undefined)[];

  /** @param tombstones in any order; empty ranges are left out */
  constructor(tombstones: readonly RangeTombstone[]) {
    this.ranges = joined(tombstones);
    this.boundaries = this.ranges
      .flatMap(({ from, to }) => [from, to])
      .sort(compareBytes)
      .filter((key, i, keys) => i === 0 || compareBytes(keys[i - 1] as Uint8Array, key) < 0);
    this.fragmentCount = Math.max(0, this.boundaries.length - 1);
    this.nodes = new Array<undefined>(2 * this.fragmentCount).fill(undefined);
    for (const range of this.ranges.toSorted((a, b) => b.sequence - a.sequence)) {
      const { from, to } = range;
      let low = this.fragmentAt(from, 0, from.length) + this.fragmentCount;
      let high = this.fragmentAt(to, 0, to.length) + this.fragmentCount;
      for (; low < high; low >>>= 1, high >>>= 1) {
        if ((low & 1) === 1) this.note(low++, range);
        if ((high & 1) === 1) this.note(--high, range);
      }
    }
  }

  get empty(): boolean {
    return this.ranges.length === 0;
  }

  /**
   * Finds the newest range delete with a sequence number up to `limit` that covers the key `data[start, end)`. Returns
   * its sequence number, or 0 when there is none. For a read as of `limit`, older entries of the key are deleted.
   */
  cover(data: Uint8Array, start: number, end: number, limit: number): number {
    return this.find(data, start, end, limit)?.sequence ?? 0;
  }

  /** Like {@link cover}, but returns the range delete itself. */
  find(data: Uint8Array, start: number, end: number, limit: number): RangeTombstone | undefined {
    return this.newest(this.fragmentAt(data, start, end), limit);
  }

  /**
   * Returns the range deletes, cut to [from, to) and ordered by their first keys, the newest first for equal ones. An
   * undefined end is open.
   */
  within(from?: Uint8Array, to?: Uint8Array): RangeTombstone[] {
    const cut = this.ranges.map((range) => ({
      from: from !== undefined && compareBytes(range.from, from) < 0 ? from : range.from,
      to: to !== undefined && compareBytes(range.to, to) > 0 ? to : range.to,
      sequence: range.sequence,
    }));
    return inOrder(cut);
  }

  /**
   * Leaves out what no reader needs. Every reader sees the range deletes up to the oldest read point, and of these,
   * the newest hides everything that the older ones hide.
   *
   * @param mayHide whether there may be an entry in [from, to) that such a range delete has to hide
   */
  needed(readPoints: ReadPoints, mayHide: (from: Uint8Array, to: Uint8Array) => boolean): RangeTombstones {
    const { oldest } = readPoints;
    const later = this.ranges.filter(({ sequence }) => sequence > oldest);
    const kept = withoutRedundant(later, readPoints);
    for (let fragment = 0; fragment < this.fragmentCount; fragment++) {
      const sequence = this.newest(fragment, oldest)?.sequence ?? 0;
      const [from, to] = this.boundaries.slice(fragment, fragment + 2) as [Uint8Array, Uint8Array];
      if (sequence > 0 && mayHide(from, to)) kept.push({ from, to, sequence });
    }
    return new RangeTombstones(kept);
  }

  private note(node: number, range: RangeTombstone): void {
    (this.nodes[node] ??= []).push(range);
  }

  /** The fragment that a key is in; -1 or the number of fragments when it is outside of all. */
  private fragmentAt(data: Uint8Array, start: number, end: number): number {
    let low = 0;
    let high = this.boundaries.length;
    // Find the first boundary after the key.
    while (low < high) {
      const middle = (low + high) >>> 1;
      const key = this.boundaries[middle] as Uint8Array;
      if (compareRanges(key, 0, key.length, data, start, end) <= 0) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** The newest range delete up to `limit` that covers a fragment. */
  private newest(fragment: number, limit: number): RangeTombstone | undefined {
    if (fragment < 0 || fragment >= this.fragmentCount) return undefined;
    let newest: RangeTombstone | undefined;
    for (let node = fragment + this.fragmentCount; node > 0; node >>>= 1) {
      const noted = this.nodes[node];
      const found = noted && newestUpTo(limit, noted);
      if (found !== undefined && found.sequence > (newest?.sequence ?? 0)) newest = found;
    }
    return newest;
  }
}

/** Returns the newest range delete up to `limit` of a list that has the newest first. */
function newestUpTo(limit: number, ranges: readonly RangeTombstone[]): RangeTombstone | undefined {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ranges[middle] as RangeTombstone).sequence > limit) low = middle + 1;
    else high = middle;
  }
  return ranges[low];
}

/** Leaves out empty ranges and sorts the others by their first keys, the newest first for equal ones. */
function inOrder(tombstones: readonly RangeTombstone[]): RangeTombstone[] {
  return tombstones
    .filter(({ from, to }) => compareBytes(from, to) < 0)
    .sort((a, b) => compareBytes(a.from, b.from) || b.sequence - a.sequence);
}

/**
 * Joins the pieces into which compactions have cut a range delete: they have the same sequence number and no gap
 * between them.
 */
function joined(tombstones: readonly RangeTombstone[]): RangeTombstone[] {
  const ranges: RangeTombstone[] = [];
  /** The place of the last piece with each sequence number. */
  const places = new Map<number, number>();
  for (const each of inOrder(tombstones)) {
    const place = places.get(each.sequence) ?? -1;
    const before = ranges[place];
    if (before === undefined || compareBytes(before.to, each.from) < 0) {
      places.set(each.sequence, ranges.length);
      ranges.push(each);
    } else if (compareBytes(before.to, each.to) < 0) {
      ranges[place] = { ...before, to: each.to };
    }
  }
  return ranges;
}

/**
 * Sorts range deletes, and leaves out those within a newer one that the same readers see. A queue makes thousands of them,
 * and whoever opened their table would block the event loop while arranging them.
 */
export function withoutRedundant(tombstones: readonly RangeTombstone[], readPoints: ReadPoints): RangeTombstone[] {
  const outers = new Map<number, RangeTombstone>();
  return inOrder(tombstones).filter((range) => {
    const point = readPoints.firstSeeing(range.sequence);
    const outer = outers.get(point);
    if (outer !== undefined && outer.sequence > range.sequence && compareBytes(range.to, outer.to) <= 0) return false;
    outers.set(point, range);
    return true;
  });
}

/** A list merges two groups of equal size, up to a size whose arranging does not block the event loop for long. */
const MAX_GROUP = 1_024;

/** A growing list of range deletes, as in a memtable. */
export class RangeTombstoneList {
  private readonly all: RangeTombstone[] = [];
  private readonly groups: { readonly count: number; readonly arranged: RangeTombstones }[] = [];

  get tombstones(): readonly RangeTombstone[] {
    return this.all;
  }

  add(tombstone: RangeTombstone): void {
    this.all.push(tombstone);
    let count = 1;
    for (; count < MAX_GROUP && this.groups.at(-1)?.count === count; count *= 2) this.groups.pop();
    this.groups.push({ count, arranged: new RangeTombstones(this.all.slice(-count)) });
  }

  /** See {@link RangeTombstones.find}. */
  find(data: Uint8Array, start: number, end: number, limit: number): RangeTombstone | undefined {
    let newest: RangeTombstone | undefined;
    for (const { arranged } of this.groups) {
      const found = arranged.find(data, start, end, limit);
      if (found !== undefined && found.sequence > (newest?.sequence ?? 0)) newest = found;
    }
    return newest;
  }
}
