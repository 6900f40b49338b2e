import { assertBytes, compareBytes, compareRanges, copyRange, NO_BYTES, ownBytes, withCapacity } from "./base/bytes.ts";
import type { EngineContext } from "./base/context.ts";
import { DatabaseClosedError } from "./base/errors.ts";
import type { InternalIterator } from "./table/internal-iterator.ts";
import { EntryType, MAX_SEQUENCE } from "./base/internal-key.ts";
import { type Bound, type IteratorOptions, lowerBound, upperBound } from "./iterator-bounds.ts";
import type { MaybePromise, Pending } from "./base/maybe-promise.ts";
import type { RangeCoverage } from "./range-coverage.ts";

/** Lower than every sequence number of a write: the position after all versions of a key. */
const BEHIND_ALL_VERSIONS = 0;
/** Passing this many versions of one key costs about as much as a seek. */
const VERSIONS_PER_SEEK = 32;

/** A key and its value, as an iterator returns them. */
export type KeyValue = readonly [key: Uint8Array, value: Uint8Array];

/**
 * Iterates over keys and their values as of one moment, in both directions. Every move returns whether the iterator is
 * at an entry, as a promise only if it must wait for the disk. `await` works for both. A TypeError refuses a move
 * before the previous one has ended.
 *
 * Close the iterator: until then, it keeps files and old values from being deleted.
 */
export class DatabaseIterator {
  private readonly context: EngineContext;
  private readonly inner: InternalIterator;
  private readonly coverage: RangeCoverage;
  private readonly sequence: number;
  private readonly lower: Bound | undefined;
  private readonly upper: Bound | undefined;
  private readonly reverse: boolean;
  private readonly onClose: (iterator: DatabaseIterator) => void;
  private closed = false;
  private valid_ = false;
  private started = false;
  private moving = false;

  /**
   * Moving backwards, the versions of a key come oldest first. The inner iterator has passed the key before it is known
   * which version counts, so key and value are kept here. Moving forwards, the inner iterator is at the entry itself.
   */
  private backwards = false;
  private savedKey: Uint8Array = NO_BYTES;
  private savedKeyLength = 0;
  private savedValue: Uint8Array = NO_BYTES;
  private savedValueLength = 0;
  private savedType: number = EntryType.DELETION;
  private skipping = false;
  /** The entries that were passed, and the key of the last that {@link hasManyVersions} has looked at. */
  private passed = 0;
  private sampledKey: Uint8Array | undefined;

  /**
   * @param inner has all entries except range deletes; this iterator closes it
   * @param coverage the range deletes of the same memtables and tables
   * @param sequence the last write that the iterator sees
   */
  constructor(
    context: EngineContext,
    inner: InternalIterator,
    coverage: RangeCoverage,
    sequence: number,
    options: IteratorOptions,
    onClose: (iterator: DatabaseIterator) => void,
  ) {
    this.context = context;
    this.inner = inner;
    this.coverage = coverage;
    this.sequence = sequence;
    this.lower = lowerBound(options);
    this.upper = upperBound(options);
    this.reverse = options.reverse === true;
    this.onClose = onClose;
  }

  /** Whether the iterator is at an entry. */
  get valid(): boolean {
    return this.valid_;
  }

  /** A copy of the current key. */
  get key(): Uint8Array {
    this.assertValid();
    return this.backwards ? this.savedKey.slice(0, this.savedKeyLength) : this.inner.entry.copyKey();
  }

  /** A copy of the current value. */
  get value(): Uint8Array {
    this.assertValid();
    if (this.backwards) return ownBytes(this.savedValue, 0, this.savedValueLength);
    const { valueData, valueStart, valueEnd } = this.inner.entry;
    return ownBytes(valueData, valueStart, valueEnd);
  }

  /** Moves to the first key. */
  first(): MaybePromise<boolean> {
    const { lower } = this;
    const inner = this.begin();
    if (lower === undefined) return this.answer(inner.first(), this.settleForwards);
    return this.answer(
      inner.seek(lower.key, lower.inclusive ? MAX_SEQUENCE : BEHIND_ALL_VERSIONS),
      this.settleForwards,
    );
  }

  /** Moves to the last key. */
  last(): MaybePromise<boolean> {
    const { upper } = this;
    const inner = this.begin();
    this.backwards = true;
    if (upper === undefined) return this.answer(inner.last(), this.settleBackwards);
    const sequence = upper.inclusive ? BEHIND_ALL_VERSIONS : MAX_SEQUENCE;
    return this.answer(inner.seekBefore(upper.key, sequence), this.settleBackwards);
  }

  /** Moves to the first key at or after `key`, within the bounds. */
  seek(key: Uint8Array): MaybePromise<boolean> {
    assertBytes(key, "a key");
    if (this.lower !== undefined && compareBytes(key, this.lower.key) <= 0) return this.first();
    return this.answer(this.begin().seek(ownBytes(key), this.sequence), this.settleForwards);
  }

