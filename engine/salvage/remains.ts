import { isFileSystemError } from "../../host/file-system-error.ts";
import { CorruptionError } from "../base/errors.ts";
import { CURRENT_NAME, logName, logNumbers, manifestName, parseFileName } from "../base/file-names.ts";
import { compareInternalKeys, EntryType, MAX_SEQUENCE } from "../base/internal-key.ts";
import type { Pending } from "../base/maybe-promise.ts";
import { LogReader } from "../log/log-reader.ts";
import { Memtable } from "../memtable.ts";
import { listLogs } from "../own-files.ts";
import type { DatabaseContext } from "../parts.ts";
import type { InternalIterator } from "../table/internal-iterator.ts";
import { LevelIterator } from "../table/level-iterator.ts";
import { MergingIterator } from "../table/merging-iterator.ts";
import { type RangeTombstone, RangeTombstones } from "../table/range-tombstones.ts";
import { TableFile } from "../table/table-file.ts";
import { CurrentFile } from "../version/current-file.ts";
import { ManifestReader } from "../version/manifest-reader.ts";
import { EMPTY_STATE, type VersionState } from "../version/version-state.ts";
import { ignoreDamage, type LostRange, type Pace, readDamagedFile, readerOf } from "./damaged-files.ts";
import { salvageLogs } from "./salvage-logs.ts";
import { type SalvagedTable, salvageTable } from "./salvage-table.ts";

/**
 * What is intact in the files of a damaged database. Sequence numbers alone decide which entry of a key is the newest,
 * so the levels of the tables need not be known.
 */
export class Remains {
  readonly lost: LostRange[] = [];
  private readonly context: DatabaseContext;
  private readonly pace: Pace;
  /** The intact part of each table, which is read again when the merge reaches its first key. */
  private readonly tables: TableFile[] = [];
  private readonly recorded = new Map<number, TableFile>();
  private readonly tombstones: (readonly RangeTombstone[])[] = [];
  private logs = new Memtable();

  constructor(context: DatabaseContext, pace: Pace) {
    this.context = context;
    this.pace = pace;
  }

  /** Reads all files once, and notes what is lost. */
  async inspect(names: readonly string[]): Promise<void> {
    const { context, lost } = this;
    const { state, file } = await this.readManifest(names);
    const isWhole = lost.length === 0;
    // With a whole manifest, somebody else's `20241226.log` must not count as a damaged log.
    const own = isWhole ? await listLogs(context, state).catch(ignoreDamage) : undefined;
    const logs = await salvageLogs(context, state, [...(own ?? names), ...names.filter(isNextLog)], this.pace);
    this.logs = logs.content;
    this.tombstones.push(logs.content.tombstones);
    lost.push(...logs.lost);
    for (const table of state.levels.flat()) this.recorded.set(table.number, table);
    for (const number of this.recorded.keys()) await this.addTable(number);

    // Tables that a whole manifest does not name are obsolete, unfinished or foreign, and could bring back deleted
    // keys. But an outdated manifest, such as one that was cut between two edits, looks whole, except that files are
    // missing.
    const others = numbersOf(names, "table").filter((number) => !this.recorded.has(number));
    const isMissing = lost.some(({ cause }) => cause === "missing");
    const endsWithClose = state.closedLogs !== undefined && logNumbers(names, state.nextFileNumber).length === 0;
    const mayBeOutdated = isMissing && others.length > 0 && !endsWithClose;
    if (isWhole && mayBeOutdated) lost.push({ file, cause: "damaged" });
    if (!isWhole || mayBeOutdated) for (const number of others) await this.addTable(number);
    if (state.closedLogs === undefined && lost.every(({ gte }) => gte !== undefined))
      lost.push({
        file: logName(logNumbers(own ?? names, state.logNumber).at(-1) ?? state.logNumber),
        cause: "unclosed",
      });
  }

