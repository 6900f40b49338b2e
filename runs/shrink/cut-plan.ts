import type { Plan } from "../plans/plan.ts";
import type { RunReport } from "../run.ts";

/**
 * Leaves out the operations and faults that began after a true time in the plan's run, or never. What happened before stays as it
 * was, so a race survives this cut, although it seldom survives any other.
 */
export function cutPlanAfter(plan: Plan, { operations, faults }: RunReport, time: number): Plan {
  const begun = operations.filter(({ by, invoked }) => by === "client" && invoked <= time);
  const later = new Set(faults.flatMap(({ planned, strike }) => ((strike?.from ?? Infinity) > time ? planned : [])));
  return {
    ...plan,
    clients: plan.clients.map((client, place) => {
      const count = begun.filter(({ process }) => process === place).length;
      // A client without steps would not wait for its first one, and that would change the order of earlier events.
      return { ...client, steps: client.steps.slice(0, Math.max(1, count)) };
    }),
    faults: plan.faults.filter((fault) => !later.has(fault)),
  };
}
