import type { Duration } from "../host/time.ts";
import type { Plan } from "./plans/plan.ts";
import type { RunReport } from "./run.ts";
import type { Finding } from "./scenario.ts";
import { identityOf, isSameFinding, type FindingIdentity } from "./judge/naming/finding-identity.ts";

/**
 * Finds the moment at which a failure became likely. The run is repeated up to a moment, and then continued with other
 * random numbers. If most of these continuations ("futures") fail too, the cause lies before that moment.
 */

/** A moment of the failing run, and how many of its other futures fail in the same way. */
export interface TriedMoment {
  readonly at: Duration;
  readonly futures: number;
  readonly failed: number;
}

export interface Cause {
  /** The moments of the first, coarse pass and the two moments of `turn`, in order of time. */
  readonly curve: readonly TriedMoment[];
  /**
   * The last moment before the failure became likely, and the first one after; undefined if no moment made a
   * difference.
   */
  readonly turn: readonly [before: TriedMoment, after: TriedMoment] | undefined;
  /** Whether the search was stopped. The curve then has only the moments that it had finished. */
  readonly cutShort: boolean;
}

/** The part of a failing run in which the cause is searched. */
export interface CauseSpan {
  /** When the failing run went from preparing to real work, and when the failure showed. */
  readonly from: Duration;
  readonly to: Duration;
  /** When faults hit: the moments right before and after them are tried too. */
  readonly injections: readonly Duration[];
}

export interface CauseOptions extends CauseSpan {
  /** The number of futures for each moment. */
  readonly futures: number;
  /**
   * Runs groups of plans, and returns for each group how many fail in the same way; undefined for a group of which some
   * did not run, because the search was stopped.
   */
  readonly countFailing: (groups: readonly (readonly Plan[])[]) => Promise<readonly (number | undefined)[]>;
}

/** Moments at equal distances, besides those around faults. */
const EVEN_MOMENTS = 12;
const MAX_INJECTIONS = 4;
/** How often the time in which the failure became likely is looked at more closely, and at how many moments. */
const REFINEMENTS = 2;
const CLOSER_MOMENTS = 6;
/** The least rise in the share of failing futures, between neighbouring moments, that is reported as the cause. */
const CLEAR_RISE = 0.35;
/**
 * The least rise in standard deviations. If failure is equally likely at all moments, chance produces such a rise in at
 * most one search of twenty.
 */
const CERTAIN_RISE = 2.8;

/** @param shownAt when the failure showed, if the trace tells */
export function spanOf(
  { faults, faultsFrom = 0, healedAt, time }: Pick<RunReport, "faults" | "faultsFrom" | "healedAt" | "time">,
  shownAt: Duration | undefined,
): CauseSpan {
  const to = shownAt ?? healedAt ?? time;
  return { from: Math.min(faultsFrom, to), to, injections: faults.flatMap(({ injection }) => injection?.from ?? []) };
}

/**
 * Runs a plan, and returns the run that shows its findings, with its plan. That is another run if they show only
 * without the faults that went beyond the fault model.
 */
export async function failingRun<Report extends Pick<RunReport, "shownBy">>(
  plan: Plan,
  run: (plan: Plan) => Promise<Report>,
): Promise<{ readonly plan: Plan; readonly report: Report }> {
  const report = await run(plan);
  const { shownBy } = report;
  return shownBy === undefined ? { plan, report } : { plan: shownBy, report: await run(shownBy) };
}

/** Returns whether another future has the same finding as the failing run. */
export function failsAlike(
  { verdict, identities = [] }: Pick<RunReport, "verdict"> & { readonly identities?: readonly FindingIdentity[] },
  finding: Finding,
): boolean {
  return verdict === "violated" && identities.some((each) => isSameFinding(each, identityOf(finding)));
}

/** Tries other futures of a failing run. @param plan the plan of the failing run */
export async function findCause(plan: Plan, options: CauseOptions): Promise<Cause> {
  const { from, to, injections, futures, countFailing } = options;
  let curve: readonly TriedMoment[] = [];
  /** Tries some moments. @returns false if the search was stopped */
  const probe = async (times: readonly Duration[]): Promise<boolean> => {
    const fresh = [...new Set(times)].filter((time) => curve.every(({ at }) => at !== time));
    const failed = await countFailing(
      fresh.map((at) => Array.from({ length: futures }, (_, salt) => ({ ...plan, branch: { at, salt } }))),
    );
    const seen = fresh.flatMap((at, index) => {
      const count = failed[index];
      return count === undefined ? [] : [{ at, futures, failed: count }];
    });
    curve = [...curve, ...seen].sort((a, b) => a.at - b.at);
    return seen.length === fresh.length;
  };
  const around = injections.filter((injection) => injection > from && injection < to).slice(-MAX_INJECTIONS);
  let isWhole = await probe([
    ...evenly(from, to, EVEN_MOMENTS),
    ...around.flatMap((injection) => [injection - 1, injection + 1]),
  ]);
  const overview = curve;
  let turn = steepest(curve);
  for (let closer = 0; closer < REFINEMENTS && turn !== undefined && isWhole; closer++) {
    const [{ at: first }, { at: last }] = turn;
    isWhole = await probe(evenly(first, last, CLOSER_MOMENTS + 2));
    turn = steepest(curve.filter(({ at }) => at >= first && at <= last)) ?? turn;
  }
  const shown = curve.filter((moment) => overview.includes(moment) || turn?.includes(moment) === true);
  return { curve: shown, turn, cutShort: !isWhole };
}

function evenly(from: Duration, to: Duration, count: number): Duration[] {
  return Array.from({ length: count }, (_, index) => from + Math.round(((to - from) * index) / (count - 1)));
}

export function shareOf({ failed, futures }: TriedMoment): number {
  return failed / futures;
}

/** Returns the two neighbouring moments between which the failure became likely. */
function steepest(curve: readonly TriedMoment[]): readonly [TriedMoment, TriedMoment] | undefined {
  let found: readonly [TriedMoment, TriedMoment] | undefined;
  let max = 0;
  for (const [index, after] of curve.entries()) {
    const before = curve[index - 1];
    if (before === undefined || !isClearRise(before, after)) continue;
    const rise = shareOf(after) - shareOf(before);
    if (rise < max) continue;
    max = rise;
    found = [before, after];
  }
  return found;
}

function isClearRise(before: TriedMoment, after: TriedMoment): boolean {
  const rise = shareOf(after) - shareOf(before);
  const share = (before.failed + after.failed) / (before.futures + after.futures);
  const variance = share * (1 - share) * (1 / before.futures + 1 / after.futures);
  return rise >= CLEAR_RISE && rise * rise >= CERTAIN_RISE * CERTAIN_RISE * variance;
}
