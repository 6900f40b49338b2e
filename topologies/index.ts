/** The public module "faultline/topologies", for writing designs of your own. */
export {
  type Database,
  DatabaseFailedError,
  type DatabaseSettings,
  type EngineOptions,
  Mutex,
  openDatabase,
  WriteBatch,
} from "../engine/index.ts";
export { Codec, CodecError } from "../host/codec.ts";
export type { Host, Task } from "../host/host.ts";
export { isFileSystemError } from "../host/file-system-error.ts";
export type { Connection, Endpoint, Listener, Network, RequestHandler, Service } from "../host/network.ts";
export type { MessageName, SentMessage } from "../host/message-name.ts";
export { isNetworkError } from "../host/network-error.ts";
export { MICROSECOND, MILLISECOND, MINUTE, SECOND, type Duration } from "../host/time.ts";
export type { TraceEvent } from "../host/trace.ts";
export { NodeCaller } from "./cluster-client.ts";
export { completeTopology, defineDesign, type Design, type OperationHandler } from "./design.ts";
export { addChanges, effectOf, type Change, type Effect, type KeyedOperation } from "./effect.ts";
export { tolerates, COMMON_FAULTS, type FaultLimit, type FaultModel } from "./fault-model.ts";
export { KeyLocks } from "./key-locks.ts";
export { isReadOnly, keysOf, type ClientOperation, type DataValue } from "./operation.ts";
export { OperationExecutor } from "./operation-executor.ts";
export { limitedRight, type Held, type Holding, type Right } from "./checks/limited-right.ts";
export { positionsNeverRegress } from "./checks/position-invariant.ts";
export { LOSS_FAULTS, type ModePromise } from "./promises.ts";
export type { ClientReply, RequestTerms } from "./protocol.ts";
export { findKeys, readOperation, type Readable } from "./read-operation.ts";
export { ReadWriteNode } from "./read-write-node.ts";
export { failed, refusalOf } from "./refusal.ts";
export { toleratesLostDisks, nodeNames, onLocalDisks } from "./replication/local-disks.ts";
export { holding } from "./roles.ts";
export { NOT_PRIMARY, RoutedClient } from "./routed-client.ts";
export { serveClients } from "./serve.ts";
export { resolveSettings, SettingError } from "./settings.ts";
export * from "./topology.ts";
