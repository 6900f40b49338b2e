import { compareRanges, copyRange, NO_BYTES, ownBytes } from "./base/bytes.ts";
import { TWO_32 } from "./base/coding.ts";
import { bloomHash } from "./table/bloom-filter.ts";
import type { InternalIterator } from "./table/internal-iterator.ts";
import { EntryType, MAX_SEQUENCE } from "./base/internal-key.ts";
import { MemtableIterator } from "./memtable-iterator.ts";
import type { LookupResult } from "./base/internal-key.ts";
import { addToFilter, createFilter, mayBeIn } from "./memtable-filter.ts";
import { type RangeTombstone, RangeTombstoneList } from "./table/range-tombstones.ts";
import type { SpareMemory } from "../host/host.ts";
import { applyChanges, BATCH_HEADER_BYTES, batchCount, batchSequence, type BatchTarget } from "./write-batch.ts";

/**
 * The writes that are not in a table yet: a skip list (Pugh 1990) in two flat arrays, which avoids a million objects
 * for a million entries.
 *
 * `bytes` holds keys and values. The changes of a batch are copied at once, in the form they have in the log. `nodes`
 * holds for every entry, at its node's index, the positions and lengths of key and value, sequence number and type,
 * then one link per level. Both arrays only grow at their ends, so a range found earlier stays valid in the array in
 * which it was found.
 */

const KEY_AT = 0;
const KEY_LENGTH = 1;
const VALUE_AT = 2;
const VALUE_LENGTH = 3;
const SEQUENCE_LOW = 4;
/** The high 21 bits of the sequence number, and the type in the low byte. */
const SEQUENCE_HIGH_AND_TYPE = 5;
const LINKS = 6;

const MAX_HEIGHT = 12;
/** One node in four reaches the next level. */
const BRANCHING_BITS = 2;
/** The head of the list, where every level begins. No other node has index 0, so a link of 0 means the end. */
const HEAD = 0;
const FIRST_NODE = LINKS + MAX_HEIGHT;
/** Roughly the memory that a range delete takes besides its keys. */
const RANGE_DELETION_OVERHEAD = 64;
/**
 * From this many entries on, a filter answers for most keys that are not there. It is faster than a search of a long
 * list.
 */
const FILTERED_COUNT = 1_024;
const HEIGHT_SEED = 0x9e37_79b9;
const MIN_BYTES = 256;
const MIN_NODES = 128;
/**
 * A memtable that has reached this part of its full size will probably fill up, so it grows to the full size at once.
 */
const FULL_SIZE_THRESHOLD = 1 / 16;

export class Memtable implements BatchTarget {
  private bytes: Uint8Array;
  private bytesUsed = 0;
  private nodes: Int32Array;
  private nodesUsed = FIRST_NODE;
  private height = 1;
  private count_ = 0;
  /** While searching: the last node before the position, on each level. */
  private readonly before = new Int32Array(MAX_HEIGHT);
  /** The last node of each level, so that keys that arrive in order are appended without a search. */
  private readonly tails = new Int32Array(MAX_HEIGHT);
  private randomState = HEIGHT_SEED;
  /** The number of bytes that the last compared node shares with the position. */
  private shared = 0;
  private rangeDeletions: RangeTombstoneList | undefined;
  private rangeDeletionBytes = 0;
  /** The node with the smallest key among those added since the last range delete; 0 if there is none. */
  private smallestSinceRange = 0;
  private readonly fullBytes: number;
  private readonly memory: SpareMemory | undefined;
  private filter: Int32Array | undefined;
  private openIterators = 0;

  /**
   * @param fullBytes roughly the size at which the memtable is full; 0 for unknown
   * @param memory where its bytes come from, and where {@link release} returns them
   * @param like a memtable of the size that this one will reach, so that it need not grow step by step
   */
  constructor(fullBytes = 0, memory?: SpareMemory, like?: Memtable) {
    this.fullBytes = fullBytes;
    this.memory = memory;
    this.bytes = this.allocate(like === undefined ? MIN_BYTES : withSlack(Math.min(like.bytesUsed, 2 * fullBytes)));
    this.nodes = new Int32Array(like === undefined ? MIN_NODES : withSlack(like.nodesUsed));
  }

  /** The number of entries, including deletions and range deletes. */
  get count(): number {
    return this.count_;
  }

