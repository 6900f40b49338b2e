import type { EngineContext } from "./base/context.ts";
import { GRANDPARENT_TABLES } from "./compaction-job.ts";
import type { EngineState } from "./engine-state.ts";
import { totalSize } from "./table/table-file.ts";
import type { Version } from "./version/version.ts";
import type { WriteBatch } from "./write-batch.ts";

/** About what it takes to delete an entry, in the log and then in a table. */
const BYTES_PER_DELETION = 64;
/** A larger write is not worth reserving twice. If its log meets a full disk, the database fails and must be reopened. */
const MAX_LOG_BYTES = 1 << 22;

/** Decides how much room a database reserves: enough for its largest compaction, and at most about its own size. */
export class ReservedRoom {
  private readonly context: EngineContext;
  private readonly state: EngineState;
  private counted: Version | undefined;
  private allTables = 0;
  private topTables = 0;

  constructor(context: EngineContext, state: EngineState) {
    this.context = context;
    this.state = state;
  }

  /** Whether the reserve would suffice to recover, delete and compact after this batch. @param bytes of its whole group */
  covers(batch: WriteBatch, bytes = batch.byteLength): boolean {
    const { reserve } = this.context;
    if (reserve === undefined) return true;
    return reserve.want(this.wanted(bytes + batch.count * BYTES_PER_DELETION), Math.min(bytes, MAX_LOG_BYTES));
  }

  /** Tells the reserve what the log is about to take. */
  beforeLogging(batch: WriteBatch): void {
    const { reserve } = this.context;
    if (reserve !== undefined) reserve.isLoggingTooMuch = batch.hasValues && batch.byteLength > MAX_LOG_BYTES;
  }

  /** Makes the reserve follow the size of the database, as far as the disk allows. */
  async adjust(): Promise<void> {
    const { reserve } = this.context;
    reserve?.want(this.wanted(0));
    await reserve?.adjust();
  }

  private wanted(incoming: number): number {
    const { memtable, immutable, versions } = this.state;
    const version = versions.current;
    if (this.counted !== version) {
      this.counted = version;
      this.allTables = 0;
      for (const { size, entries } of version.files()) this.allTables += size + entries * BYTES_PER_DELETION;
      this.topTables = totalSize(version.level(0)) + totalSize(version.level(1));
    }
    const unflushed = incoming + memtable.size + (immutable?.size ?? 0);
    const deletions = (memtable.count + (immutable?.count ?? 0)) * BYTES_PER_DELETION;
    // Level 0 is compacted as a whole. Below it, one table meets its overlap, which may end within two more tables.
    const deeper = (GRANDPARENT_TABLES + 3) * this.context.options.tableBytes;
    return Math.min(unflushed + deletions + this.allTables, Math.max(unflushed + this.topTables, deeper));
  }
}
