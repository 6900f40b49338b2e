/**
 * The one source of every figure that compares designs. Terminal, page, lessons, claims and docs all ask
 * {@link figureOf}.
 */

import type { Duration } from "../../host/time.ts";
import { maxUnseen, shareInterval, type Interval } from "../../runs/metrics/interval.ts";
import { intervalOf } from "../../runs/metrics/resampling.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { variedSystem, type Variation } from "../costs.ts";
import { lossBoundOf } from "../deployment.ts";
import { SPEED_EXPERIMENTS } from "../experiments.ts";
import { repairOf, repairSettingOf } from "../failures.ts";
import { seedsOf, type Measurements, valuesOf } from "../saved/measurements.ts";
import { FAILURE_KINDS, type FailureKind, type System } from "../system.ts";
import { failoverTimeoutOf, type Setting } from "../timeouts.ts";
import { slowRequestOf, type SeedValues } from "../experiment.ts";
import { DEFINITIONS, rtoOf, type Definition, type FigureId, type Unit } from "./definitions.ts";

/**
 * The minimum number of seeds for a confidence interval and for a comparison. With fewer, the interval would be too
 * narrow.
 */
export const MIN_SEEDS = 6;

export interface SeedValue {
  readonly seed: number;
  readonly value: number;
}

/**
 * Where a figure comes from. All but "simulation" are estimates: "other-load" was measured with another load than the
 * system's, "scaled" was calculated from such a run, and a "formula" has stood in for some or all of the runs.
 */
export type Source = "simulation" | "other-load" | "scaled" | "formula";

/** A figure of a design, with everything needed to say how sure it is. */
export interface Figure {
  readonly id: FigureId;
  readonly unit: Unit;
  readonly better: "lower" | "higher";
  /**
   * The mean of all seeds, or their maximum for a loss and for an outage that lasts until a repair. Infinity if a
   * design can lose all its data.
   */
  readonly value: number;
  readonly source: Source;
  /** The 95 % interval; undefined if there are too few seeds for one. For losses, it is that of their share of runs. */
  readonly interval: Interval | undefined;
  /** The value of every seed, to compare designs on the same seeds. A figure of the formula has none. */
  readonly seeds: readonly SeedValue[];
  /** For losses: the runs that showed one. "0 of 12" leaves room for a share up to `interval.high`. */
  readonly runs: { readonly showing: number; readonly of: number } | undefined;
  /**
   * For an outage: set if its length comes from the system's assumed time for a repair or for an operator's reaction.
   */
  readonly assumes: "repair" | "person" | undefined;
  /**
   * The input that causes the figure, to be shown beside it: a timeout, the replicas' lag, a promised bound, a repair,
   * or an operator's reaction.
   */
  readonly setting: Setting | undefined;
  /** The builds that measured it, each with the day of its last seed. */
  readonly builds: readonly { readonly build: string; readonly date: string }[];
}

/**
 * Calculates a figure from the seeds that have been measured. Returns undefined if an experiment has none yet.
 *
 * @param variation of the cost constants. It has fewer seeds, and changes only throughput and latency under load
 */
export function figureOf(
  id: FigureId,
  topology: Topology,
  measurements: Measurements,
  variation?: Variation,
): Figure | undefined {
  // A design without runs may not fit the system at all, and would then throw when a definition places its nodes.
  const { batches, calculated = [] } = measurements;
  if (![batches, calculated].some((list) => list.some(({ design }) => design === topology.id))) return undefined;
  const system = variedSystem(measurements.system, variation);
  const { unit, from, of, rare }: Definition = DEFINITIONS[id];
  const parts = from(topology, measurements).map((experiment) => {
    const series = {
      design: topology.id,
      experiment,
      variation: SPEED_EXPERIMENTS.includes(experiment) ? variation : undefined,
    };
    const measured = seedsOf(measurements, series);
    const known = measured.length > 0 ? measured.map(({ values }) => values) : valuesOf(measurements, series);
    return { experiment, measured, known };
  });
  if (parts.some(({ known }) => known.length === 0)) return undefined;
  const [longest] = parts.toSorted((a, b) => b.known.length - a.known.length);
  const samples = (longest?.known ?? []).flatMap((_, place) => {
    // An experiment with fewer seeds cycles through its seeds.
    const runs = parts.map(({ experiment, known }) => [experiment, known[place % known.length] as SeedValues] as const);
    const value = of(new Map(runs), topology, { ...measurements, system });
    return value === undefined ? [] : [{ seed: longest?.measured[place]?.seed, value }];
  });
  if (samples.length === 0) return undefined;
  const isMeasured = parts.every(({ measured }) => measured.length > 0);
  const seeds = samples.flatMap(({ seed, value }) => (isMeasured && seed !== undefined ? [{ seed, value }] : []));
  const [all, worst] = [parts.flatMap(({ known }) => known), Math.max(...samples.map(({ value }) => value))];
  const common = {
    id,
    unit,
    better: unit === "per-second" ? "higher" : "lower",
    source: isMeasured ? "simulation" : "formula",
    seeds,
    builds: lastDays(parts.flatMap(({ measured }) => measured)),
  } as const;
  if (rare !== true) {
    const kind = FAILURE_KINDS.find((each) => rtoOf(each) === id);
    const assumes = kind && assumptionOf(all, repairOf(kind, system));
    // If some seeds fail over in a second and others wait hours for a repair, the mean describes neither, so take the
    // maximum.
    const value = assumes === "repair" ? worst : meanOf(samples);
    const setting = kind && settingOf(kind, assumes, topology, system);
    return { ...common, value, interval: meanInterval(seeds), runs: undefined, assumes, setting };
  }
  const verified = all.filter(({ lost }) => lost !== null);
  const showing = verified.filter(({ everything, lost }) => everything === 1 || (lost ?? 0) > 0).length;
  const setting = worst > 0 && worst < Infinity ? causeOfLoss(verified, topology, system) : undefined;
  const loss = { ...common, value: worst, assumes: undefined, setting };
  if (!isMeasured) return { ...loss, interval: undefined, runs: undefined };
  return {
    ...loss,
    interval: showing === 0 ? { low: 0, high: maxUnseen(verified.length) } : shareInterval(showing, verified.length),
    runs: { showing, of: verified.length },
  };
}