  /** Bytes of memory in use. */
  get size(): number {
    return this.bytesUsed + (this.nodesUsed - FIRST_NODE) * 4 + this.rangeDeletionBytes;
  }

  /**
   * Adds all changes of a batch in its stored form.
   *
   * @throws MalformedBytesError if the batch is malformed; the changes before the fault have been added
   */
  addBatch(stored: Uint8Array): void {
    const first = batchSequence(stored);
    const at = this.bytesUsed;
    const length = stored.length - BATCH_HEADER_BYTES;
    this.reserve(at + length);
    copyRange(stored, BATCH_HEADER_BYTES, stored.length, this.bytes, at);
    this.bytesUsed = at + length;
    applyChanges(this.bytes, at, this.bytesUsed, first, batchCount(stored), this);
  }

  /**
   * Adds an entry. Its ranges are copied unless they are in this memtable's own bytes. No two entries may have the same
   * key and sequence number.
   */
  add(
    sequence: number,
    type: number,
    data: Uint8Array,
    keyStart: number,
    keyEnd: number,
    valueStart: number,
    valueEnd: number,
  ): void {
    if (type === EntryType.RANGE_DELETION) {
      this.addRangeDeletion({
        from: data.slice(keyStart, keyEnd),
        to: data.slice(valueStart, valueEnd),
        sequence,
      });
      return;
    }
    const keyLength = keyEnd - keyStart;
    const valueLength = valueEnd - valueStart;
    let keyAt = keyStart;
    let valueAt = valueStart;
    if (data !== this.bytes) {
      keyAt = this.bytesUsed;
      valueAt = keyAt + keyLength;
      this.reserve(valueAt + valueLength);
      copyRange(data, keyStart, keyEnd, this.bytes, keyAt);
      copyRange(data, valueStart, valueEnd, this.bytes, valueAt);
      this.bytesUsed = valueAt + valueLength;
    }

    const last = this.tails[0] as number;
    const appends = last === HEAD || this.compareNode(last, this.bytes, keyAt, keyAt + keyLength, sequence, 0) < 0;
    const before = appends ? this.tails : this.before;
    if (!appends) this.descend(this.bytes, keyAt, keyAt + keyLength, sequence, true);

    const height = this.drawHeight();
    if (height > this.height) {
      for (let level = this.height; level < height; level++) before[level] = HEAD;
      this.height = height;
    }
    const node = this.newNode(height);
    const nodes = this.nodes;
    nodes[node + KEY_AT] = keyAt;
    nodes[node + KEY_LENGTH] = keyLength;
    nodes[node + VALUE_AT] = valueAt;
    nodes[node + VALUE_LENGTH] = valueLength;
    nodes[node + SEQUENCE_LOW] = sequence | 0;
    nodes[node + SEQUENCE_HIGH_AND_TYPE] = (Math.floor(sequence / TWO_32) << 8) | type;
    for (let level = 0; level < height; level++) {
      const link = (before[level] as number) + LINKS + level;
      const following = nodes[link] as number;
      nodes[node + LINKS + level] = following;
      nodes[link] = node;
      if (following === 0) this.tails[level] = node;
    }
    this.count_++;
    if (this.rangeDeletions !== undefined && this.precedesAllSinceRange(this.bytes, keyAt, keyAt + keyLength)) {
      this.smallestSinceRange = node;
    }
    if (this.filter !== undefined) addToFilter(this.filter, bloomHash(this.bytes, keyAt, keyAt + keyLength));
    else if (this.count_ >= FILTERED_COUNT) this.filter = this.makeFilter();
  }

  /** The range deletes in it. */
  get tombstones(): readonly RangeTombstone[] {
    return this.rangeDeletions?.tombstones ?? [];
  }

  /** See {@link RangeTombstones.find}. */
  findTombstone(data: Uint8Array, start: number, end: number, limit: number): RangeTombstone | undefined {
    return this.rangeDeletions?.find(data, start, end, limit);
  }

  /** Whether a range delete is known to be newer than all entries before its end, as when a queue clears its head. */
  hasOnlyOlderThan({ to, sequence }: RangeTombstone): boolean {
    return sequence === this.tombstones.at(-1)?.sequence && this.precedesAllSinceRange(to, 0, to.length);
  }

