import type { MaybePromise, Pending } from "../base/maybe-promise.ts";
import type { RangeTombstone, RangeTombstones } from "../table/range-tombstones.ts";
import type { Table } from "../table/table.ts";
import { findTable, type TableFile } from "../table/table-file.ts";

/** The range deletes in the tables of a version. Each table arranges its own, so a new version costs nothing. */
export class StoredRangeDeletions {
  /** The tables that have range deletes, as sorted runs, the newest first. */
  private readonly runs: readonly (readonly TableFile[])[];
  private readonly open: (file: TableFile) => MaybePromise<Table>;
  private readonly loaded = new Map<TableFile, RangeTombstones>();
  private isComplete: boolean;

  /** @param open returns a pinned table */
  constructor(runs: readonly (readonly TableFile[])[], open: (file: TableFile) => MaybePromise<Table>) {
    this.runs = runs.map((run) => run.filter((file) => file.rangeDeletions > 0)).filter((run) => run.length > 0);
    this.open = open;
    this.isComplete = this.empty;
  }

  get empty(): boolean {
    return this.runs.length === 0;
  }

  /** Reads those of all tables, so that {@link find} never returns a promise. */
  loadAll(): Pending {
    return this.isComplete ? undefined : this.load(this.runs.flat()).then(() => void (this.isComplete = true));
  }

  /** Finds the newest range delete up to `limit` that covers a key. After a promise, call it again. */
  find(key: Uint8Array, limit: number): MaybePromise<RangeTombstone | undefined> {
    for (const run of this.runs) {
      const file = findTable(run, key);
      if (file === undefined) continue;
      const tombstones = this.loaded.get(file);
      if (tombstones === undefined) return this.load([file]);
      const found = tombstones.find(key, 0, key.length, limit);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  private async load(files: readonly TableFile[]): Promise<undefined> {
    for (const file of files) {
      const table = await this.open(file);
      try {
        this.loaded.set(file, table.rangeDeletions);
      } finally {
        table.unpin();
      }
    }
  }
}
