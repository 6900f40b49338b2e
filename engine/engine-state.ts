import type { FileSystemError } from "../host/file-system-error.ts";
import type { Condition } from "./base/condition.ts";
import type { DatabaseLook } from "./base/exhibits.ts";
import type { Memtable } from "./memtable.ts";
import type { SnapshotList } from "./snapshot.ts";
import type { SyncedMark } from "./synced-mark.ts";
import type { TableCache } from "./table/table-cache.ts";
import type { VersionSet } from "./version/version-set.ts";
import type { WriteAheadLog } from "./write-ahead-log.ts";

export type BackgroundJob = "flush" | "compaction";

/** A job that waits for space on the disk. */
export interface StuckJob {
  readonly error: FileSystemError;
  /** Ends the wait now. */
  wake(): void;
}

/** The state that writes, flushes and compactions share. */
export interface EngineState {
  /** The memtable that takes new writes. */
  memtable: Memtable;
  /** The full memtable that is being flushed. */
  immutable: Memtable | undefined;
  /** Set while a flush or compaction waits for space on the disk. */
  fullDisk: FileSystemError | undefined;
  /** The jobs that wait, one by one. Only on a standalone host. */
  readonly stuck: Map<BackgroundJob, StuckJob>;
  readonly log: WriteAheadLog;
  readonly mark: SyncedMark;
  readonly versions: VersionSet;
  readonly tables: TableCache;
  readonly snapshots: SnapshotList;
  /** Notified when a flush or compaction has ended, the database has failed, or it closes. */
  readonly changed: Condition;
}

/** Returns what a picture shows of an open database. */
export function lookAt({ versions, immutable }: EngineState): DatabaseLook {
  const { lastSequence: sequence, recorded, current } = versions;
  return { sequence, flushed: recorded.flushedSequence, levels: current.levels, immutable, writes: true };
}
