/** Fits the clients of a plan to the operations that a design declares; see `Topology.operations`. */

import { isReadOnly } from "../../topologies/operations/operation.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { WORKLOAD_KINDS, type ClientPlan, type ClientStep, type Plan, type WorkloadKind } from "./plan.ts";
import { WORKLOADS } from "./workload-table.ts";
import { nameOfOperation } from "./operation-table.ts";
import { findOperation } from "../../topologies/definition/workload.ts";

type Declared = Pick<Topology, "operations" | "workload">;

/** Returns the workloads that a design can run, at least in part. */
export function supportedWorkloads(design: Declared): WorkloadKind[] {
  return WORKLOAD_KINDS.filter((workload) => undeclared(WORKLOADS[workload].needs, design).length === 0);
}

/** Returns the operations for lack of which nothing of a plan can run on a design; none if something can. */
export function missingOperations({ clients, load }: Plan, design: Declared): string[] {
  if (load !== undefined) return undeclared(WORKLOADS.register.needs, design);
  if (clients.some((client) => client.steps.some(supportOf(client, design)))) return [];
  const missing = clients.flatMap(({ workload, steps }) => {
    const names = steps.map(({ operation }) => nameOfOperation(operation));
    return workload === "custom" ? names : undeclared([...WORKLOADS[workload].needs, ...names], design);
  });
  return [...new Set(missing)];
}

/**
 * Removes the steps that a design does not support. Their pauses stay, so that clients are still busy when the faults
 * hit. So do clients without any step left, because their places in the plan name them in histories.
 */
export function supportedPlan(plan: Plan, design: Declared): Plan {
  if (supportsAll(plan, design)) return plan;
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
export function unsupportedSteps(plan: Plan, design: Declared): { readonly op: string; readonly readOnly: boolean }[] {
  if (supportsAll(plan, design)) return [];
  return plan.clients.flatMap((client) => {
    const isSupported = supportOf(client, design);
    const removed = client.steps.filter((step) => !isSupported(step));
    return removed.map(({ operation }) => ({ op: nameOfOperation(operation), readOnly: isReadOnly(operation) }));
  });
}

function supportsAll({ clients }: Plan, { operations }: Declared): boolean {
  return operations === undefined && clients.every(({ workload }) => workload !== "custom");
}

function supportOf({ workload }: ClientPlan, design: Declared): (step: ClientStep) => boolean {
  if (workload === "custom")
    return ({ operation }) => findOperation(design.workload, nameOfOperation(operation)) !== undefined;
  if (undeclared(WORKLOADS[workload].needs, design).length > 0) return () => false;
  return ({ operation }) => undeclared([operation.op], design).length === 0;
}

function undeclared(needed: readonly string[], { operations }: Declared): string[] {
  return operations === undefined ? [] : needed.filter((op) => !operations.some((declared) => declared === op));
}