/** Returns the value of each seed of a figure, or its only value if it has no seeds. */
export function samplesOf({ seeds, value }: Figure): number[] {
  return seeds.length === 0 ? [value] : seeds.map((seed) => seed.value);
}

/**
 * Returns undefined for a loss that the lag does not explain, and that no promise bounds. A longer run might lose more.
 */
function causeOfLoss(runs: readonly SeedValues[], topology: Topology, system: System): Setting | undefined {
  const bound = lossBoundOf(topology);
  if (bound !== undefined) return { path: "loss-bounded", value: bound };
  const { lag } = system.replication;
  const isLag = runs.every((values) => (values["lostTime"] ?? 0) <= lag + 2 * slowRequestOf(topology, system));
  return isLag ? { path: "replication.lag", value: lag } : undefined;
}

function settingOf(
  kind: FailureKind,
  assumes: Figure["assumes"],
  topology: Topology,
  system: System,
): Setting | undefined {
  if (assumes === "repair") return repairSettingOf(kind, system);
  if (assumes === "person") return { path: "repair.person", value: system.repair.person };
  // The primary stays the same if a replica fails.
  return kind === "replica" ? undefined : failoverTimeoutOf(topology, system);
}

function assumptionOf(seeds: readonly SeedValues[], repair: Duration): Figure["assumes"] {
  // A short repair, such as the restart of a process, takes place during the run.
  if (seeds.some((values) => values["assumed"] === 1 || (values["down"] ?? 0) >= repair)) return "repair";
  return seeds.some((values) => values["person"] === 1) ? "person" : undefined;
}

function meanOf(seeds: readonly Pick<SeedValue, "value">[]): number {
  return seeds.reduce((sum, { value }) => sum + value, 0) / seeds.length;
}

function meanInterval(seeds: readonly SeedValue[]): Interval | undefined {
  if (seeds.length < MIN_SEEDS) return undefined;
  return intervalOf(seeds.length, (drawn) => weighted(seeds, drawn) / seeds.length);
}

function weighted(seeds: readonly SeedValue[], drawn: Uint16Array): number {
  return seeds.reduce((sum, { value }, place) => sum + value * (drawn[place] ?? 0), 0);
}

/** Returns each build that some results come from, with the day of its last one. */
export function lastDays(results: Figure["builds"]): Figure["builds"] {
  const dates = new Map<string, string>();
  for (const { build, date } of results) if (date > (dates.get(build) ?? "")) dates.set(build, date);
  return [...dates].map(([build, date]) => ({ build, date }));
}

/**
 * A difference below this factor decides nothing. It is a little less than 1.25: otherwise half of the designs that are
 * just 1.25 times slower would count as equally fast.
 */
export const FACTOR_THAT_MATTERS = 1.2;

/** The first of two figures compared with the second. */
export interface Compared {
  /** "same": they cannot be told apart. "open": there are too few seeds to say. */
  readonly is: "better" | "worse" | "same" | "open";
  /** The 95 % interval of the first divided by the second; undefined for losses, and with too few seeds. */
  readonly ratio: Interval | undefined;
}

/**
 * Compares a figure of two designs on the seeds that both have, so that what makes a seed slow for both cancels out.
 * One is better only if that is certain, and if the difference may be as large as {@link FACTOR_THAT_MATTERS}.
 */
export function compareFigures(a: Figure, b: Figure): Compared {
  if (a.runs !== undefined) {
    // A single run proves that a design can lose writes, or all its data.
    const rank = ({ value }: Figure): number => (value === Infinity ? 2 : Math.sign(value));
    return { is: judge(rank(a) < rank(b), rank(a) > rank(b), a.better), ratio: undefined };
  }
  const others = new Map(b.seeds.map(({ seed, value }) => [seed, value]));
  const common = a.seeds.filter(({ seed }) => others.has(seed));
  if (common.length < MIN_SEEDS) return { is: "open", ratio: undefined };
  const paired = common.map(({ seed }) => ({ seed, value: others.get(seed) as number }));
  const [own, other] = [meanOf(common), meanOf(paired)];
  if (own === 0 || other === 0) return { is: judge(own < other, own > other, a.better), ratio: undefined };
  const ratio = intervalOf(common.length, (drawn) => weighted(common, drawn) / weighted(paired, drawn));
  if (ratio === undefined) return { is: "open", ratio };
  const lower = ratio.high < 1 && ratio.low <= 1 / FACTOR_THAT_MATTERS;
  const higher = ratio.low > 1 && ratio.high >= FACTOR_THAT_MATTERS;
  return { is: judge(lower, higher, a.better), ratio };
}

function judge(lower: boolean, higher: boolean, better: Figure["better"]): Compared["is"] {
  if (!lower && !higher) return "same";
  return lower === (better === "lower") ? "better" : "worse";
}