  /** Passes on each key that is not deleted with its newest value, in order. The value is valid during the call. */
  async forEachValue(use: (key: Uint8Array, value: Uint8Array) => Pending): Promise<void> {
    const tombstones = new RangeTombstones(this.tombstones.flat());
    const merged = new MergingIterator([this.logs.iterator(), ...this.disjointRuns().map((run) => this.iterate(run))]);
    let key: Uint8Array | undefined;
    for (await merged.first(); merged.valid; await merged.next()) {
      const { entry } = merged;
      const pending = this.pace(entry.keyEnd - entry.keyStart + entry.valueEnd - entry.valueStart);
      if (pending !== undefined) await pending;
      if (key !== undefined && entry.compareUserKey(key) === 0) continue;
      key = entry.copyKey();
      if (entry.type !== EntryType.VALUE || tombstones.cover(key, 0, key.length, MAX_SEQUENCE) > entry.sequence)
        continue;
      await use(key, entry.valueData.subarray(entry.valueStart, entry.valueEnd));
    }
    merged.close();
  }

  /** Reads the manifest that CURRENT names, or else the newest one, up to its first damage. */
  private async readManifest(names: readonly string[]): Promise<{ state: VersionState; file: string }> {
    const { context, lost } = this;
    const current = await new CurrentFile(context).read().catch((error: unknown) => {
      return isFileSystemError(error, "ENOENT") ? undefined : ignoreDamage(error);
    });
    const manifests = numbersOf(names, "manifest");
    const number = current !== undefined && manifests.includes(current) ? current : manifests.at(-1);
    const file = manifestName(current ?? number ?? 0);
    const bytes = number === undefined ? undefined : await readDamagedFile(context, manifestName(number));
    if (bytes === undefined || number === undefined) {
      lost.push({ file: current === undefined ? CURRENT_NAME : file, cause: "missing" });
      return { state: EMPTY_STATE, file };
    }
    const reader = new ManifestReader(LogReader, readerOf(bytes), number, "complete");
    const edits = (await reader.read().catch(ignoreDamage)) ?? 0;
    if (number < (current ?? 0)) lost.push({ file, cause: "missing" });
    else if (edits === 0) lost.push({ file: reader.name, cause: "damaged" });
    return { state: reader.state, file };
  }

  private async addTable(number: number): Promise<void> {
    const { content, lost } = await this.readTable(number);
    this.lost.push(...lost);
    this.tombstones.push(content.tombstones);
    const iterator = content.iterator();
    await iterator.first();
    if (!iterator.valid) return;
    const smallest = iterator.entry.copyInternalKey();
    await iterator.last();
    const largest = iterator.entry.copyInternalKey();
    const unknown = { size: 0, deletions: 0, rangeDeletions: 0, smallestSequence: 0, largestSequence: MAX_SEQUENCE };
    this.tables.push(new TableFile({ ...unknown, number, entries: content.count, smallest, largest }));
  }

  private readTable(number: number): Promise<SalvagedTable> {
    return salvageTable(this.context, number, this.recorded.get(number), this.pace);
  }

  /** Divides the tables into few runs that are in order and do not overlap. Only one table of each is in memory. */
  private disjointRuns(): TableFile[][] {
    const runs: TableFile[][] = [];
    for (const table of this.tables.toSorted((a, b) => compareInternalKeys(a.smallest, b.smallest))) {
      const run = runs.find((each) => each.at(-1)?.endsBefore(table.smallest.userKey) === true);
      if (run === undefined) runs.push([table]);
      else run.push(table);
    }
    return runs;
  }

  private iterate(run: readonly TableFile[]): InternalIterator {
    const read = async ({ number, name, entries }: TableFile): Promise<InternalIterator> => {
      const { content } = await this.readTable(number);
      if (content.count === entries) return content.iterator();
      throw new CorruptionError(name, undefined, "it changed while it was read; salvage a copy of the directory");
    };
    return new LevelIterator(run, read, (error) => error);
  }
}

function numbersOf(names: readonly string[], kind: "table" | "manifest"): number[] {
  return names
    .flatMap((name) => {
      const file = parseFileName(name);
      return file?.kind === kind ? [file.number] : [];
    })
    .sort((a, b) => a - b);
}

function isNextLog(name: string): boolean {
  return parseFileName(name)?.kind === "next-log";
}
