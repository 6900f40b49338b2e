import { compareBytes, copyRange, NO_BYTES, withCapacity } from "./base/bytes.ts";
import type { Compaction } from "./version/compaction.ts";
import { compactionInputs } from "./version/compaction.ts";
import type { InternalIterator } from "./table/internal-iterator.ts";
import type { ReadPoints } from "./base/read-points.ts";
import { Entry, EntryType, MAX_SEQUENCE, TRAILER_BYTES } from "./base/internal-key.ts";
import { MergingIterator } from "./table/merging-iterator.ts";
import { RangeTombstones } from "./table/range-tombstones.ts";
import type { TableBuilder } from "./table/table-builder.ts";
import type { TableFile, TableProperties } from "./table/table-file.ts";
import type { DatabaseContext } from "./parts.ts";

/** An output may overlap this many tables' worth of data on the level below it. */
export const GRANDPARENT_TABLES = 10;

/** Runs a compaction: merges its inputs into new tables and leaves out what no reader can see. */
export class CompactionJob {
  private readonly context: DatabaseContext;
  private readonly compaction: Compaction;
  protected readonly readPoints: ReadPoints;
  private readonly newNumber: () => number;
  private builder: TableBuilder | undefined;
  private readonly outputs: TableProperties[] = [];
  private dropped_ = 0;

  /** The current user key, and the sequence number of its last version seen. */
  private key: Uint8Array = NO_BYTES;
  private keyLength = -1;
  private newerSequence = MAX_SEQUENCE;
  /** A deletion of the current key that is needed only if a snapshot keeps an older value; 0 if there is none. */
  private heldDeletion = 0;

  /**
   * For each deeper level, the first table that does not end before the current key. Keys only rise, so this never
   * moves back.
   */
  private readonly deeperPositions: number[] = [];
  private grandparent = 0;
  private grandparentBytes = 0;
  private sawKey = false;

  /** The inputs' range deletes, and those that the outputs keep. */
  private tombstones = RangeTombstones.NONE;
  private keptTombstones = RangeTombstones.NONE;
  /** The key at which the current output begins; it takes the range deletes from there on. */
  private outputStart: Uint8Array | undefined;
  /** The key of a split, until the outputs have reached it. */
  private splitKey: Uint8Array | undefined;

  /** @param newNumber returns a new file number for each output */
  constructor(context: DatabaseContext, compaction: Compaction, readPoints: ReadPoints, newNumber: () => number) {
    this.context = context;
    this.compaction = compaction;
    this.readPoints = readPoints;
    this.newNumber = newNumber;
    this.splitKey = compaction.splitKey;
  }

  /** The number of entries that were left out. */
  get dropped(): number {
    return this.dropped_;
  }

  /**
   * Merges the inputs. Resolves with the outputs when they are durable, including their names, so that the manifest may
   * name them.
   */
  async run(): Promise<readonly TableProperties[]> {
    await this.takeRangeDeletions();
    const merged = new MergingIterator(this.inputIterators());
    try {
      const begun = merged.first();
      if (begun !== undefined) await begun;
      while (merged.valid) {
        const taken = this.take(merged.entry);
        if (taken !== undefined) await taken;
        const pending = merged.next();
        if (pending !== undefined) await pending;
      }
      // Range deletes may reach beyond the last entry.
      if (this.splitKey !== undefined) await this.split();
      await this.endOutput(undefined);
    } catch (error) {
      await this.builder?.abandon();
      throw error;
    } finally {
      merged.close();
    }
    if (this.outputs.length > 0) await this.syncDirectory();
    return this.outputs;
  }

  /**
   * Whether a deletion can be left out: every reader sees it, and no deeper level can have an entry that it hides.
   * Older entries on the output level are among the inputs, and are left out too.
   */
  protected mayDropDeletion(sequence: number): boolean {
    return sequence <= this.readPoints.oldest && !this.deeperLevelsMayHaveKey();
  }

