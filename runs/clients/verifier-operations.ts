/** Plans the verifier's operations: the probe that shows whether a cluster works, and the final reads. */
import { keysOf } from "../../topologies/operations/operation.ts";
import { ADAPTER_CHECK_KEYS } from "../../topologies/definition/real-program.ts";
import type { ClientPlan, ClientWorkload, PlannedOperation } from "../plans/plan.ts";
import { WORKLOADS, type WorkloadEntry } from "../plans/workload-table.ts";
import type { WorkloadRun } from "../workloads/workload-run.ts";
import type { Caller } from "./operation-log.ts";
import type { UsedKeys, VerifierSurroundings } from "./verification.ts";

export interface FinalRead {
  readonly workload: ClientWorkload;
  readonly operation: PlannedOperation;
}

/**
 * Returns the keys that the listed steps of clients use. A step may delete a key of the adapter check, but nobody may read
 * it, because its value is in no history.
 */
export function keysOfSteps(clients: readonly Pick<ClientPlan, "workload" | "steps">[]): UsedKeys {
  const keys = new Map<ClientWorkload, Set<string>>();
  for (const { workload, steps } of clients) {
    const known = keys.get(workload) ?? new Set<string>();
    keys.set(workload, known);
    for (const { operation } of steps) for (const key of keysOf(operation)) known.add(key);
    for (const key of ADAPTER_CHECK_KEYS) known.delete(key);
  }
  return keys;
}

export function finalReads(surroundings: VerifierSurroundings): FinalRead[] {
  return [...surroundings.used()].flatMap(([workload, known]) => readsOf(workload, [...known].sort(), surroundings));
}

export function readsOf(
  workload: ClientWorkload,
  keys: readonly string[],
  surroundings: VerifierSurroundings,
): FinalRead[] {
  // A plan may have clients of a workload that the design lacks, and they have no steps left.
  const reads = keys.length === 0 ? [] : definitionOf(workload, surroundings).reads(keys);
  return reads.map((operation) => ({ workload, operation }));
}

export function callerOf(workload: ClientWorkload, { processOf }: VerifierSurroundings): Caller {
  return { process: processOf(workload), by: "verifier", workload };
}

/** Returns a change that disturbs no checker. @param number tells the probes apart */
export function probeOf(surroundings: VerifierSurroundings, number: number): PlannedOperation {
  const { probed, used } = surroundings;
  return definitionOf(probed, surroundings).probe(number, () => used().get(probed) ?? []);
}

function definitionOf(
  workload: ClientWorkload,
  { custom }: VerifierSurroundings,
): Pick<WorkloadEntry, "reads" | "probe"> {
  return workload === "custom" ? (custom as WorkloadRun) : WORKLOADS[workload];
}