  /** Moves to the last key at or before `key`, within the bounds. */
  seekForPrevious(key: Uint8Array): MaybePromise<boolean> {
    assertBytes(key, "a key");
    if (this.upper !== undefined && compareBytes(key, this.upper.key) >= 0) return this.last();
    const inner = this.begin();
    this.backwards = true;
    return this.answer(inner.seekBefore(ownBytes(key), BEHIND_ALL_VERSIONS), this.settleBackwards);
  }

  /** Moves to the next key; a new iterator moves to the first. */
  next(): MaybePromise<boolean> {
    if (!this.started) return this.first();
    this.assertAtRest();
    if (!this.valid_) return false;
    this.valid_ = false;
    if (this.backwards) {
      this.backwards = false;
      // The inner iterator is before this key's entries, or before all entries.
      this.skipping = true;
      return this.answer(
        this.inner.seek(this.savedKey.slice(0, this.savedKeyLength), MAX_SEQUENCE),
        this.settleForwards,
      );
    }
    this.saveKey();
    this.skipping = true;
    return this.answer(this.inner.next(), this.settleForwards);
  }

  /** Moves to the previous key; a new iterator moves to the last. */
  previous(): MaybePromise<boolean> {
    if (!this.started) return this.last();
    this.assertAtRest();
    if (!this.valid_) return false;
    this.valid_ = false;
    if (!this.backwards) {
      this.saveKey();
      this.backwards = true;
      return this.answer(this.passKeyBackwards(), this.settleBackwards);
    }
    return this.answer(undefined, this.settleBackwards);
  }

  /** Returns the next `limit` entries in the direction that the options set; fewer only at the end. */
  async take(limit: number): Promise<KeyValue[]> {
    const taken: KeyValue[] = [];
    while (taken.length < limit) {
      const moved = this.step();
      if (!(typeof moved === "boolean" ? moved : await moved)) break;
      taken.push([this.key, this.value]);
    }
    return taken;
  }

  /** Releases what the iterator holds; a second call does nothing. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.valid_ = false;
    this.inner.close();
    this.onClose(this);
  }

  /** Continues from the current position in the direction that the options set, and closes the iterator at the end. */
  [Symbol.asyncIterator](): AsyncIterator<KeyValue, undefined> {
    const result = (moved: boolean): IteratorResult<KeyValue, undefined> => {
      if (moved) return { done: false, value: [this.key, this.value] };
      this.close();
      return { done: true, value: undefined };
    };
    return {
      next: async () => {
        const moved = this.step();
        return result(typeof moved === "boolean" ? moved : await moved);
      },
      return: () => {
        this.close();
        return Promise.resolve({ done: true, value: undefined });
      },
    };
  }

  private step(): MaybePromise<boolean> {
    return this.reverse ? this.previous() : this.next();
  }

  private begin(): InternalIterator {
    this.assertAtRest();
    this.started = true;
    this.valid_ = false;
    this.backwards = false;
    this.skipping = false;
    return this.inner;
  }

  /** Waits for a move of the inner iterator, calls `settle` and returns the answer. */
  private answer(pending: Pending, settle: () => Pending): MaybePromise<boolean> {
    const loading = this.coverage.load();
    const settled =
      pending === undefined && loading === undefined ? settle() : Promise.all([pending, loading]).then(settle);
    this.context.cpu.charge(this.context.options.cpuCosts.read);
    if (settled === undefined && !this.context.cpu.due) return this.valid_;
    return this.wait(settled);
  }

  private async wait(settled: Pending): Promise<boolean> {
    this.moving = true;
    try {
      await settled;
      await this.context.cpu.pay();
    } catch (error) {
      // If the iterator was closed meanwhile, the move has only failed because its files are closed too.
      this.assertOpen();
      throw error;
    } finally {
      this.moving = false;
    }
    this.assertOpen();
    return this.valid_;
  }

  /** Moves forwards to the first key whose newest visible version is a value. */
  private readonly settleForwards = (): Pending => {
    const { inner } = this;
    while (inner.valid) {
      const entry = inner.entry;
      const range = this.coverage.deleterOf(entry);
      if (range !== undefined) {
        if (range instanceof Promise) return range.then(this.settleForwards);
        if (this.isBeyondEnd()) break;
      } else if (entry.sequence <= this.sequence) {
        const hidden = this.skipping && this.compareToSaved() <= 0;
        if (!hidden && entry.type === EntryType.VALUE) {
          this.skipping = false;
          this.valid_ = !this.isBeyondEnd();
          return undefined;
        }
        if (!hidden) {
          // The key is deleted, including its older versions. Deleted keys beyond the end need not be visited.
          if (this.isBeyondEnd()) break;
          this.saveKey();
          this.skipping = true;
        }
      }
      const pending = this.charge(range === undefined ? this.passForwards() : inner.skip(range, true));
      if (pending !== undefined) return pending.then(this.settleForwards);
    }
    this.valid_ = false;
    return undefined;
  };