  /**
   * Whether a range delete that every reader sees can be left out of [from, to): no deeper level has a table there
   * whose entries it could hide.
   */
  private mayDropRangeDeletion(from: Uint8Array, to: Uint8Array): boolean {
    const { version, outputLevel } = this.compaction;
    for (let level = outputLevel + 1; level < version.levels.length; level++) {
      if (version.overlapping(level, from, to).length > 0) return false;
    }
    return true;
  }

  /**
   * Makes the outputs' names durable. Without this sync, a power loss can take tables that the manifest names, after
   * their inputs were deleted.
   */
  protected syncDirectory(): Promise<void> {
    return this.context.fs.syncDirectory(this.context.directory);
  }

  private inputIterators(): InternalIterator[] {
    const { compaction } = this;
    const runs = compaction.level === 0 ? compaction.upper.map((file) => [file]) : [compaction.upper];
    return [...runs, ...(compaction.between ?? []), compaction.lower]
      .filter((files) => files.length > 0)
      .map((files) => compaction.version.sequentialIterator(files, this.context.options.transferBytes));
  }

  /** Writes an entry to the output, or leaves it out. */
  private take(entry: Entry): Promise<void> | undefined {
    const { keyStart, keyEnd, valueStart, valueEnd } = entry;
    this.context.counters.mergedBytes += keyEnd - keyStart + TRAILER_BYTES + valueEnd - valueStart;
    const isNewKey = this.keyLength < 0 || !this.isCurrentKey(entry);
    if (isNewKey) {
      this.enterKey(entry);
      if (this.splitKey !== undefined && entry.compareUserKey(this.splitKey) >= 0) {
        return this.split().then(() => this.put(entry));
      }
      // An output only ends between two keys, so that all versions of a key are in one table and a level's tables stay
      // disjoint.
      if (this.builder !== undefined && this.shouldEndOutput()) {
        return this.endOutput(entry.copyKey()).then(() => this.put(entry));
      }
    }
    return this.put(entry);
  }

  private split(): Promise<void> {
    const { splitKey } = this;
    this.splitKey = undefined;
    return this.endOutput(splitKey);
  }

  private put(entry: Entry): Promise<void> | undefined {
    const { sequence } = entry;
    // If the first reader that could see the entry sees something newer instead, then so does every later reader.
    const point = this.readPoints.firstSeeing(sequence);
    const isHidden = this.newerSequence <= point;
    const isDeletion = entry.type === EntryType.DELETION;
    this.newerSequence = sequence;
    if (isHidden || this.isRangeDeleted(entry, point) || (isDeletion && this.mayDropDeletion(sequence))) {
      if (isDeletion && !isHidden) this.recordDrop(entry);
      return this.drop();
    }
    if (isDeletion && sequence > this.readPoints.oldest && !this.deeperLevelsMayHaveKey()) {
      this.heldDeletion = sequence;
      return this.drop();
    }
    return this.heldDeletion === 0 ? this.add(entry) : this.addAfterHeldDeletion(entry);
  }

  private drop(): Promise<void> | undefined {
    this.dropped_++;
    this.context.cpu.charge(this.context.options.cpuCosts.tableEntry);
    return this.context.cpu.pay();
  }

  private add(entry: Entry): Promise<void> | undefined {
    if (this.builder === undefined) return this.beginOutput().then((builder) => builder.add(entry));
    return this.builder.add(entry);
  }

  private async addAfterHeldDeletion(entry: Entry): Promise<void> {
    const deletion = new Entry(this.key);
    deletion.keyEnd = this.keyLength;
    deletion.sequence = this.heldDeletion;
    this.heldDeletion = 0;
    this.dropped_--;
    await this.add(deletion);
    await this.add(entry);
  }

  /** Records that a deletion is left out, after which any older value of its key would be visible again. */
  private recordDrop(entry: Entry): void {
    const { recorder } = this.context.host;
    if (recorder === undefined) return;
    const { version, outputLevel } = this.compaction;
    const key = entry.copyKey();
    const below = version.levels.slice(outputLevel + 1).flat();
    const reasons = {
      sequence: entry.sequence,
      oldestVisible: this.readPoints.oldest,
      tablesBelowWithKeyInRange: below.filter(
        ({ smallest, largest }) => compareBytes(smallest.userKey, key) <= 0 && compareBytes(key, largest.userKey) <= 0,
      ).length,
    };
    recorder.stored({ kind: "decided", decision: "deletion", outcome: "dropped", ...reasons }, key, undefined);
  }

