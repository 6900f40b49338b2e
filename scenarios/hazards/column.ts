/**
 * A design's timers are its own, so no single length of a fault suits all designs. The seeds of a column therefore take
 * turns with faults that end before the shortest timer, that outlast the longest one, and that lie in between.
 */
import { defineScenario, MILLISECOND, SECOND } from "../kit.ts";
import type { DrawnPlan, Duration, Scenario } from "../kit.ts";
import type { Streams } from "./busy-cluster.ts";

/** The timers that every column covers. The defaults of most real systems lie in this range. */
export const TIMERS = { shortest: 100 * MILLISECOND, longest: 30 * SECOND } as const;

/** What the plans of a column must know about a design. */
export interface DesignTraits {
  /** At least the longest of {@link TIMERS}. */
  readonly longestTimer: Duration;
  readonly replicas: number;
}

const DEFAULT_TRAITS: DesignTraits = { longestTimer: TIMERS.longest, replicas: 2 };

/** The scenario of a column. Its own plans are for three nodes that declare no longer timer. */
export interface Column extends Scenario {
  fitTo(traits: DesignTraits): Scenario;
}

interface ColumnDefinition extends Omit<Parameters<typeof defineScenario>[0], "plan"> {
  readonly plan: (random: Streams, seed: number, traits: DesignTraits) => DrawnPlan;
}

export function defineColumn({ plan, ...rest }: ColumnDefinition): Column {
  const fitTo = (traits: DesignTraits): Scenario =>
    defineScenario({ ...rest, plan: (random, seed = 1) => plan(random, seed, traits) });
  return { ...fitTo(DEFAULT_TRAITS), fitTo };
}

/** Returns the length of a fault during which every timer ends, even one that starts late or is checked seldom. */
export function outlast({ longestTimer }: DesignTraits): Duration {
  return longestTimer + Math.floor(longestTimer / 10);
}

/** Returns times below `end` that grow by a constant ratio, so that short and long timers get equally many of them. */
export function onLogScale(first: Duration, end: Duration, ratio: number): Duration[] {
  const times: Duration[] = [];
  for (let time = first; time < end; time = Math.ceil(time * ratio)) times.push(time);
  return times;
}

/** Postpones the healing and the limit of a plan until its faults have ended. */
export function lastingUntil(end: Duration, plan: DrawnPlan): DrawnPlan {
  const { healing = { after: 0, core: 0 }, limit } = plan;
  return { ...plan, limit: limit + end, healing: { ...healing, notBefore: end, after: healing.after + end } };
}
