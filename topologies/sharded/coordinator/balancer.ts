import { compareKeys } from "../../operations/key-order.ts";
import { contains, type Route, type RouteTable } from "../route-table.ts";
import type { MapRequest } from "./shard-map.ts";

/** Requests for each token since the last sample, most requested first. */
export type TokenLoads = readonly (readonly [token: string, count: number])[];

/** What the balancer recommends after a sample of the load. */
export type Advice =
  | MapRequest
  /** One key makes up most of its range's load: a split does not help, and the key stays as hot wherever it moves. */
  | { readonly change: "none"; readonly hotKey: string };

/**
 * Two neighbours are merged only if each has less than a tenth of a hot range's load. Otherwise a fresh split would be
 * merged again at once.
 */
export const COLDER = 10;
/** Consecutive samples in which a range must be hot, or cold, before it is split or merged. */
const SAMPLES = 3;
/** If one token has more than this share of a range's requests, the range has a hot key. */
const DOMINANT_SHARE = 0.5;
/**
 * A range is moved only if the loads of the busiest and the least busy group differ by this share of the higher one.
 */
const TOLERANCE = 0.5;

/**
 * Decides how to balance the load: splits hot ranges, moves ranges from the busiest group to the least busy one, and
 * merges neighbours that have been cold for a while. Makes one change at a time. Splits and merges wait for several
 * samples in a row, so that short peaks change nothing.
 */
export class Balancer {
  /** Consecutive samples in which a range was hot, or cold, by the range's first token. */
  private hot = new Map<string, number>();
  private cold = new Map<string, number>();
  private readonly max: number;

  /** @param max requests for a range between two samples; a range with more is hot */
  constructor(max: number) {
    this.max = max;
  }

  /**
   * @param groups all groups that can own data
   * @param reported the loads that the replicas of these groups reported, in which a token may occur several times
   */
  advise({ routes }: RouteTable, groups: readonly number[], reported: TokenLoads): Advice | undefined {
    const loads = summed(reported);
    const ranges = routes.map((route) => {
      const own = loads.filter(([token]) => contains(route, token));
      return { route, own, load: own.reduce((sum, [, count]) => sum + count, 0) };
    });
    this.hot = streaks(this.hot, ranges, ({ load }) => load > this.max);
    this.cold = streaks(this.cold, ranges, ({ load }) => load < this.max / COLDER);
    const moved = this.move(groups, ranges);
    if (moved !== undefined) return moved;
    const hot = ranges.filter(({ route }) => isLong(this.hot, route)).sort((a, b) => b.load - a.load);
    for (const { route, own, load } of hot) {
      const at = middleOf(own, load);
      if (!isOneKeys(own, load) && at !== undefined && at !== route.from) return { change: "split", at };
    }
    const hotKey = hot.find(({ own, load }) => isOneKeys(own, load))?.own[0]?.[0];
    return hotKey === undefined ? this.merge(routes) : { change: "none", hotKey };
  }

  /** Moves the hottest range that still leaves the busiest group with at least as much load as the least busy one. */
  private move(groups: readonly number[], ranges: readonly Ranged[]): MapRequest | undefined {
    const loadOf = (group: number): number =>
      ranges.reduce((sum, { route, load }) => sum + (route.group === group ? load : 0), 0);
    const ordered = [...groups].sort((a, b) => loadOf(a) - loadOf(b) || a - b);
    const [min, max] = [ordered[0], ordered.at(-1)];
    if (min === undefined || max === undefined) return undefined;
    const difference = loadOf(max) - loadOf(min);
    if (difference < this.max || difference < loadOf(max) * TOLERANCE) return undefined;
    // Moving more than half of the difference would only move the hot spot.
    const movable = ranges.filter(({ route, load }) => route.group === max && load > 0 && load <= difference / 2);
    const best = movable.sort((a, b) => b.load - a.load)[0];
    return best === undefined ? undefined : { change: "move", at: best.route.from, target: min };
  }

  private merge(routes: readonly Route[]): MapRequest | undefined {
    const second = routes.find((route, at) => {
      const before = routes[at - 1];
      return before?.group === route.group && isLong(this.cold, route) && isLong(this.cold, before);
    });
    return second === undefined ? undefined : { change: "merge", at: second.from };
  }
}

interface Ranged {
  readonly route: Route;
  readonly load: number;
}

/** Adds up the requests for each token. */
function summed(reported: TokenLoads): TokenLoads {
  const sums = new Map<string, number>();
  for (const [token, count] of reported) sums.set(token, (sums.get(token) ?? 0) + count);
  return [...sums].sort(([, a], [, b]) => b - a);
}

function streaks(
  before: ReadonlyMap<string, number>,
  ranges: readonly Ranged[],
  isSo: (range: Ranged) => boolean,
): Map<string, number> {
  return new Map(ranges.filter(isSo).map(({ route }) => [route.from, (before.get(route.from) ?? 0) + 1] as const));
}

function isLong(streak: ReadonlyMap<string, number>, { from }: Route): boolean {
  return (streak.get(from) ?? 0) >= SAMPLES;
}

/** Whether one key makes up most of a range's load. */
function isOneKeys([top]: TokenLoads, load: number): boolean {
  return top !== undefined && top[1] > load * DOMINANT_SHARE;
}

/** The token at which half of the load is reached. */
function middleOf(loads: TokenLoads, total: number): string | undefined {
  let before = 0;
  const ordered = [...loads].sort(([a], [b]) => compareKeys(a, b));
  return ordered.find(([, count]) => (before += count) > total / 2)?.[0];
}

/** A change that the balancer has recommended, and what it knew. */
export interface BalancerAdvice {
  readonly advice: Advice;
  readonly table: RouteTable;
  readonly loads: TokenLoads;
  /** A range with more requests than this is hot. */
  readonly hotAbove: number;
}