  /** Looks `key` up as of `sequence`. The value is a copy. @param hash the key's {@link bloomHash} */
  get(key: Uint8Array, sequence: number, hash = bloomHash(key, 0, key.length)): LookupResult {
    if (this.count_ === 0) return undefined;
    const cover = this.findTombstone(key, 0, key.length, sequence)?.sequence ?? 0;
    const nothing = cover > 0 ? null : undefined;
    if (this.filter !== undefined && !mayBeIn(this.filter, hash)) return nothing;
    const node = this.find(key, sequence);
    if (node === 0) return nothing;
    const keyAt = this.nodes[node + KEY_AT] as number;
    const keyEnd = keyAt + (this.nodes[node + KEY_LENGTH] as number);
    if (compareRanges(this.bytes, keyAt, keyEnd, key, 0, key.length) !== 0) return nothing;
    if (this.type(node) === EntryType.DELETION || (cover > 0 && this.sequence(node) < cover)) return null;
    const valueAt = this.nodes[node + VALUE_AT] as number;
    return ownBytes(this.bytes, valueAt, valueAt + (this.nodes[node + VALUE_LENGTH] as number));
  }

  /**
   * Iterates over the entries, including those added while it is in use.
   *
   * @param skipsRanges whether it may pass a deleted range with one seek
   */
  iterator(skipsRanges = false): InternalIterator {
    this.openIterators++;
    return new MemtableIterator(this, skipsRanges, () => this.openIterators--);
  }

  /** Releases the memory for reuse, unless an iterator is open. Only iterators may use the memtable afterwards. */
  release(): void {
    if (this.openIterators > 0) return;
    this.memory?.giveBack(this.bytes);
    this.bytes = NO_BYTES;
  }

  /** The first node at or after (`key`, `sequence`); 0 when there is none. */
  find(key: Uint8Array, sequence: number): number {
    return this.descend(key, 0, key.length, sequence, false);
  }

  /** The last node before (`key`, `sequence`); 0 when there is none. */
  findBefore(key: Uint8Array, keyStart: number, keyEnd: number, sequence: number): number {
    this.descend(key, keyStart, keyEnd, sequence, true);
    return this.before[0] as number;
  }

  /** Copies of the first and the last key, without range deletes; undefined if there are no keys. */
  keyRange(): { readonly from: Uint8Array; readonly to: Uint8Array } | undefined {
    const keyOf = (node: number): Uint8Array => {
      const keyAt = this.nodes[node + KEY_AT] as number;
      return this.bytes.slice(keyAt, keyAt + (this.nodes[node + KEY_LENGTH] as number));
    };
    return this.firstNode() === 0 ? undefined : { from: keyOf(this.firstNode()), to: keyOf(this.lastNode()) };
  }

  firstNode(): number {
    return this.nodes[HEAD + LINKS] as number;
  }

  lastNode(): number {
    return this.tails[0] as number;
  }

  nextNode(node: number): number {
    return this.nodes[node + LINKS] as number;
  }

  /** Moves an iterator to a node. */
  load(node: number, iterator: InternalIterator): void {
    const { bytes, nodes } = this;
    const keyAt = nodes[node + KEY_AT] as number;
    const keyEnd = keyAt + (nodes[node + KEY_LENGTH] as number);
    const entry = iterator.entry;
    entry.keyData = bytes;
    entry.keyStart = keyAt;
    entry.keyEnd = keyEnd;
    entry.valueData = bytes;
    entry.valueStart = nodes[node + VALUE_AT] as number;
    entry.valueEnd = entry.valueStart + (nodes[node + VALUE_LENGTH] as number);
    entry.sequence = this.sequence(node);
    entry.type = this.type(node);
  }

  /** Makes room for `needed` bytes. */
  private reserve(needed: number): void {
    if (needed <= this.bytes.length) return;
    const full = needed > this.fullBytes * FULL_SIZE_THRESHOLD ? withSlack(this.fullBytes) : 0;
    const grown = this.allocate(Math.max(needed, full, this.bytes.length * 2));
    grown.set(this.bytes.subarray(0, this.bytesUsed));
    // The old memory is not given back, because iterators may still read it.
    this.bytes = grown;
  }

  private allocate(bytes: number): Uint8Array {
    return this.memory === undefined ? new Uint8Array(bytes) : this.memory.take(bytes);
  }

