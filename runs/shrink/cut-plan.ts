import type { RecordedOperation } from "../clients/operation-log.ts";
import type { ClientPlan, ClientStep, Plan } from "../plans/plan.ts";
import type { RunReport } from "../run.ts";

/**
 * Removes from a plan the operations and faults that began after a given time of its run, or that never began. The run stays the same up to
 * that time, so a race condition survives this cut, whereas most other cuts shift the timing and lose the race.
 */
export function cutPlanAfter(plan: Plan, { operations, faults }: RunReport, time: number): Plan {
  const later = new Set(
    faults.flatMap(({ planned, injection }) => ((injection?.from ?? Infinity) > time ? planned : [])),
  );
  return {
    ...plan,
    clients: plan.clients.map((client, place) => {
      const count = countBegunSteps(client, place, operations, time);
      // A client without steps would not wait for its first one, and that would change the order of earlier events.
      return { ...client, steps: client.steps.slice(0, Math.max(1, count)) };
    }),
    faults: plan.faults.filter((fault) => !later.has(fault)),
  };
}

/** Returns how many steps a client had begun or skipped by a true time. A step whose aim never came has no operation. */
export function countBegunSteps(
  { steps }: ClientPlan,
  process: number,
  operations: readonly RecordedOperation[],
  time: number,
): number {
  let count = 0;
  for (const { op, key, ...begun } of operations) {
    if (begun.by !== "client" || begun.process !== process || begun.invoked > time) continue;
    const isOwn = ({ operation }: ClientStep): boolean =>
      operation.op === op && (!("key" in operation) || operation.key === key);
    // One step of a user's workload may make several calls.
    count += 1 + Math.max(0, steps.slice(count).findIndex(isOwn));
  }
  return count;
}
