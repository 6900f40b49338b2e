/**
 * Shrinks a plan whose steps have fixed times by removing spans of time and whole keys. The cost of a cluster's run depends on its length
 * and its number of keys, not on its number of steps. Example: removing seconds 10 to 20 moves a crash at 25 s to 15 s.
 */
import type { Duration } from "../../host/time.ts";
import { keysOf } from "../../topologies/operations/operation.ts";
import type { PlannedFault } from "../faults/fault.ts";
import { toClientOperation } from "../plans/operation-table.ts";
import type { ClientStep, Plan } from "../plans/plan.ts";
import type { Dimension, PlanItem } from "./items.ts";

/** Returns the time from when the cluster is ready until the healing; 0 if the plan follows no clock. */
export function measureLength({ healing, clients, faults }: Plan): Duration {
  const isTimed = clients.every(({ steps: [first] }) => first === undefined || first.at !== undefined);
  return isTimed && faults.every(({ fromStart }) => fromStart !== true) ? (healing?.notBefore ?? 0) : 0;
}

/** Leaves out a stretch of time, with the steps and faults that lie within it. All that follows comes earlier. */
export function withoutStretch(plan: Plan, from: Duration, to: Duration): Plan {
  const move = (time: Duration): Duration => (time <= from ? time : Math.max(from, time - (to - from)));
  const isWithin = (start: Duration, end: Duration): boolean => start >= from && start < to && end <= to;
  const moveFault = ({ at, lasts, until, ...fault }: PlannedFault): PlannedFault =>
    // A fault that waits for a step lasts from that step, which may come after the stretch.
    until === undefined
      ? { ...fault, at: move(at), lasts: move(at + lasts) - move(at) }
      : { ...fault, at: move(at), lasts, until: move(until) };
  const moveStep = ({ at, aim, ...step }: ClientStep): ClientStep => ({
    ...(at !== undefined && { at: move(at) }),
    ...step,
    ...(aim && { aim: { ...aim, until: move(aim.until) } }),
  });
  const { clients, healing } = keepSteps(plan, ({ aim }, at) => !isWithin(at, aim?.until ?? at));
  return {
    ...plan,
    clients: clients.map((client) => ({ ...client, steps: client.steps.map(moveStep) })),
    faults: plan.faults.filter(({ at, lasts, until = at + lasts }) => !isWithin(at, until)).map(moveFault),
    ...(healing && { healing: { ...healing, notBefore: move(healing.notBefore ?? 0), after: move(healing.after) } }),
  };
}

/** Keeps some steps, each at its time. @param isKept gets the `at` of the step, or else of the latest one before it */
export function keepSteps(plan: Plan, isKept: (step: ClientStep, at: Duration) => boolean): Plan {
  const clients = plan.clients.map((client) => {
    let [at, keptAt] = [0, -1];
    const steps = client.steps.flatMap((step) => {
      at = step.at ?? at;
      if (!isKept(step, at)) return [];
      const timed = at === keptAt ? step : { at, ...step };
      keptAt = at;
      return timed;
    });
    return { ...client, steps };
  });
  const busy = clients.filter(({ steps }) => steps.length > 0);
  return { ...plan, clients: busy.length > 0 ? busy : clients.slice(0, 1) };
}

/** Reduces a plan to these items, each at its time. */
export function keepItems(plan: Plan, items: readonly PlanItem[]): Plan {
  const kept = new Set(items.map((item) => (item.kind === "fault" ? item.fault : item.step)));
  return { ...keepSteps(plan, (step) => kept.has(step)), faults: plan.faults.filter((fault) => kept.has(fault)) };
}

export function listKeys({ operation }: ClientStep): readonly string[] {
  return keysOf(toClientOperation(operation));
}

/** Counts from the end, because all that comes before a cut happens as it did. Finer cuts would seldom pay for their runs. */
export const TIME: Dimension = {
  maxParts: 8,
  measure: measureLength,
  without: (plan, from, to) => withoutStretch(plan, Math.max(0, measureLength(plan) - to), measureLength(plan) - from),
};

export const FAULTS: Dimension = {
  measure: ({ faults }) => faults.length,
  without: (plan, from, to) => ({
    ...plan,
    faults: plan.faults
      .toReversed()
      .toSpliced(from, to - from)
      .reverse(),
  }),
};

/** One client may serve many keys, so a range of steps would seldom match a key. */
export const KEYS: Dimension = {
  measure: (plan) => listAllKeys(plan).length,
  without(plan, from, to) {
    const keys = listAllKeys(plan).slice(from, to);
    return keepSteps(plan, (step) => !listKeys(step).some((key) => keys.includes(key)));
  },
};

function listAllKeys({ clients }: Plan): string[] {
  return [...new Set(clients.flatMap(({ steps }) => steps.flatMap(listKeys)))];
}