  private makeFilter(): Int32Array {
    const filter = createFilter(this.fullBytes);
    for (let node = this.firstNode(); node !== 0; node = this.nextNode(node)) {
      const keyAt = this.nodes[node + KEY_AT] as number;
      addToFilter(filter, bloomHash(this.bytes, keyAt, keyAt + (this.nodes[node + KEY_LENGTH] as number)));
    }
    return filter;
  }

  /** Whether no entry that was added since the last range delete has a smaller key. */
  private precedesAllSinceRange(key: Uint8Array, start: number, end: number): boolean {
    const node = this.smallestSinceRange;
    return node === 0 || this.compareNode(node, key, start, end, MAX_SEQUENCE, 0) >= 0;
  }

  private addRangeDeletion(tombstone: RangeTombstone): void {
    this.smallestSinceRange = 0;
    (this.rangeDeletions ??= new RangeTombstoneList()).add(tombstone);
    this.rangeDeletionBytes += tombstone.from.length + tombstone.to.length + RANGE_DELETION_OVERHEAD;
    this.count_++;
  }

  private sequence(node: number): number {
    const high = (this.nodes[node + SEQUENCE_HIGH_AND_TYPE] as number) >>> 8;
    return ((this.nodes[node + SEQUENCE_LOW] as number) >>> 0) + high * TWO_32;
  }

  private type(node: number): number {
    return (this.nodes[node + SEQUENCE_HIGH_AND_TYPE] as number) & 0xff;
  }

  /**
   * Finds the first node at or after a position. With `record`, stores the path in `before`.
   *
   * The nodes on both sides of the position share some bytes with it. Every node between them shares at least the
   * smaller number, so comparisons skip that many. Keys often share long prefixes.
   */
  private descend(key: Uint8Array, keyStart: number, keyEnd: number, sequence: number, record: boolean): number {
    const { nodes, before } = this;
    let node = HEAD;
    let sharedBelow = 0;
    let sharedAbove = 0;
    // The node that was too large on the level above is often the next one on this level too, and need not be compared
    // again.
    let tooLarge = 0;
    for (let level = this.height - 1; level >= 0; level--) {
      let following = nodes[node + LINKS + level] as number;
      while (following !== tooLarge && following !== 0) {
        const known = sharedBelow < sharedAbove ? sharedBelow : sharedAbove;
        const order = this.compareNode(following, key, keyStart, keyEnd, sequence, known);
        if (order >= 0) {
          sharedAbove = this.shared;
          break;
        }
        sharedBelow = this.shared;
        node = following;
        following = nodes[node + LINKS + level] as number;
      }
      tooLarge = following;
      if (record) before[level] = node;
    }
    return nodes[node + LINKS] as number;
  }

  /** Compares a node with a position that shares `known` bytes with it: negative when the node comes first. */
  private compareNode(
    node: number,
    key: Uint8Array,
    keyStart: number,
    keyEnd: number,
    sequence: number,
    known: number,
  ): number {
    const { nodes, bytes } = this;
    const keyAt = nodes[node + KEY_AT] as number;
    const nodeLength = nodes[node + KEY_LENGTH] as number;
    const length = keyEnd - keyStart;
    const limit = nodeLength < length ? nodeLength : length;
    let i = known;
    while (i < limit && bytes[keyAt + i] === key[keyStart + i]) i++;
    this.shared = i;
    if (i < limit) return (bytes[keyAt + i] as number) - (key[keyStart + i] as number);
    return nodeLength !== length ? nodeLength - length : sequence - this.sequence(node);
  }

  private newNode(height: number): number {
    const node = this.nodesUsed;
    const end = node + LINKS + height;
    if (end > this.nodes.length) {
      const grown = new Int32Array(Math.max(end, this.nodes.length * 2));
      grown.set(this.nodes);
      this.nodes = grown;
    }
    this.nodesUsed = end;
    return node;
  }

  /**
   * Draws a height with geometric distribution from the list's own generator (xorshift32). It only serves the balance
   * of the list and need not be unpredictable.
   */
  private drawHeight(): number {
    let x = this.randomState;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    this.randomState = x;
    let height = 1;
    let bits = x >>> 0;
    while (height < MAX_HEIGHT && (bits & ((1 << BRANCHING_BITS) - 1)) === 0) {
      height++;
      bits >>>= BRANCHING_BITS;
    }
    return height;
  }
}

/** Adds a little to the size of an earlier memtable, since the next one will not end at the same byte. */
function withSlack(used: number): number {
  return Math.max(MIN_BYTES, used + (used >>> 4));
}