  private isCurrentKey(entry: Entry): boolean {
    const length = entry.keyEnd - entry.keyStart;
    if (length !== this.keyLength) return false;
    // Neighbouring keys mostly differ at the end, so compare from there.
    for (let i = length - 1; i >= 0; i--) if (this.key[i] !== entry.keyData[entry.keyStart + i]) return false;
    return true;
  }

  private enterKey(entry: Entry): void {
    this.keyLength = entry.keyEnd - entry.keyStart;
    this.key = withCapacity(this.key, 0, this.keyLength);
    copyRange(entry.keyData, entry.keyStart, entry.keyEnd, this.key, 0);
    this.newerSequence = MAX_SEQUENCE;
    this.heldDeletion = 0;
    this.passGrandparents(entry);
  }

  private deeperLevelsMayHaveKey(): boolean {
    const { version, outputLevel } = this.compaction;
    const key = this.key.subarray(0, this.keyLength);
    for (let level = outputLevel + 1; level < version.levels.length; level++) {
      const files = version.level(level);
      let position = this.deeperPositions[level] ?? 0;
      while (position < files.length && compareBytes((files[position] as TableFile).largest.userKey, key) < 0)
        position++;
      this.deeperPositions[level] = position;
      if (position < files.length && compareBytes((files[position] as TableFile).smallest.userKey, key) <= 0)
        return true;
    }
    return false;
  }

  private passGrandparents(entry: Entry): void {
    const { grandparents } = this.compaction;
    while (this.grandparent < grandparents.length) {
      const file = grandparents[this.grandparent] as TableFile;
      if (entry.compareUserKey(file.largest.userKey) <= 0) break;
      if (this.sawKey) this.grandparentBytes += file.size;
      this.grandparent++;
    }
    this.sawKey = true;
  }

  private shouldEndOutput(): boolean {
    const { tableBytes } = this.context.options;
    const { outputBytes = tableBytes } = this.compaction;
    return (
      (this.builder as TableBuilder).size >= outputBytes || this.grandparentBytes > GRANDPARENT_TABLES * tableBytes
    );
  }

  private async beginOutput(): Promise<TableBuilder> {
    this.builder = await this.context.parts.TableBuilder.create(this.context, this.newNumber());
    return this.builder;
  }

  /**
   * Completes the output with the range deletes up to `end`, where the next output begins. `end` is undefined for
   * the last output.
   */
  private async endOutput(end: Uint8Array | undefined): Promise<void> {
    const tombstones = this.keptTombstones.within(this.outputStart, end);
    this.outputStart = end;
    this.grandparentBytes = 0;
    if (this.builder === undefined && tombstones.length === 0) return;
    const builder = this.builder ?? (await this.beginOutput());
    for (const tombstone of tombstones) builder.addRangeDeletion(tombstone);
    this.outputs.push(await builder.finish());
    this.builder = undefined;
  }

  private async takeRangeDeletions(): Promise<void> {
    this.tombstones = await this.compaction.version.rangeDeletionsOf(this.inputs);
    this.keptTombstones = this.tombstones.needed(this.readPoints, (from, to) => !this.mayDropRangeDeletion(from, to));
  }

  /** Whether a reader at `point` sees an entry as deleted by one of the inputs' range deletes. */
  private isRangeDeleted(entry: Entry, point: number): boolean {
    if (this.tombstones.empty) return false;
    const { keyData, keyStart, keyEnd } = entry;
    return this.tombstones.cover(keyData, keyStart, keyEnd, point) > entry.sequence;
  }

  /** The tables that were read. */
  get inputs(): readonly TableFile[] {
    return compactionInputs(this.compaction);
  }
}