  /** Moves backwards to the first key whose newest visible version is a value. */
  private readonly settleBackwards = (): Pending => {
    this.savedType = EntryType.DELETION;
    return this.collectBackwards();
  };

  private readonly collectBackwards = (): Pending => {
    const { inner } = this;
    while (inner.valid) {
      const entry = inner.entry;
      const range = this.coverage.deleterOf(entry);
      if (range instanceof Promise) return range.then(this.collectBackwards);
      if (entry.sequence <= this.sequence) {
        if (this.savedType !== EntryType.DELETION && this.compareToSaved() < 0) break;
        if (this.isInnerBeforeStart()) break;
        this.savedType = range === undefined ? entry.type : EntryType.DELETION;
        this.saveKey();
        if (this.savedType === EntryType.VALUE) this.saveValue();
      }
      const pending = this.charge(range === undefined ? this.passBackwards() : inner.skip(range, false));
      if (pending !== undefined) return pending.then(this.collectBackwards);
    }
    this.valid_ = this.savedType === EntryType.VALUE;
    return undefined;
  };

  /** Leaves an entry that is hidden or too new, and perhaps all versions of its key that are so. */
  private passForwards(): Pending {
    const { inner, sequence } = this;
    if (!this.hasManyVersions()) return inner.next();
    return inner.seek(inner.entry.copyKey(), inner.entry.sequence > sequence ? sequence : BEHIND_ALL_VERSIONS);
  }

  /** Leaves an entry, and perhaps goes straight to the version of its key that counts, or past those that are too new. */
  private passBackwards(): Pending {
    const { inner, sequence } = this;
    if (!this.hasManyVersions()) return inner.previous();
    const key = inner.entry.copyKey();
    return inner.entry.sequence > sequence ? inner.seekBefore(key, MAX_SEQUENCE) : inner.seek(key, sequence);
  }

  /** Whether a seek is the faster way to leave the current key. A design reads every version, as LevelDB does. */
  private hasManyVersions(): boolean {
    if (!this.context.standalone || ++this.passed % VERSIONS_PER_SEEK !== 0) return false;
    const { sampledKey } = this;
    this.sampledKey = this.inner.entry.copyKey();
    return sampledKey !== undefined && compareBytes(sampledKey, this.sampledKey) === 0;
  }

  /** Moves the inner iterator back to before all versions of the saved key. */
  private readonly passKeyBackwards = (): Pending => {
    const { inner } = this;
    while (inner.valid && this.compareToSaved() >= 0) {
      const pending = this.charge(inner.previous());
      if (pending !== undefined) return pending.then(this.passKeyBackwards);
    }
    return undefined;
  };

  /**
   * Charges a standalone host for an entry that a move passes, so that the event loop gets its turns during a long
   * series of deleted keys. In a design, a whole move has one price.
   */
  private charge(step: Pending): Pending {
    const { cpu, options, standalone } = this.context;
    if (!standalone) return step;
    cpu.charge(options.cpuCosts.tableEntry);
    return step === undefined ? cpu.pay() : step.then(() => cpu.pay());
  }

  private saveKey(): void {
    const { keyData, keyStart, keyEnd } = this.inner.entry;
    this.savedKeyLength = keyEnd - keyStart;
    this.savedKey = withCapacity(this.savedKey, 0, this.savedKeyLength);
    copyRange(keyData, keyStart, keyEnd, this.savedKey, 0);
  }

  private saveValue(): void {
    const { valueData, valueStart, valueEnd } = this.inner.entry;
    this.savedValueLength = valueEnd - valueStart;
    this.savedValue = withCapacity(this.savedValue, 0, this.savedValueLength);
    copyRange(valueData, valueStart, valueEnd, this.savedValue, 0);
  }

  /** Compares the inner iterator's key with the saved one. */
  private compareToSaved(): number {
    const { keyData, keyStart, keyEnd } = this.inner.entry;
    return compareRanges(keyData, keyStart, keyEnd, this.savedKey, 0, this.savedKeyLength);
  }

  /** Whether the inner iterator's key is above the upper bound. */
  private isBeyondEnd(): boolean {
    if (this.upper === undefined) return false;
    const order = this.inner.entry.compareUserKey(this.upper.key);
    return this.upper.inclusive ? order > 0 : order >= 0;
  }

  /** Whether the inner iterator's key is below the lower bound. */
  private isInnerBeforeStart(): boolean {
    if (this.lower === undefined) return false;
    const order = this.inner.entry.compareUserKey(this.lower.key);
    return this.lower.inclusive ? order < 0 : order <= 0;
  }

  private assertOpen(): void {
    if (this.closed) throw new DatabaseClosedError("iterator");
  }

  private assertAtRest(): void {
    this.assertOpen();
    if (this.moving) throw new TypeError("an iterator makes one move at a time; await the last");
  }

  private assertValid(): void {
    this.assertOpen();
    if (!this.valid_)
      throw new RangeError("the iterator stands on no entry; look at valid before reading key or value");
  }
}
