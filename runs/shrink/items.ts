/** Treats a plan as a list of faults and client steps that shrinking can remove, while the remaining steps keep their timing. */
import type { Duration } from "../../host/time.ts";
import type { PlannedFault } from "../faults/fault.ts";
import { expectedOperations } from "../load/load.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { LARGEST_VALUE, type ClientStep, type Plan } from "../plans/plan.ts";
import { isResizable } from "../plans/operation-table.ts";

/** How long an operation takes on average, by client. */
export type Pace = ReadonlyMap<string, Duration>;

const NO_PACE: ReadonlyMap<string, Duration> = new Map();

/** The approximate memory that a memtable needs for an entry in addition to its value. */
const ENTRY_BYTES = 24;

/**
 * Measures how long the operations of each client took in a run, on average. Those that were never answered do not
 * count.
 */
export function paceOf(plan: Plan, operations: readonly RecordedOperation[]): Pace {
  const sums = new Map<string, { time: number; count: number }>();
  for (const { process, invoked, completed } of operations) {
    const client = plan.clients[process];
    if (client === undefined || completed === Infinity) continue;
    const sum = sums.get(client.name) ?? { time: 0, count: 0 };
    sums.set(client.name, { time: sum.time + completed - invoked, count: sum.count + 1 });
  }
  return new Map([...sums].map(([name, { time, count }]) => [name, Math.round(time / count)]));
}

/** Counts the operations and faults of a plan. Of a load, it counts the operations to expect. */
export function planSize(plan: Plan): number {
  const loaded = plan.load === undefined ? 0 : expectedOperations(plan.load);
  return loaded + plan.clients.reduce((sum, client) => sum + client.steps.length, 0) + plan.faults.length;
}

/** Something of a plan of which ranges can be left out, such as its items or its time. */
export interface Dimension {
  readonly measure: (plan: Plan) => number;
  readonly without: (plan: Plan, from: number, to: number) => Plan;
  /** The smallest range is this part of the whole. Default: it has the length 1. */
  readonly maxParts?: number;
}

/** A part of a plan that can be left out by itself. */
export type PlanItem =
  | { readonly kind: "fault"; readonly fault: PlannedFault }
  | { readonly kind: "step"; readonly client: number; readonly step: ClientStep };

/** Lists everything that can be left out. Faults come first: a run without them is easier to follow. */
export function itemsOf(plan: Plan): PlanItem[] {
  return [
    ...plan.faults.map((fault): PlanItem => ({ kind: "fault", fault })),
    ...plan.clients.flatMap(({ steps }, client) => steps.map((step): PlanItem => ({ kind: "step", client, step }))),
  ];
}

/**
 * Reduces a plan to these items. A step waits as long as the steps left out before it would have taken, so that it
 * still happens at the same time. A write grows by the size of the writes left out before it, so that memtables still
 * fill up at the same time. Clients without steps are left out, except that one client always remains.
 */
export function withItems(plan: Plan, items: readonly PlanItem[], pace: Pace = NO_PACE): Plan {
  const kept = new Set(items.map((item) => (item.kind === "fault" ? item.fault : item.step)));
  const clients = plan.clients.map((client) => ({
    ...client,
    steps: remaining(client.steps, kept, pace.get(client.name) ?? 0),
  }));
  const busy = clients.filter((client) => client.steps.length > 0);
  return {
    ...plan,
    clients: busy.length > 0 ? busy : clients.slice(0, 1),
    faults: plan.faults.filter((fault) => kept.has(fault)),
  };
}

function remaining(steps: readonly ClientStep[], kept: ReadonlySet<unknown>, each: Duration): ClientStep[] {
  const left: ClientStep[] = [];
  let wait = 0;
  let bytes = 0;
  for (const step of steps) {
    const { operation } = step;
    if (!kept.has(step)) {
      wait += step.wait + each;
      if (isResizable(operation)) bytes += ENTRY_BYTES + operation.bytes;
      continue;
    }
    // A step with an aim takes its time from the cluster, and not from the steps before it.
    if (step.aim !== undefined) wait = 0;
    if (wait === 0 && (bytes === 0 || !isResizable(operation))) {
      left.push(step);
      continue;
    }
    const grown = isResizable(operation)
      ? { ...operation, bytes: Math.min(LARGEST_VALUE, operation.bytes + bytes) }
      : operation;
    if (isResizable(operation)) bytes = 0;
    left.push({ ...step, wait: step.wait + wait, operation: grown });
    wait = 0;
  }
  return left;
}
