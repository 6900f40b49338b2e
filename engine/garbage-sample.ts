import { NO_BYTES } from "./base/bytes.ts";
import type { EngineContext } from "./base/context.ts";
import { Entry, EntryType, type LookupResult } from "./base/internal-key.ts";
import type { ReadPoints } from "./base/read-points.ts";
import type { EngineState } from "./engine-state.ts";
import { BlockCursor } from "./table/block-cursor.ts";
import type { Table } from "./table/table.ts";
import { findTable, type TableFile } from "./table/table-file.ts";
import { TableIterator } from "./table/table-iterator.ts";
import type { Version } from "./version/version.ts";

export interface Garbage {
  /** The estimated share of the tables' bytes that a compaction would free. */
  readonly share: number;
  /** The tables in which the sample has found some. */
  readonly tables: ReadonlySet<TableFile>;
}

/** A place within a table is drawn in this many steps. */
const STEPS = 1 << 20;

/**
 * Estimates how much of a version's tables no reader can see, by looking up the entries at random bytes. Counts of
 * deletions would not tell: one deletion may hide a huge value, a whole range, or nothing.
 */
export class GarbageSample {
  /** The bytes of the values that have been looked at. */
  valueBytes = 0;
  private readonly context: EngineContext;
  private readonly state: EngineState;
  private readonly version: Version;
  private readonly readPoints: ReadPoints;

  /** @param version the caller holds it */
  constructor(context: EngineContext, state: EngineState, version: Version) {
    this.context = context;
    this.state = state;
    this.version = version;
    this.readPoints = state.snapshots.readPoints(state.versions.lastSequence);
  }

  /** Whether the version has been replaced. The sample then ends, so that it keeps no old table on the disk. */
  get isOutdated(): boolean {
    return this.state.versions.current !== this.version;
  }

  /** Looks at one byte in each of `count` equal parts of the tables. */
  async take(count: number): Promise<Garbage> {
    const random = this.context.host.random("garbage-sample");
    const partBytes = this.version.size / count;
    const draw = (part: number): number => (part + random.below(STEPS) / STEPS) * partBytes;
    const tables = new Set<TableFile>();
    let [part, position, start, sum] = [0, draw(0), 0, 0];
    for (const file of this.version.files()) {
      for (; part < count && position < start + file.size && !this.isOutdated; position = draw(++part)) {
        const share = await this.examine(file, (position - start) / file.size);
        if (share > 0) tables.add(file);
        sum += share;
      }
      start += file.size;
    }
    return { share: sum / count, tables };
  }

  /** Returns the share of an entry that is garbage. @param place from 0 for the table's beginning to 1 for its end */
  private async examine(file: TableFile, place: number): Promise<number> {
    const { oldest } = this.readPoints;
    if (file.entries === 0) return Number(file.largestSequence <= oldest);
    const table = await this.version.openTable(file);
    const iterator = new TableIterator(table);
    try {
      const entry = await readEntryAt(table, place);
      const [key, point] = [entry.copyKey(), this.readPoints.firstSeeing(entry.sequence)];
      const length = entry.valueEnd - entry.valueStart;
      this.valueBytes += length;
      if (entry.type === EntryType.DELETION) return Number(entry.sequence <= oldest);
      await iterator.seek(key, point);
      const newest = Math.max(iterator.entry.sequence, table.rangeDeletions.cover(key, 0, key.length, point));
      const newer = newest > entry.sequence ? null : await this.findAbove(file, key, point);
      if (newer === undefined || newer === null) return Number(newer === null);
      // The sizes of the levels bound the space of overwritten values, unless the new values are smaller.
      return Math.max(0, 1 - (key.length + newer.length + 1) / (key.length + length + 1));
    } finally {
      iterator.close();
    }
  }

  /** Looks a key up in all that is newer than a table. */
  private async findAbove(own: TableFile, key: Uint8Array, point: number): Promise<LookupResult> {
    for (const memtable of [this.state.memtable, this.state.immutable]) {
      const found = memtable?.get(key, point);
      if (found !== undefined) return found;
    }
    for (const file of this.version.runs().flatMap((run) => findTable(run, key) ?? [])) {
      if (file === own) break;
      const table = await this.version.openTable(file);
      try {
        const found = await table.get(key, point);
        if (found !== undefined) return found;
      } finally {
        table.unpin();
      }
    }
    return undefined;
  }
}

/** Reads the last entry of the block at a place. A block ends with the entry that fills it, so large entries are favoured. */
async function readEntryAt(table: Table, place: number): Promise<Entry> {
  const { index } = table;
  let block = index.blockCount - 1;
  const offset = place * (index.offset(block) + index.size(block));
  while (index.offset(block) > offset) block--;
  const entry = new Entry(NO_BYTES);
  const cursor = new BlockCursor(entry);
  cursor.open(table.cachedBlock(block) ?? (await table.readBlock(block)));
  cursor.last();
  return entry;
}
