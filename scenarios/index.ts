/** The public module "faultline/scenarios", for writing scenarios of your own. */
import type { Arbitrary } from "fast-check";
import { checkKeys } from "../host/check-keys.ts";
import { fitToDesign } from "../runs/fit-to-design.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { planArbitrary as planArbitraryOf } from "../runs/shrink/plan-arbitrary.ts";
import { topologyNamed } from "./catalogue.ts";
import { completeScenario, type ScenarioFile } from "./definition/complete-scenario.ts";

export type { RandomStream } from "../host/random.ts";
export { MICROSECOND, MILLISECOND, MINUTE, SECOND, type Duration } from "../host/time.ts";
export type { Translatable } from "../host/text/translatable.ts";
export type { CompressionMethod, CpuCosts, EngineOptions, FollowLog, TableReads } from "../engine/base/options.ts";
export { DISK_CALLS, type DiskCall } from "../sim/fs/disk-fault.ts";
export type { NetworkProfileName } from "../sim/network/profile.ts";
export type { ProcessorOptions } from "../sim/processor.ts";
export type { RetainedTrace } from "../sim/trace.ts";
export type { ClientOperation, TransactionStep } from "../topologies/operations/operation.ts";
export type { ReadTarget, SyncMode } from "../topologies/clients/client-interface.ts";
export type { ClusterConfig, ClusterSettings, OnCall, Role } from "../topologies/definition/topology.ts";
export type { ClusterMachines, MountPlan } from "../runs/cluster.ts";
export type { Spared } from "../sim/fs/power-loss/sparing.ts";
export { drawFaults, type SwarmOptions } from "../runs/faults/draw-faults.ts";
export {
  COMMON_FAULTS,
  DISK_FAULTS,
  SHARED_DISK_FAULTS,
  type DrawnKind,
  type FaultKind,
} from "../topologies/definition/fault-model.ts";
export type { Fault, FaultSubject, PlannedFault } from "../runs/faults/fault.ts";
export type { Moment, MomentKind } from "../runs/faults/moment.ts";
export { KEPT_PARTS, type KeptPart } from "../sim/fs/power-loss/kept-part.ts";
export type { CallStep, EventStep, MessageStep, Step, Trigger, UnusualSteps } from "../runs/faults/trigger.ts";
export type { ObjectStoreNumbers } from "../topologies/definition/placement.ts";
export type { DiskNumbers, DiskProfileName, NetworkNumbers } from "../runs/plans/hardware.ts";
export type { Load, RateChange, Recovery } from "../runs/load/load.ts";
export type { LoadSite } from "../runs/load/sites.ts";
export type {
  ClientPlan,
  ClientStep,
  ClientWorkload,
  DrawnSettings,
  HealingPlan,
  Plan,
  PlannedOperation,
  StepAim,
  WorkloadKind,
} from "../runs/plans/plan.ts";
export { PLAN_SCHEMA, WORKLOAD_KINDS } from "../runs/plans/plan.ts";
export {
  FINDING_KINDS,
  OTHER_FINDING_NAMES,
  type DrawnPlan,
  type Expectation,
  type FindingKind,
  type FindingName,
  type Needs,
  type Scenario,
  type Shown,
} from "../runs/scenario.ts";
export { SHARD_CHANGES, type ShardChange } from "../runs/shard-changes.ts";
export type { ExpectationDraft, FaultDraft, PlanDraft, ScenarioFile } from "./definition/complete-scenario.ts";
export { traceScenario, type TraceScenario, type TraceScenarioOptions } from "./traces/trace-scenario.ts";
export {
  OperationTraceError,
  parseOperationTrace,
  type OperationTraceOptions,
  type TracedOperation,
} from "./traces/operation-trace.ts";
export { DEFAULT_NAMES, type TraceColumn } from "./traces/columns.ts";
export type { TimeUnit } from "./traces/time-text.ts";
export { traceClients, type TraceClientsOptions } from "./traces/trace-clients.ts";
export { bankClients, type BankOptions } from "./workloads/bank.ts";
export { compareAndSetClients, type CompareAndSetOptions } from "./workloads/compare-and-set.ts";
export { counterClients, type CounterOptions } from "./workloads/counter.ts";
export type { ClientsOptions, Range, ReadRole } from "./workloads/draw.ts";
export { keyChooser, type KeyChooser, type KeyDistribution } from "./workloads/key-chooser.ts";
export { listAppendClients, type ListAppendOptions } from "./workloads/list-append.ts";
export {
  canaryClient,
  reader,
  registerClients,
  writer,
  type CanaryOptions,
  type ReaderOptions,
  type RegisterOptions,
  type RegisterWeights,
  type WriterOptions,
} from "./workloads/register.ts";
import { expandDesignName } from "./definition/short-names.ts";
export { scanClients, type ScanOptions } from "./workloads/scan.ts";
export { setClients, type SetOptions } from "./workloads/set.ts";
export { ycsbClients, type YcsbOptions, type YcsbWorkload } from "./workloads/ycsb.ts";

/**
 * Creates a fast-check arbitrary for the plans of a scenario on a topology. Missing fields of the scenario get their
 * defaults.
 */
export function planArbitrary(scenario: ScenarioFile, topology: string): Arbitrary<Plan> {
  const fields = { name: 0, summary: 0, claims: 0, expectations: 0, plan: 0, drawsSettings: 0, illustrate: 0 };
  // The scenario's own functions may read further fields.
  checkKeys("the scenario", scenario, fields, { strict: false });
  const [complete, id] = [completeScenario(scenario), expandDesignName(topology)];
  const design = topologyNamed(id);
  return planArbitraryOf(design === undefined ? complete : fitToDesign(complete, design), id);
}
