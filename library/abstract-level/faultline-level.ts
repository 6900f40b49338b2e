import { mkdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import {
  AbstractLevel,
  type AbstractBatchOperation,
  type AbstractBatchOptions,
  type AbstractChainedBatch,
  type AbstractDatabaseOptions,
  type AbstractDelOptions,
  type AbstractIterator,
  type AbstractIteratorOptions,
  type AbstractOpenOptions,
  type AbstractPutOptions,
  type AbstractSnapshot,
} from "abstract-level";
import {
  compareBytes,
  type Database,
  DEFAULT_OPTIONS,
  type EngineOptions,
  InvalidOptionError,
  meantBy,
  openDatabase,
  type ReadOptions,
  SpareBatches,
  type WriteOptions,
} from "../../engine/index.ts";
import { onDisk, type DatabasePlace } from "../engine/on-disk.ts";
import { copyKeptArguments } from "./copy-arguments.ts";
import { throwWithLevelCode } from "./level-errors.ts";
import { type EncodedRange, engineRange, LevelIterator, type ReadAhead } from "./level-iterator.ts";
import { LevelSnapshot, readOptions } from "./level-snapshot.ts";

/** The options of {@link FaultlineLevel}: all options of `abstract-level`, `sync` and `engine`. */
export interface FaultlineLevelOptions<K, V> extends AbstractDatabaseOptions<K, V> {
  /** Whether a write without its own option `sync` is durable when its promise resolves. Default: true. */
  readonly sync?: boolean;
  /** Options of the engine, such as the size of its caches. */
  readonly engine?: Partial<EngineOptions>;
}

/** An operation of a batch, with encoded key and value. */
type EncodedOperation =
  | { readonly type: "put"; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: "del"; readonly key: Uint8Array };

interface EncodedReadOptions {
  readonly snapshot?: AbstractSnapshot;
}

/** The number of keys that clear() deletes with one write if it cannot delete the whole range at once. */
const KEYS_PER_DELETION = 1_000;
/** getMany() reads one key in this many with get(), which is slower than lookup() but yields to the event loop. */
const LOOKUPS_PER_GET = 32;

const ALSO_OF_CLASSIC_LEVEL = new Set(["createIfMissing", "errorIfExists", "compression", "blockRestartInterval"]);

/**
 * A database with the interface of `abstract-level`, so that it can replace `classic-level` or `level`. Unlike in those
 * packages, a write is durable when its promise resolves, unless the level or the write has the option `sync: false`.
 */
export class FaultlineLevel<K = string, V = string> extends AbstractLevel<Uint8Array, K, V> {
  private readonly location: string | DatabasePlace;
  private opened: Database | undefined;
  /** The calls of getMany() and compactRange() that close() must wait for. */
  private readonly running = new Set<Promise<unknown>>();
  private readonly spare = new SpareBatches();

  /**
   * @param location a directory of this machine, created if necessary; or the place of a database, for example on a
   *   simulated machine
   * @throws TypeError without a location, for example if it comes from a variable that is not set
   */
  constructor(location: string | DatabasePlace, options: FaultlineLevelOptions<K, V> = {}) {
    if ((location as unknown) === undefined || location === "") throw new TypeError("a level needs a path");
    super(
      {
        encodings: { view: true },
        seek: true,
        has: true,
        createIfMissing: true,
        errorIfExists: true,
        explicitSnapshots: true,
        signals: { iterators: true },
        additionalMethods: { compactRange: true },
      },
      options,
    );
    // The level opens later, and the current directory may have changed by then.
    this.location = typeof location === "string" ? resolve(location) : location;
    copyKeptArguments(this);
  }

  /**
   * The underlying database, for methods that `abstract-level` lacks, such as checkpoint() and verify().
   *
   * @throws Error if this level is not open
   */
  get database(): Database {
    if (this.opened === undefined) throw new Error("the level is not open: await open() first");
    return this.opened;
  }

  /** Frees the space of the deleted and overwritten values from `start` to `end`, both included. */
  async compactRange<K2 = K>(start: K2, end: K2, options?: Pick<AbstractDelOptions<K2>, "keyEncoding">): Promise<void> {
    if ((start as unknown) === undefined || (end as unknown) === undefined)
      throw new TypeError("compactRange() needs the first and the last key");
    // The declared type lacks `undefined`, which stands for the level's own encoding.
    const encoding: { encode(key: unknown): Uint8Array } = this.keyEncoding(options?.keyEncoding as "view");
    const [from, to] = [start, end].map((key) => new Uint8Array(encoding.encode(key)));
    if (this.status === "opening") await this.open({ passive: true });
    if (this.status !== "open")
      throw Object.assign(new Error("the level is not open"), { code: "LEVEL_DATABASE_NOT_OPEN" });
    const compacting = this.database.compactRange(from, to).finally(() => this.running.delete(compacting));
    this.running.add(compacting);
    await compacting.catch(throwWithLevelCode);
  }

  override iterator(): AbstractIterator<this, K, V>;
  override iterator<K2 = K, V2 = V>(
    options: AbstractIteratorOptions<K2, V2> & ReadAhead,
  ): AbstractIterator<this, K2, V2>;
  override iterator(options: AbstractIteratorOptions<K, V> = {}): AbstractIterator<this, K, V> {
    return super.iterator(options);
  }

  // These methods only add the option `sync` to the types.

  override put(key: K, value: V): Promise<void>;
  override put<K2 = K, V2 = V>(key: K2, value: V2, options: AbstractPutOptions<K2, V2> & WriteOptions): Promise<void>;
  override put(key: K, value: V, options: AbstractPutOptions<K, V> = {}): Promise<void> {
    return super.put(key, value, options);
  }

  override del(key: K): Promise<void>;
  override del<K2 = K>(key: K2, options: AbstractDelOptions<K2> & WriteOptions): Promise<void>;
  override del(key: K, options: AbstractDelOptions<K> = {}): Promise<void> {
    return super.del(key, options);
  }

  override batch(operations: AbstractBatchOperation<this, K, V>[]): Promise<void>;
  override batch<K2 = K, V2 = V>(
    operations: AbstractBatchOperation<this, K2, V2>[],
    options: AbstractBatchOptions<K2, V2> & WriteOptions,
  ): Promise<void>;
  override batch(): AbstractChainedBatch<this, K, V>;
  override batch(
    ...given: [operations?: AbstractBatchOperation<this, K, V>[], options?: AbstractBatchOptions<K, V>]
  ): Promise<void> | AbstractChainedBatch<this, K, V> {
    const [operations, options = {}] = given;
    // Without arguments, it begins a chained batch; an argument that is undefined is an error.
    return given.length === 0
      ? super.batch()
      : super.batch(operations as AbstractBatchOperation<this, K, V>[], options);
  }

  // abstract-level calls the following methods, with keys and values encoded as bytes.

  async _open(options: AbstractOpenOptions & FaultlineLevelOptions<K, V>): Promise<void> {
    const { createIfMissing = true, errorIfExists = false, engine, sync = engine?.sync ?? true } = options;
    const { location } = this;
    const place = typeof location === "string" ? onDisk(location) : location;
    refuseMisplaced(options);
    if (typeof location === "string" && createIfMissing) mkdirSync(dirname(location), { recursive: true });
    const settings = { ...place, options: { ...engine, createIfMissing, errorIfExists, sync } };
    this.opened = await openDatabase(settings).catch(throwWithLevelCode);
  }

  async _close(): Promise<void> {
    const { opened } = this;
    // If closing fails, everything was released nevertheless. abstract-level then expects another call, which must
    // succeed.
    this.opened = undefined;
    await Promise.allSettled(this.running);
    await opened?.close().catch(throwWithLevelCode);
  }

  _get(key: Uint8Array, options: EncodedReadOptions): Promise<Uint8Array | undefined> {
    return this.database.get(key, readOptions(options)).catch(throwWithLevelCode);
  }

  _getMany(keys: readonly Uint8Array[], options: EncodedReadOptions): Promise<(Uint8Array | undefined)[]> {
    const copies = keys.map((key) => new Uint8Array(key));
    const reading = getMany(this.database, copies, readOptions(options)).finally(() => this.running.delete(reading));
    this.running.add(reading);
    return reading.catch(throwWithLevelCode);
  }

  async _has(key: Uint8Array, options: EncodedReadOptions): Promise<boolean> {
    return (await this._get(key, options)) !== undefined;
  }

  async _hasMany(keys: readonly Uint8Array[], options: EncodedReadOptions): Promise<boolean[]> {
    return (await this._getMany(keys, options)).map((value) => value !== undefined);
  }

  _put(key: Uint8Array, value: Uint8Array, options: WriteOptions): Promise<void> {
    return this.database.put(key, value, writeOptions(options)).catch(throwWithLevelCode);
  }

  _del(key: Uint8Array, options: WriteOptions): Promise<void> {
    return this.database.delete(key, writeOptions(options)).catch(throwWithLevelCode);
  }

  async _batch(operations: readonly EncodedOperation[], options: WriteOptions): Promise<void> {
    const batch = this.spare.take();
    for (const operation of operations) {
      if (operation.type === "put") batch.put(operation.key, operation.value);
      else batch.delete(operation.key);
    }
    await this.database.write(batch, writeOptions(options)).catch(throwWithLevelCode);
    this.spare.giveBack(batch);
  }

  _clear(options: EncodedRange & WriteOptions): Promise<void> {
    return this.deleteAll(options).catch(throwWithLevelCode);
  }

  private async deleteAll(options: EncodedRange & WriteOptions): Promise<void> {
    const { database } = this;
    const { gt, gte, lt, lte } = options;
    const isWhole = options.limit === -1 && options.snapshot === undefined;
    const from = gte ?? (gt === undefined ? new Uint8Array(0) : successor(gt));
    const to = lte === undefined ? lt : successor(lte);
    if (isWhole && to !== undefined) {
      // Delete the caller's range without narrowing it to the existing keys. If a queue clears its head repeatedly, the
      // newest range tombstone then covers all older tombstones, and a seek skips them in one step.
      if (compareBytes(from, to) < 0) await database.deleteRange(from, to, writeOptions(options));
      return;
    }
    const iterator = database.iterator(engineRange(options));
    try {
      if (isWhole) {
        if (!(await iterator.first())) return;
        const first = iterator.key;
        if (await iterator.last()) await database.deleteRange(first, successor(iterator.key), writeOptions(options));
        return;
      }
      for (let left = options.limit === -1 ? Infinity : options.limit; left > 0;) {
        const deletions: EncodedOperation[] = [];
        const count = Math.min(left, KEYS_PER_DELETION);
        while (deletions.length < count && (await (options.reverse ? iterator.previous() : iterator.next())))
          deletions.push({ type: "del", key: iterator.key });
        if (deletions.length === 0) return;
        left -= deletions.length;
        await this._batch(deletions, options);
      }
    } finally {
      iterator.close();
    }
  }

  _iterator(options: AbstractIteratorOptions<K, V> & EncodedRange): LevelIterator<this, K, V> {
    return new LevelIterator(this, this.database, options);
  }

  _snapshot(options: object): LevelSnapshot {
    return new LevelSnapshot(this.database.snapshot(), options);
  }
}

/**
 * Stands in for `classic-level`, which `level` loads, in the option `modules` of simulate(). Like that package, it
 * syncs only the writes that ask for it. Otherwise a test would pass for a program that loses writes in production.
 */
export class ClassicLevel<K = string, V = string> extends FaultlineLevel<K, V> {
  constructor(location: string | DatabasePlace, options: FaultlineLevelOptions<K, V> = {}) {
    super(location, { sync: false, ...options });
  }
}

/** Reads all keys from the same snapshot. */
async function getMany(
  database: Database,
  keys: readonly Uint8Array[],
  given: ReadOptions | undefined,
): Promise<(Uint8Array | undefined)[]> {
  const options = given ?? { snapshot: database.snapshot() };
  const values: (Uint8Array | undefined)[] = [];
  try {
    for (const key of keys) {
      const found = values.length % LOOKUPS_PER_GET === 0 ? database.get(key, options) : database.lookup(key, options);
      values.push(found instanceof Promise ? await found : found);
    }
    return values;
  } finally {
    if (given === undefined) options.snapshot?.release();
  }
}

/** Picks the engine's part of the options. abstract-level passes on its own too, and those of plugins. */
function writeOptions(options: WriteOptions): WriteOptions | undefined {
  const { sync } = options;
  if (sync === undefined) refuseMisspelt(options, "sync");
  return sync === undefined ? undefined : { sync };
}

/** Refuses options of the engine outside `engine`. Other names may be those of classic-level or of a plugin. */
function refuseMisplaced(options: object): void {
  const name = Object.keys(options).find(
    (key) => key !== "sync" && Object.hasOwn(DEFAULT_OPTIONS, key) && !ALSO_OF_CLASSIC_LEVEL.has(key),
  );
  if (name !== undefined) throw InvalidOptionError.unknown(name, `not in this place; write { engine: { ${name}: … } }`);
  refuseMisspelt(options, "engine");
}

function refuseMisspelt(options: object, option: string): void {
  for (const name in options) {
    // Skip the costly comparison for names that are too long to be a typo, as most of abstract-level's options are.
    if (name === option || name.length > option.length + 2 || meantBy(name, { [option]: 0 }) === undefined) continue;
    throw InvalidOptionError.unknown(name, `did you mean ${option}?`);
  }
}

/** The smallest key after `key`. */
function successor(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
