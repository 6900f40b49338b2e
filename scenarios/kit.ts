/**
 * Re-exports the helpers of the built-in scenarios. They are not in `index.ts`, because every export there is public.
 */
export type { RandomStream } from "../host/random.ts";
export { MILLISECOND, SECOND, type Duration } from "../host/time.ts";
export { CHAOS_FAULTS, drawChaos, drawFaultOf, drawFaults, withOperatorSteps } from "../runs/faults/draw-faults.ts";
export { ALL_NODES, FOR_GOOD, type Fault, type FaultSubject, type PlannedFault } from "../runs/faults/fault.ts";
export type { ClientPlan, ClientStep, Plan, PlannedOperation, WorkloadKind } from "../runs/plans/plan.ts";
export type { DrawnPlan, Expectation, FindingKind, Needs, Scenario, Shown } from "../runs/scenario.ts";
export { COMMON_FAULTS, DISK_FAULTS, type DrawnKind } from "../topologies/definition/fault-model.ts";
export type { ReadTarget, SyncMode } from "../topologies/clients/client-interface.ts";
export type { ClusterConfig, ClusterSettings } from "../topologies/definition/topology.ts";
export { defineScenario, type TimedFault } from "./definition/define-scenario.ts";
export { drawCluster } from "./definition/drawn-cluster.ts";
export { hold, holdEverywhere, violates } from "./suites/expectations.ts";
export { LINUX_MOUNT, machines } from "./definition/machines.ts";
export { stepOf } from "./operator-actions/operator-step.ts";
export { bankClients } from "./workloads/bank.ts";
export { CROWD_KEYS, writingCrowd } from "./workloads/crowd.ts";
export {
  drawn,
  drawTarget,
  keyName,
  later,
  planTogether,
  readingFromPrimary,
  TO_PRIMARY,
  type Range,
  type ReadRole,
} from "./workloads/draw.ts";
export { keyChooser } from "./workloads/key-chooser.ts";
export { dependentClients, registerGroups } from "./workloads/mixed.ts";
export {
  reader,
  READS_ALONE,
  registerClients,
  writer,
  WRITES_ALONE,
  type RegisterOptions,
  type RegisterWeights,
} from "./workloads/register.ts";
export { scanClients } from "./workloads/scan.ts";
