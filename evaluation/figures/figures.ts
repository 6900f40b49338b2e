import { MINUTE } from "../../host/time.ts";
import { maxUnseen, shareInterval, type Interval } from "../../runs/metrics/interval.ts";
import { intervalOf } from "../../runs/metrics/resampling.ts";
import type { Topology } from "../../topologies/topology.ts";
import { exposureOf, type ExperimentId } from "../experiments.ts";
import { RATE_STEP } from "../rates.ts";
import { seedsOf, type MeasuredSeed, type Measurements } from "../saved/measurements.ts";
import type { System } from "../system.ts";
import { monthlyCost } from "./cost.ts";

/** Seeds below which an interval would be too narrow, and no design can be told from another. */
export const MIN_SEEDS = 6;

export const FIGURE_IDS = [
  "highest-rate",
  "write-at-rest",
  "write-under-load",
  "write-p99-under-load",
  "minutes-a-year",
  "writes-back",
  "lost-writes",
  "lost-time",
  "replica-age",
  "monthly-cost",
] as const;

export type FigureId = (typeof FIGURE_IDS)[number];

export type Unit = "per-second" | "ns" | "minutes" | "count" | "money";

export interface SeedValue {
  readonly seed: number;
  readonly value: number;
}

/** A figure of a design, with everything needed to say how sure it is. */
export interface Figure {
  readonly id: FigureId;
  readonly unit: Unit;
  readonly better: "lower" | "higher";
  /** The mean of all seeds. Infinity if a design can lose all its data. */
  readonly value: number;
  /** The 95 % interval; undefined if there are too few seeds for one. For rare events, it is that of their share. */
  readonly interval: Interval | undefined;
  /** The value of every seed, to compare designs on the same seeds. */
  readonly seeds: readonly SeedValue[];
  /** The greatest value of a seed. */
  readonly most: number;
  /** For rare events: the runs that showed one. "0 of 12" leaves room for a share up to `interval.high`. */
  readonly runs: { readonly showing: number; readonly of: number } | undefined;
  /** The builds that measured it, each with the day of its last seed. */
  readonly builds: readonly { readonly build: string; readonly date: string }[];
}

/** What a figure is calculated from. */
interface Evidence {
  readonly system: System;
  readonly topology: Topology;
}

interface Definition {
  readonly unit: Unit;
  readonly better: Figure["better"];
  /** The experiments that it needs. */
  readonly from: (topology: Topology, system: System) => readonly ExperimentId[];
  /**
   * @param values those of one seed in each of these experiments
   * @returns undefined if the seed has no value
   */
  readonly of: (values: readonly MeasuredSeed["values"][], evidence: Evidence) => number | undefined;
  /** The factor up to which a value may be too low, because only certain ones are tried. */
  readonly step?: number;
  /** Whether most runs show nothing, so that the share of those that do matters more than their mean. */
  readonly rare?: boolean;
}

/** Whether data from before the failure is gone as well, in any of the runs of a seed. */
const losesEverything = (values: readonly MeasuredSeed["values"][]): boolean =>
  values.some(({ everything }) => everything === 1);

const failures: Definition["from"] = exposureOf;

const one =
  (experiment: ExperimentId): Definition["from"] =>
  () => [experiment];

const take =
  (name: string): Definition["of"] =>
  ([values]) =>
    values?.[name] ?? undefined;

/**
 * How each figure is calculated from experiments. Titles are the messages `measured-ID`, and explanations
 * `explain-measured-ID`.
 */
const DEFINITIONS: Readonly<Record<FigureId, Definition>> = {
  "highest-rate": { unit: "per-second", better: "higher", from: one("rate"), of: take("rate"), step: RATE_STEP },
  "write-at-rest": { unit: "ns", better: "lower", from: one("rest"), of: take("writeP50") },
  "write-under-load": { unit: "ns", better: "lower", from: one("load"), of: take("writeP50") },
  "write-p99-under-load": { unit: "ns", better: "lower", from: one("load"), of: take("writeP99") },
  "minutes-a-year": {
    unit: "minutes",
    better: "lower",
    from: failures,
    of: (values, { topology, system }) =>
      exposureOf(topology, system).reduce(
        (sum, kind, place) => sum + (system.failuresAYear[kind] * (values[place]?.["down"] ?? 0)) / MINUTE,
        0,
      ),
  },
  "writes-back": { unit: "ns", better: "lower", from: one("machine"), of: take("down") },
  "lost-writes": {
    unit: "count",
    better: "lower",
    from: failures,
    of: (values) => (losesEverything(values) ? Infinity : Math.max(...values.map(({ lost }) => lost ?? 0))),
    rare: true,
  },
  "lost-time": {
    unit: "ns",
    better: "lower",
    from: failures,
    of: (values) => (losesEverything(values) ? Infinity : Math.max(...values.map(({ lostTime }) => lostTime ?? 0))),
    rare: true,
  },
  "replica-age": { unit: "ns", better: "lower", from: one("age"), of: take("p99") },
  "monthly-cost": {
    unit: "money",
    better: "lower",
    from: one("load"),
    of: ([values], { topology, system }) => monthlyCost(topology, system, values?.["traffic"] ?? 0),
  },
};

