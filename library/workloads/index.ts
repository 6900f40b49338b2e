/** The public module "faultline/workloads", for testing queues, logs, locks and operations of your own. */
export type { Arguments } from "../../topologies/operations/custom-operation.ts";
export type {
  ArgumentSources,
  KeyHistory,
  Workload,
  WorkloadCall,
  WorkloadClient,
  WorkloadOf,
} from "../../topologies/definition/workload.ts";
export { defineWorkload } from "./define-workload.ts";
export type {
  OperationDefinition,
  SequentialModel,
  WorkloadDefinition,
  WorkloadProblem,
  WorkloadRequest,
} from "./definition.ts";
export { lockWorkload, type LockOperation } from "./lock.ts";
export { logWorkload, type LogOperation } from "./log.ts";
export { queueWorkload, type QueueOperation } from "./queue.ts";
