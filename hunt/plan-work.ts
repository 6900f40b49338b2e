/** Estimates what a plan of a real program costs, before it runs and without a clock, so that every machine agrees. */
import { definitionOf } from "../runs/faults/fault-table.ts";
import type { PlannedFault } from "../runs/faults/fault.ts";
import type { ClientPlan, Plan } from "../runs/plans/plan.ts";
import { total } from "../runs/results/tested.ts";
import { SECOND } from "../host/time.ts";
import type { TrafficProfile } from "../scenarios/profile/traffic-profile.ts";

/**
 * Loading a program takes no simulated time, so it causes hardly any event. It costs about as much as this many: 100
 * for a small server in C, 200 in Python, and 400 in Java. A script for Node stays compiled.
 */
const EVENTS_OF_LOADING = { ofProgram: 200, ofScript: 10 };
/** A large value costs about one further event for this many bytes. */
const BYTES_PER_EVENT = 2048;

/** Returns the work of a plan, in events of the simulation. */
export function countWork(plan: Plan, nodes: number, traffic: TrafficProfile, isScript = false): number {
  // A step that only repeats a failed one is mostly left out.
  const steps = plan.clients.flatMap((client) => client.steps).filter(({ untilSuccess }) => untilSuccess !== true);
  const operations = steps.map(({ operation }) => operation);
  // The end of a run reads each key once more.
  const keys = new Set(operations.flatMap((operation) => ("key" in operation ? operation.key : [])));
  const bytes = total(operations, (operation) => ("bytes" in operation ? operation.bytes : 0));
  const starts = nodes + total(plan.faults, (fault) => countRestarts(fault, nodes));
  const { after = plan.limit, notBefore = 0 } = plan.healing ?? {};
  const duration = Math.min(after, Math.max(notBefore, ...plan.clients.map(measureWaits)));
  return Math.ceil(
    starts * (EVENTS_OF_LOADING[isScript ? "ofScript" : "ofProgram"] + traffic.eventsOfStart / nodes) +
      (operations.length + keys.size) * traffic.eventsPerOperation +
      bytes / BYTES_PER_EVENT +
      (duration / SECOND) * traffic.eventsPerIdleSecond,
  );
}

function countRestarts({ fault, on, afterPrevious }: PlannedFault, nodes: number): number {
  if (definitionOf(fault.kind).crash !== true) return 0;
  const hosts = Math.min(on.count ?? 1, nodes);
  // A fault that waits for another one often never hits.
  return afterPrevious === true ? hosts / 2 : hosts;
}

/** Returns the time at which a client would end if its operations took none. */
function measureWaits({ steps }: ClientPlan): number {
  return steps.reduce((time, { at = 0, wait }) => Math.max(time, at) + wait, 0);
}