/** Calculates a figure from the seeds that have been measured; undefined if there is none yet. */
export function figureOf(id: FigureId, topology: Topology, measurements: Measurements): Figure | undefined {
  const { system } = measurements;
  const { unit, better, from, of, step = 1, rare = false } = DEFINITIONS[id];
  const evidence: Evidence = { system, topology };
  const [first = [], ...others] = from(topology, system).map((experiment) =>
    seedsOf(measurements, { design: topology.id, experiment }),
  );
  const used: MeasuredSeed[] = [];
  const seeds = first.flatMap((measured) => {
    const same = others.map((each) => each.find(({ seed }) => seed === measured.seed));
    const all = [measured, ...same].flatMap((each) => each ?? []);
    if (all.length <= others.length) return [];
    const value = of(
      all.map(({ values }) => values),
      evidence,
    );
    if (value === undefined) return [];
    used.push(...all);
    return [{ seed: measured.seed, value }];
  });
  if (seeds.length === 0) return undefined;
  const showing = seeds.filter(({ value }) => value > 0).length;
  return {
    id,
    unit,
    better,
    value: meanOf(seeds),
    interval: rare ? shareOf(showing, seeds.length) : meanInterval(seeds, step),
    seeds,
    most: Math.max(...seeds.map(({ value }) => value)),
    runs: rare ? { showing, of: seeds.length } : undefined,
    builds: lastDays(used),
  };
}

function meanOf(seeds: readonly SeedValue[]): number {
  return seeds.reduce((sum, { value }) => sum + value, 0) / seeds.length;
}

function meanInterval(seeds: readonly SeedValue[], step: number): Interval | undefined {
  if (seeds.length < MIN_SEEDS) return undefined;
  const interval = intervalOf(seeds.length, (drawn) => weighted(seeds, drawn) / seeds.length);
  return interval && { low: interval.low, high: interval.high * step };
}

/** Returns an interval that also says how rare something can be that was never seen. */
function shareOf(showing: number, runs: number): Interval {
  return showing === 0 ? { low: 0, high: maxUnseen(runs) } : shareInterval(showing, runs);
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
 * A difference below this factor decides nothing. It is a little less than 1.25: otherwise half of the designs that are just 1.25 times
 * slower would count as equally fast.
 */
export const FACTOR_THAT_MATTERS = 1.2;

/** The first of two figures compared with the second. "same": they cannot be told apart. */
export interface Compared {
  readonly is: "better" | "worse" | "same";
  /** The 95 % interval of the first divided by the second; undefined for rare events, and with too few seeds. */
  readonly ratio: Interval | undefined;
}

/**
 * Compares a figure of two designs on the seeds that both have, so that what makes a seed slow for both cancels out. One is
 * better only if that is certain, and if the difference may be as large as {@link FACTOR_THAT_MATTERS}.
 */
export function compareFigures(a: Figure, b: Figure): Compared {
  // A single run proves that a design can lose all its data.
  if ((a.most === Infinity) !== (b.most === Infinity)) {
    return { is: judge(b.most === Infinity, a.most === Infinity, a.better), ratio: undefined };
  }
  if (a.runs !== undefined && a.interval !== undefined && b.interval !== undefined) {
    const [lower, higher] = [a.interval.high < b.interval.low, a.interval.low > b.interval.high];
    return { is: judge(lower, higher, a.better), ratio: undefined };
  }
  const others = new Map(b.seeds.map(({ seed, value }) => [seed, value]));
  const common = a.seeds.filter(({ seed }) => others.has(seed));
  if (common.length < MIN_SEEDS) return { is: "same", ratio: undefined };
  const paired = common.map(({ seed }) => ({ seed, value: others.get(seed) as number }));
  if ([...common, ...paired].every(({ value }) => value === 0)) return { is: "same", ratio: { low: 1, high: 1 } };
  const interval = intervalOf(common.length, (drawn) => weighted(common, drawn) / weighted(paired, drawn));
  if (interval === undefined) return { is: "same", ratio: undefined };
  const { step = 1 } = DEFINITIONS[a.id];
  const ratio = { low: interval.low / step, high: interval.high * step };
  const lower = ratio.high < 1 && ratio.low <= 1 / FACTOR_THAT_MATTERS;
  const higher = ratio.low > 1 && ratio.high >= FACTOR_THAT_MATTERS;
  return { is: judge(lower, higher, a.better), ratio };
}

function judge(lower: boolean, higher: boolean, better: Figure["better"]): Compared["is"] {
  if (!lower && !higher) return "same";
  return lower === (better === "lower") ? "better" : "worse";
}
