import { NO_BYTES } from "./base/bytes.ts";
import { Entry, MAX_SEQUENCE } from "./base/internal-key.ts";
import type { Pending } from "./base/maybe-promise.ts";
import type { Memtable } from "./memtable.ts";
import { InternalIterator } from "./table/internal-iterator.ts";
import type { RangeTombstone } from "./table/range-tombstones.ts";

/** Walks over the entries of a memtable, including those added meanwhile. */
export class MemtableIterator extends InternalIterator {
  private readonly table: Memtable;
  private readonly skipsRanges: boolean;
  private readonly onClose: () => void;
  private node = 0;
  private closed = false;

  constructor(table: Memtable, skipsRanges: boolean, onClose: () => void) {
    super();
    this.entry = new Entry(NO_BYTES);
    this.table = table;
    this.skipsRanges = skipsRanges;
    this.onClose = onClose;
  }

  override first(): undefined {
    this.moveTo(this.table.firstNode());
  }

  override last(): undefined {
    this.moveTo(this.table.lastNode());
  }

  override seek(key: Uint8Array, sequence: number): undefined {
    this.moveTo(this.table.find(key, sequence));
  }

  override next(): undefined {
    this.moveTo(this.table.nextNode(this.node));
  }

  override previous(): undefined {
    const { keyData, keyStart, keyEnd, sequence } = this.entry;
    this.moveTo(this.table.findBefore(keyData, keyStart, keyEnd, sequence));
  }

  override skip(range: RangeTombstone, forwards: boolean): Pending {
    if (!forwards || !this.skipsRanges || !this.table.hasOnlyOlderThan(range)) return super.skip(range, forwards);
    this.seek(range.to, MAX_SEQUENCE);
    return undefined;
  }

  override close(): void {
    this.valid = false;
    if (!this.closed) this.onClose();
    this.closed = true;
  }

  private moveTo(node: number): void {
    this.node = node;
    this.valid = node !== 0;
    if (this.valid) this.table.load(node, this);
  }
}
