import { partitionPoint } from "../../host/partition-point.ts";

const RESIZING_METHODS = ["push", "pop", "shift", "unshift", "splice"] as const;

interface KeptEntry {
  readonly epoch?: number;
  readonly key?: string;
  readonly value?: string | null;
}

/** The entries of a node's log in memory. Indexes count from 1, and include the prefix that was dropped. */
export class KeptEntries<Entry extends KeptEntry> {
  /** Always the same array, because a design may keep a reference to it. */
  readonly entries: Entry[] = [];
  /** The length of the dropped prefix. */
  dropped: number;
  private lastDroppedEpoch: number;
  private readonly indexesByKey = new Map<string | undefined, number[]>();

  constructor(dropped: number, lastDroppedEpoch: number) {
    this.dropped = dropped;
    this.lastDroppedEpoch = lastDroppedEpoch;
    for (const method of RESIZING_METHODS) Object.defineProperty(this.entries, method, { value: refuseResizing });
  }

  get length(): number {
    return this.dropped + this.entries.length;
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.dropped - 1];
  }

  epochAt(index: number): number | undefined {
    if (index === this.dropped) return this.lastDroppedEpoch;
    const entry = this.entryAt(index);
    return entry === undefined ? undefined : (entry.epoch ?? 0);
  }

  /** Returns the value that the kept entries up to an index give a key. */
  read(key: string, length = this.length): string | null {
    const indexes = this.indexesByKey.get(key) ?? [];
    const last = indexes[partitionPoint(indexes, (index) => index <= length) - 1];
    return this.entryAt(last ?? 0)?.value ?? null;
  }

  add(entry: Entry): void {
    this.entries[this.entries.length] = entry;
    const indexes = this.indexesByKey.get(entry.key) ?? [];
    indexes.push(this.length);
    this.indexesByKey.set(entry.key, indexes);
  }

  truncate(length: number): void {
    const removed = this.entries.slice(length - this.dropped);
    this.entries.length -= removed.length;
    for (const { key } of removed) this.indexesByKey.get(key)?.pop();
  }

  dropPrefix(length: number): void {
    this.lastDroppedEpoch = this.epochAt(length) ?? 0;
    const removed = Array.prototype.splice.call(this.entries, 0, length - this.dropped) as Entry[];
    this.dropped = length;
    for (const key of new Set(removed.map((entry) => entry.key))) {
      const indexes = this.indexesByKey.get(key) ?? [];
      const count = partitionPoint(indexes, (index) => index <= length);
      if (count === indexes.length) this.indexesByKey.delete(key);
      else indexes.splice(0, count);
    }
  }

  reset(length: number, epoch: number): void {
    this.entries.length = 0;
    this.indexesByKey.clear();
    this.dropped = length;
    this.lastDroppedEpoch = epoch;
  }
}

const KEPT = Symbol("kept entries");

interface Lengths {
  readonly length: number;
  readonly dropped: number;
}

/** All logs share these getters. With getters of its own, V8 would store a log as a dictionary, which is slow to read. */
const LENGTHS: PropertyDescriptorMap = {
  length: {
    enumerable: true,
    get(this: { readonly [KEPT]: Lengths }) {
      return this[KEPT].length;
    },
  },
  dropped: {
    enumerable: true,
    get(this: { readonly [KEPT]: Lengths }) {
      return this[KEPT].dropped;
    },
  },
};

/** Lets an object show the current `length` and `dropped` of some entries. */
export function withLengths<Log extends object>(kept: Lengths, log: Log): Log & Lengths {
  return Object.defineProperties(log, { [KEPT]: { value: kept }, ...LENGTHS }) as Log & Lengths;
}

function refuseResizing(): never {
  throw new TypeError("log.entries is only for reading; change the log with log.append or log.truncate");
}
