/** The public module "faultline/engine": the storage engine on real disks and on simulated ones. */
export {
  CheckpointTargetError,
  CorruptionError,
  type Database,
  DatabaseClosedError,
  DatabaseError,
  DatabaseExistenceError,
  DatabaseFailedError,
  type DatabaseIterator,
  DatabaseLockedError,
  type DatabaseMetrics,
  type DatabaseSettings,
  STANDALONE_OPTIONS as DEFAULT_OPTIONS,
  type EngineOptions,
  InvalidOptionError,
  type IteratorOptions,
  type KeyValue,
  LockLostError,
  openDatabase,
  openReadOnlyDatabase,
  type ReadOnlyDatabase,
  type ReadOptions,
  type Snapshot,
  TableMissingError,
  UnsupportedFormatError,
  type VerificationReport,
  WriteBatch,
  type WriteOptions,
} from "../../engine/index.ts";
export { FileSystemError, isFileSystemError } from "../../host/file-system-error.ts";
export { onDisk, type DatabasePlace } from "./on-disk.ts";
export { SimulatedMachine, type SimulatedMachineOptions } from "./simulated-machine.ts";
