/** What some run of a real program must do, because its user takes it for done. report/limits.ts names what none did. */
import type { CompiledProgram } from "../../topologies/definition/compiled-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { listPerformedActions, type FaultReport } from "../faults/fault-report.ts";
import { accessesOf } from "../plans/operation-table.ts";
import type { Plan } from "../plans/plan.ts";
import type { GoalCount, GoalKind, PromiseCount, StorageCount } from "./tested.ts";

/** The part of a judged run that shows which goals it has reached. */
export interface RunWithGoals {
  readonly topology: Topology;
  readonly plan: Plan;
  readonly promises: readonly PromiseCount[];
  readonly operations: readonly RecordedOperation[];
  readonly faults: readonly FaultReport[];
  readonly storage?: readonly StorageCount[];
  /** The nodes that keep their data on other nodes. */
  readonly applications?: readonly string[] | undefined;
  /** Whether a client's value was found on any disk; undefined if the run has not looked. */
  readonly seesValues?: boolean | undefined;
  /** See `ProgramRun.judgeUnknownOutcomes`. */
  readonly hasFewUnknownOutcomes?: ReadonlyMap<string, boolean> | undefined;
}

/** Lists the goals that apply to a run, each with the count 1 if the run has reached it. */
export function countGoals(program: CompiledProgram, run: RunWithGoals): GoalCount[] {
  const { topology, plan, faults, promises, operations, storage = [], applications = [], seesValues } = run;
  const injected = faults.flatMap(({ planned, fate }) => (fate === "fired" ? planned.fault.kind : []));
  const performed = listPerformedActions(faults);
  // The replication of an application's database is not what its users want tested.
  const isCluster = applications.length === 0 && topology.place(plan.cluster).nodes.length > 1;
  const replicas = isCluster && storage.length > 1 ? storage.map(({ name }) => name) : [];
  const hasCompared =
    promises.some(({ property, status }) => property === "converges" && status === "judged") ||
    readsKeyAtSeveral(operations, replicas);
  return [
    ...(program.declaredFaults ?? []).map((kind) => goal("declared-faults", kind, injected.includes(kind))),
    ...topology.actions.map(({ name }) => goal("actions", name, performed.includes(name))),
    ...[...(run.hasFewUnknownOutcomes ?? [])].map(([op, areFew]) => goal("results", op, areFew)),
    ...replicas.map((node) => goal("replicas", node, hasCompared)),
    ...(isCluster && program.lacksLeads === true ? [goal("elections", "leads", false)] : []),
    ...(seesValues === undefined ? [] : replicas.map((node) => goal("copies", node, seesValues))),
  ];
}

function goal(kind: GoalKind, name: string, isReached: boolean): GoalCount {
  return { kind, name, count: Number(isReached) };
}

function readsKeyAtSeveral(operations: readonly RecordedOperation[], nodes: readonly string[]): boolean {
  const firstNodes = new Map<string, string>();
  for (const operation of operations) {
    const { node = "", outcome, readOnly } = operation;
    if (outcome !== "ok" || !readOnly || !nodes.includes(node)) continue;
    for (const { key } of accessesOf(operation)) {
      if ((firstNodes.get(key) ?? node) !== node) return true;
      firstNodes.set(key, node);
    }
  }
  return false;
}
