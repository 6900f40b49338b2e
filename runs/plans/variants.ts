/**
 * A shrunk plan only just fails, so a change of a design's timing can make it pass although the bug is still there. Its
 * variants have the same operations and faults, at other times.
 */
import type { RandomStream } from "../../host/random.ts";
import type { Duration } from "../../host/time.ts";
import { NamedStream } from "../../sim/random.ts";
import type { PlannedFault } from "../faults/fault.ts";
import type { ClientPlan, HealingPlan, Plan } from "./plan.ts";

/** The number of variants that are tried when a case passes. */
export const DEFAULT_VARIANTS = 40;

/** Maps a time of a plan to the time of its variant. A later time never becomes an earlier one. */
type Retime = (time: Duration) => Duration;

/**
 * By how many percent variants change, in turn, the pace of the whole plan, and each interval between the starts and
 * ends of its faults. The first follows a changed timeout, and the second a timer that has moved against one fault.
 */
const SPREADS = [
  { whole: 0, interval: 0 },
  { whole: 30, interval: 0 },
  { whole: 0, interval: 30 },
  { whole: 30, interval: 50 },
] as const;

/** No spread makes a plan this many times as long. */
const LIMIT_FACTOR = 2;

/** Returns a variant of a plan. It depends only on the plan and on its number, which counts from 1. */
export function drawVariant(plan: Plan, number: number): Plan {
  const random = new NamedStream(`${plan.seed}/${plan.salt ?? 0}/variant/${number}`);
  const salted = { ...plan, salt: random.uint32() };
  // A load draws its own times, which would not move with those of the faults.
  if (plan.load !== undefined) return salted;
  const { whole, interval } = SPREADS[(number - 1) % SPREADS.length] ?? SPREADS[0];
  const pace = drawFactor(random, whole);
  const retime = stretchIntervals(plan.faults, () => pace * drawFactor(random, interval));
  return {
    ...salted,
    clients: plan.clients.map((client) => retimeClient(client, retime)),
    faults: plan.faults.map((fault) => retimeFault(fault, retime, pace)),
    ...(plan.healing && { healing: retimeHealing(plan.healing, retime) }),
    limit: plan.limit * LIMIT_FACTOR,
  };
}

function drawFactor(random: RandomStream, percent: number): number {
  return 1 + random.between(-100 * percent, 100 * percent) / 10_000;
}

/** Stretches each interval between the starts and ends of faults by a factor of its own. */
function stretchIntervals(faults: readonly PlannedFault[], nextFactor: () => number): Retime {
  const starts = [...new Set([0, ...faults.flatMap(({ at, lasts }) => [at, at + lasts])])].sort((a, b) => a - b);
  const intervals = starts.map((from, place) => ({ from, to: starts[place + 1] ?? Infinity, factor: nextFactor() }));
  return (time) => {
    let sum = 0;
    for (const { from, to, factor } of intervals) {
      if (from < time) sum += Math.ceil((Math.min(time, to) - from) * factor);
    }
    return sum;
  };
}

function retimeFault(fault: PlannedFault, retime: Retime, pace: number): PlannedFault {
  const { at, lasts, until, trigger } = fault;
  const times = { at: retime(at), lasts: retime(at + lasts) - retime(at) };
  const moved = { ...fault, ...times, ...(until !== undefined && { until: retime(until) }) };
  if (trigger?.delay === undefined) return moved;
  return { ...moved, trigger: { ...trigger, delay: Math.round(trigger.delay * pace) } };
}

function retimeHealing(healing: HealingPlan, retime: Retime): HealingPlan {
  const { after, notBefore } = healing;
  return { ...healing, after: retime(after), ...(notBefore !== undefined && { notBefore: retime(notBefore) }) };
}

function retimeClient(client: ClientPlan, retime: Retime): ClientPlan {
  // A plan does not say how long operations take, so this is the earliest time of each step.
  let due = 0;
  const steps = client.steps.map((step) => {
    const from = Math.max(due, step.at ?? 0);
    due = from + step.wait;
    const aim = step.aim && { aim: { ...step.aim, until: retime(step.aim.until) } };
    return { ...step, ...(step.at !== undefined && { at: retime(step.at) }), ...aim, wait: retime(due) - retime(from) };
  });
  return { ...client, steps };
}
