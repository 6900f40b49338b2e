/** The public interface of the LSM engine. */
export { compareBytes, copyRange, NO_BYTES, withCapacity } from "./base/bytes.ts";
export { ByteReader, ByteWriter, MalformedBytesError, putVarint } from "./base/coding.ts";
export { Condition } from "./base/condition.ts";
export type { CheckpointOptions } from "./checkpoint.ts";
export type { Database, ReadOptions, WriteOptions } from "./database.ts";
export type { DatabaseIterator, KeyValue } from "./database-iterator.ts";
export {
  CheckpointTargetError,
  CorruptionError,
  DatabaseClosedError,
  DatabaseError,
  DatabaseExistenceError,
  DatabaseFailedError,
  DatabaseLockedError,
  DatabaseReplacedError,
  InvalidOptionError,
  LockLostError,
  LogMissingError,
  ManifestUnavailableError,
  TableMissingError,
  UnsupportedFormatError,
} from "./base/errors.ts";
export { isFileSystemError } from "../host/file-system-error.ts";
export type { EngineEvent } from "./base/events.ts";
export { joinPath, parentPath } from "./base/file-names.ts";
export type { IteratorOptions } from "./iterator-bounds.ts";
export { LogReader, type LogTail } from "./log/log-reader.ts";
export { LogWriter } from "./log/log-writer.ts";
export type { MaybePromise } from "./base/maybe-promise.ts";
export type { DatabaseMetrics, LevelMetrics } from "./metrics.ts";
export { Mutex } from "./base/mutex.ts";
export { checkOptionNames, meantBy } from "./base/option-names.ts";
export { DEFAULT_OPTIONS, STANDALONE_OPTIONS, type CpuCosts, type EngineOptions } from "./base/options.ts";
export { checkpointForeignDatabase, openDatabase, openReadOnlyDatabase, type DatabaseSettings } from "./open.ts";
export { defaultEngineParts, type EngineParts } from "./parts.ts";
export type { ReadOnlyDatabase } from "./read-only-database.ts";
export type { DroppedEnd } from "./recovery.ts";
export type { LostRange } from "./salvage/damaged-files.ts";
export { salvageDatabase, type SalvageReport } from "./salvage/salvage-database.ts";
export type { Snapshot } from "./snapshot.ts";
export { SpareBatches } from "./spare-batches.ts";
export type { VerificationReport } from "./verification.ts";
export { WriteBatch, type BatchOperation } from "./write-batch.ts";
