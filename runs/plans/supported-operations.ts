/** Fits the clients of a plan to the operations that a design declares; see `Topology.operations`. */

import { isReadOnly, type ClientOperation } from "../../topologies/operation.ts";
import type { Topology } from "../../topologies/topology.ts";
import { WORKLOAD_KINDS, type ClientPlan, type ClientStep, type Plan, type WorkloadKind } from "./plan.ts";
import { WORKLOADS } from "./workload-table.ts";

type OperationName = ClientOperation["op"];
type Declared = Pick<Topology, "operations">;

/** Returns the workloads that a design can run, at least in part. */
export function supportedWorkloads(design: Declared): WorkloadKind[] {
  return WORKLOAD_KINDS.filter((workload) => undeclared(WORKLOADS[workload].needs, design).length === 0);
}

/** Returns the operations for lack of which nothing of a plan can run on a design; none if something can. */
export function missingOperations({ clients, load }: Plan, design: Declared): OperationName[] {
  if (load !== undefined) return undeclared(WORKLOADS.register.needs, design);
  if (clients.some((client) => client.steps.some(supportOf(client, design)))) return [];
  const needed = clients.flatMap(({ workload, steps }) => [
    ...WORKLOADS[workload].needs,
    ...steps.map(({ operation }) => operation.op),
  ]);
  return undeclared([...new Set(needed)], design);
}

/**
 * Removes the steps that a design does not support. Their pauses stay, so that clients are still busy when the faults
 * strike. So do clients without any step left, because their places in the plan name them in histories.
 */
export function supportedPlan(plan: Plan, design: Declared): Plan {
  if (design.operations === undefined) return plan;
  const clients = plan.clients.map((client) => {
    const isSupported = supportOf(client, design);
    const steps: ClientStep[] = [];
    let wait = 0;
    for (const step of client.steps) {
      wait += step.wait;
      if (!isSupported(step)) continue;
      steps.push({ ...step, wait });
      wait = 0;
    }
    return { ...client, steps };
  });
  return { ...plan, clients };
}

/** Returns the operations of the steps that {@link supportedPlan} removes. */
export function unsupportedSteps(
  { clients }: Plan,
  design: Declared,
): { readonly op: OperationName; readonly readOnly: boolean }[] {
  if (design.operations === undefined) return [];
  return clients.flatMap((client) => {
    const isSupported = supportOf(client, design);
    const removed = client.steps.filter((step) => !isSupported(step));
    return removed.map(({ operation }) => ({ op: operation.op, readOnly: isReadOnly(operation) }));
  });
}

function supportOf({ workload }: ClientPlan, design: Declared): (step: ClientStep) => boolean {
  if (undeclared(WORKLOADS[workload].needs, design).length > 0) return () => false;
  return ({ operation }) => design.operations?.includes(operation.op) ?? true;
}

function undeclared(needed: readonly OperationName[], { operations }: Declared): OperationName[] {
  return operations === undefined ? [] : needed.filter((op) => !operations.includes(op));
}
