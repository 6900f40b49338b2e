import type { Plan } from "../plans/plan.ts";
import { listKeys } from "./cut-by-time-and-key.ts";

/** Whether a plan looks like an item of the checklist that tries several requests of an application, one after another. */
export function hasRounds({ clients, faults }: Plan): boolean {
  const isTimed = clients.every(({ steps }) => steps.every(({ at }) => at !== undefined));
  return isTimed && faults.length > 1 && faults.every(({ on }) => on.role === "application");
}

/**
 * Shrinks a plan that consists of rounds, each with its own key and its own fault, to the round of one key, and moves that round to the
 * start. Example: if the third of ten rounds fails, only its requests and its fault remain, which does nearly all the shrinking.
 *
 * @returns undefined if no fault would be left out
 */
export function isolateKey(plan: Plan, key: string): Plan | undefined {
  const steps = plan.clients.flatMap((client) => client.steps);
  const times = steps.filter((step) => listKeys(step).includes(key)).map(({ at = 0 }) => at);
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const isKept = ({ at = 0 }: { readonly at?: number }): boolean => at >= from && at <= to;
  if (times.length === 0 || plan.faults.every(isKept)) return undefined;
  const { healing } = plan;
  return {
    ...plan,
    clients: plan.clients.map((client) => ({
      ...client,
      steps: client.steps.filter(isKept).map(({ at = 0, ...step }) => ({ ...step, at: at - from })),
    })),
    faults: plan.faults.filter(isKept).map(({ at, until, ...fault }) => ({
      ...fault,
      at: at - from,
      ...(until !== undefined && { until: until - from }),
    })),
    ...(healing?.notBefore !== undefined && {
      healing: { ...healing, notBefore: Math.min(healing.notBefore, to - from) },
    }),
  };
}
