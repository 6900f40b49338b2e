/** The public module "faultline/topologies", for writing designs of your own. */
export type { EngineHooks } from "../engine/base/hooks.ts";
export type { CompressionMethod, FollowLog, TableReads } from "../engine/base/options.ts";
export {
  type BatchOperation,
  CheckpointTargetError,
  Condition,
  CorruptionError,
  type CpuCosts,
  type Database,
  DatabaseClosedError,
  DatabaseError,
  DatabaseExistenceError,
  DatabaseFailedError,
  type DatabaseIterator,
  DatabaseLockedError,
  type DatabaseMetrics,
  type DatabaseSettings,
  type EngineOptions,
  type EngineParts,
  InvalidOptionError,
  type IteratorOptions,
  type KeyValue,
  type MaybePromise,
  Mutex,
  openDatabase,
  type ReadOptions,
  type Snapshot,
  TableMissingError,
  UnsupportedFormatError,
  type VerificationReport,
  WriteBatch,
  type WriteOptions,
} from "../engine/index.ts";
export type { RecoveryMode } from "../engine/recovery.ts";
export type { Version } from "../engine/version/version.ts";
export type { Clock, Timer } from "../host/clock.ts";
export { Codec, CodecError } from "../host/codec.ts";
export type { DiskImageEntry } from "../host/disk-image.ts";
export {
  type FileHandle,
  type FileLock,
  type FileStat,
  type FileSystem,
  type FileSystemStat,
  type FileType,
  OpenFlag,
  type Reservation,
  type Watcher,
  type WatchEvent,
} from "../host/file-system.ts";
export { FileSystemError, type FileSystemErrorCode, isFileSystemError } from "../host/file-system-error.ts";
export { UnknownMountError } from "../host/host.ts";
export type { SystemCallEntry } from "../host/system-call-log.ts";
export type { Exhibit, Host, LocalHost, Recorder, SpareMemory, Statement, StopSignal, Task } from "../host/host.ts";
export type { MessageName, SentMessage } from "../host/message-name.ts";
export {
  type Connection,
  type Datagram,
  type DatagramSocket,
  type Endpoint,
  type Listener,
  MAX_DATAGRAM_BYTES,
  MAX_MESSAGE_BYTES,
  type Network,
  type RequestHandler,
  type RequestOptions,
  type Service,
} from "../host/network.ts";
export { isNetworkError, NetworkError, type NetworkErrorCode } from "../host/network-error.ts";
export type { RandomStream } from "../host/random.ts";
export {
  MICROSECOND,
  MILLISECOND,
  MINUTE,
  SECOND,
  type Duration,
  type MonotonicTime,
  type WallTime,
} from "../host/time.ts";
export type { Reasons, TraceEvent, TraceValue } from "../host/trace.ts";
export { createCaller, serveCalls, serveMessages } from "./blocks/calls.ts";
export type { Call, Caller, CallHandlers, QuorumOptions, Send } from "./blocks/calls.ts";
export { openLog, type DurableLog, type KeyEntry } from "./blocks/log.ts";
export { connectCoordinator, connectObjectStore } from "./blocks/services.ts";
export type { Coordinator, ServiceClient, Versioned } from "./blocks/services.ts";
export { every, waitUntil } from "./blocks/tasks.ts";
export { openValues, type DurableValues } from "./blocks/values.ts";
export { NodeCaller } from "./clients/cluster-client.ts";
export {
  completeTopology,
  defineDesign,
  type Design,
  type OperationHandler,
  type ReportState,
} from "./definition/design.ts";
export {
  addChanges,
  effectOf,
  type Change,
  type Effect,
  type Found,
  type KeyedOperation,
} from "./operations/effect.ts";
export {
  tolerates,
  COMMON_FAULTS,
  type DrawnKind,
  type FaultKind,
  type FaultLimit,
  type FaultModel,
} from "./definition/fault-model.ts";
export { KeyLocks, type LockMode } from "./operations/key-locks.ts";
export {
  isReadOnly,
  keysOf,
  type ClientOperation,
  type DataValue,
  type TransactionStep,
} from "./operations/operation.ts";
export { OperationExecutor } from "./operations/operation-executor.ts";
export { limitedRight, type Held, type Holding, type Right } from "./checks/limited-right.ts";
export { oneEntryPerIndex } from "./checks/one-entry-per-index.ts";
export { oneLeaderPerEpoch } from "./checks/one-leader-per-epoch.ts";
export { reportInvariant, type NodeReport } from "./checks/report-invariant.ts";
export { positionsNeverRegress } from "./checks/position-invariant.ts";
export { LOSS_FAULTS, type IsolationLevel, type ModePromise } from "./definition/promises.ts";
export type { ClientReply, RequestTerms } from "./serving/protocol.ts";
export { findKeys, readOperation, type Readable } from "./operations/read-operation.ts";
export { ReadWriteNode } from "./serving/read-write-node.ts";
export { failed, refusalOf, uncertain, type Refusal } from "./operations/refusal.ts";
export { toleratesLostDisks, nodeNames, onLocalDisks } from "./replication/local-disks.ts";
export type { Protocol } from "./definition/protocol.ts";
export { holding } from "./definition/roles.ts";
export { NOT_PRIMARY, notPrimary, RoutedClient } from "./clients/routed-client.ts";
export { serveClients } from "./serving/serve.ts";
export { resolveSettings, SettingError } from "./definition/settings.ts";
export type { DeclaredSettings, Setting, SettingValue, SettingValues } from "./definition/settings.ts";
export { StoredValueError, type StoredKind } from "./operations/stored-values.ts";
export * from "./clients/client-interface.ts";
export { groupNames, type MachineGroup, type MachineGroups } from "./definition/groups.ts";
export { SERVICES } from "./definition/placement.ts";
export type * from "./definition/placement.ts";
export * from "./definition/step-invariant.ts";
export * from "./definition/topology.ts";
export type * from "./definition/compiled-program.ts";
export type { CommonFields, Reported } from "./definition/fields.ts";
export type { Arguments, CustomOperation } from "./operations/custom-operation.ts";
export type { Workload, WorkloadOf } from "./definition/workload.ts";
