import { AbstractIterator, type AbstractIteratorOptions, type AbstractSnapshot } from "abstract-level";
import { compareBytes, type Database, type DatabaseIterator, type IteratorOptions } from "../../engine/index.ts";
import { throwWithLevelCode } from "./level-errors.ts";
import { readOptions } from "./level-snapshot.ts";

/** The options that abstract-level passes on for a range of keys, after encoding its ends. */
export interface EncodedRange {
  readonly gt?: Uint8Array;
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
  readonly lte?: Uint8Array;
  readonly reverse: boolean;
  /** -1 for no limit. */
  readonly limit: number;
  readonly snapshot?: AbstractSnapshot;
}

/**
 * Converts the options of abstract-level to those of the engine, with copies of the keys. In abstract-level, `gte`
 * replaces `gt`, and `lte` replaces `lt`.
 */
export function engineRange(options: EncodedRange): IteratorOptions {
  const { gt, gte, lt, lte, reverse } = options;
  return {
    reverse,
    ...(gte === undefined ? gt && { gt: new Uint8Array(gt) } : { gte: new Uint8Array(gte) }),
    ...(lte === undefined ? lt && { lt: new Uint8Array(lt) } : { lte: new Uint8Array(lte) }),
    ...readOptions(options),
  };
}

/** The option that `classic-level` adds to those of an iterator. */
export interface ReadAhead {
  /** nextv() returns as soon as it has more bytes than this. Default: 16 KiB. */
  readonly highWaterMarkBytes?: number;
}

const DEFAULT_HIGH_WATER_MARK = 16 * 1_024;

type Entry = [key: Uint8Array | undefined, value: Uint8Array | undefined];

/** An iterator of abstract-level over a database of the engine. */
export class LevelIterator<Level, K, V> extends AbstractIterator<Level, K, V> {
  private readonly inner: DatabaseIterator;
  private readonly range: IteratorOptions;
  private readonly keys: boolean;
  private readonly values: boolean;
  private readonly highWaterMarkBytes: number;
  private readonly signal: { readonly aborted: boolean } | undefined;
  /** The target of a seek. The move to it waits for the next read, because a seek must not wait for the disk. */
  private target: Uint8Array | undefined;

  constructor(level: Level, database: Database, options: AbstractIteratorOptions<K, V> & EncodedRange & ReadAhead) {
    // These may throw, so they come before the base class tells the level to close this iterator.
    const range = engineRange(options);
    const inner = database.iterator(range);
    super(level, options);
    this.range = range;
    this.keys = options.keys !== false;
    this.values = options.values !== false;
    this.highWaterMarkBytes = options.highWaterMarkBytes ?? DEFAULT_HIGH_WATER_MARK;
    this.signal = options.signal;
    this.inner = inner;
  }

  async _next(): Promise<Entry | undefined> {
    try {
      const moved = await this.move();
      this.assertNotAborted();
      return moved ? this.entry() : undefined;
    } catch (error) {
      return throwWithLevelCode(error);
    }
  }

  async _nextv(size: number): Promise<Entry[]> {
    const entries: Entry[] = [];
    try {
      for (let bytes = 0; entries.length < size && bytes <= this.highWaterMarkBytes;) {
        const moved = this.move();
        // The first move is always awaited, so that the caller can abort the call.
        if (!(typeof moved === "boolean" && entries.length > 0 ? moved : await moved)) break;
        const entry = this.entry();
        bytes += (entry[0]?.length ?? 0) + (entry[1]?.length ?? 0);
        entries.push(entry);
      }
    } catch (error) {
      throwWithLevelCode(error);
    }
    this.assertNotAborted();
    return entries;
  }

  _seek(target: Uint8Array): void {
    this.target = new Uint8Array(target);
  }

  async _close(): Promise<void> {
    this.inner.close();
  }

  private assertNotAborted(): void {
    if (this.signal?.aborted !== true) return;
    throw Object.assign(new Error("the iterator was aborted"), { name: "AbortError", code: "LEVEL_ABORTED" });
  }

  private entry(): Entry {
    return [this.keys ? this.inner.key : undefined, this.values ? this.inner.value : undefined];
  }

  private move(): boolean | Promise<boolean> {
    const { inner, range, target } = this;
    if (target === undefined) return range.reverse === true ? inner.previous() : inner.next();
    // Keep a target that is out of range, so that further reads also report the end of the iteration.
    if (!isWithin(target, range)) return false;
    this.target = undefined;
    return range.reverse === true ? inner.seekForPrevious(target) : inner.seek(target);
  }
}

/** Whether a range contains a key. */
function isWithin(key: Uint8Array, { gt, gte, lt, lte }: IteratorOptions): boolean {
  return (
    (gt === undefined || compareBytes(key, gt) > 0) &&
    (gte === undefined || compareBytes(key, gte) >= 0) &&
    (lt === undefined || compareBytes(key, lt) < 0) &&
    (lte === undefined || compareBytes(key, lte) <= 0)
  );
}
