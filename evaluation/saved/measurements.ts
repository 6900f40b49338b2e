import * as v from "valibot";
import { natural } from "../../runs/plans/basic-schemas.ts";
import { LIMITS, type Limit } from "../budget.ts";
import { BOUNDS, SINGLE_VARIATIONS, type Variation } from "../costs.ts";
import { ALL_EXPERIMENT_IDS, type ExperimentId } from "../experiments.ts";
import { SIZES, type Size } from "../scale.ts";
import { systemSchema } from "../system-schema.ts";
import type { System } from "../system.ts";
import type { SeedValues } from "../experiment.ts";
import { outlineSchema, type Outline } from "./outline.ts";
import { verdictSchema, type Verdict } from "./verdicts.ts";
import { isVariant } from "../../topologies/definition/variant-name.ts";

/**
 * Format version of {@link Measurements}. Earlier ones had no variations, and fewer fields in a system. Version 1 had
 * `lengths` instead of `size`.
 */
const SCHEMA = 3;

/**
 * The values of all seeds that have been measured on one system. Plain data for a file. More seeds can be added at any
 * time, and an interrupted measurement keeps those that it has.
 */
export interface Measurements {
  readonly format: "faultline-measurements";
  readonly schema: typeof SCHEMA;
  readonly system: System;
  /** "burst" for those of version 1: short runs on a database in memory, with fewer kinds of failures. */
  readonly size: Size | "burst";
  readonly batches: readonly Batch[];
  /** The user's own designs among those measured. Missing if there are none, and in older files. */
  readonly designs?: readonly Outline[] | undefined;
  /** The series that have no values, because a run has exhausted its budget. Missing if there are none. */
  readonly exhausted?: readonly ExhaustedRun[] | undefined;
  /** What tests with the settings of this system have shown. Missing if there were none, and in older files. */
  readonly verdicts?: readonly Verdict[] | undefined;
  /** For each design, if the system has been given another load since the runs. No file contains it. */
  readonly estimates?: ReadonlyMap<string, LoadEstimate>;
  /** What the formula gives for the series that have no runs. No file contains it. */
  readonly calculated?: readonly CalculatedSeries[];
  /** Runs on the same machines with other numbers of copies, which the choice may take instead. No file contains them. */
  readonly otherCopies?: readonly Measurements[];
}

export interface CalculatedSeries extends Series {
  /** The load of the runs from which the formula has taken the traffic and the requests. */
  readonly load: System["load"];
  readonly values: SeedValues;
}

/** The load of a design's runs, and the factors by which the system's share of reads changes their throughputs. */
export interface LoadEstimate {
  readonly measuredLoad: System["load"];
  readonly rate: Factor;
  readonly replicaRate: Factor;
}

/** An estimated factor, and the range in which the true one should lie. */
export interface Factor {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** A run that Faultline has ended at the limit of its budget. */
export interface ExhaustedRun extends Series {
  readonly seed: number;
  readonly build: string;
  readonly limit: Limit;
  /** The events, or the seconds, that the budget allowed. */
  readonly amount: number;
  /** The factor by which the user had multiplied the default budget. */
  readonly factor: number;
}

/** Seeds of one experiment on one design that the same build has measured. */
export interface Batch {
  readonly design: string;
  readonly experiment: ExperimentId;
  /** How the cost constants differed from the system's. Default: not at all. */
  readonly variation?: Variation | undefined;
  readonly build: string;
  /** The day of the last seed: "2026-12-23". */
  readonly date: string;
  /** In ascending order. */
  readonly seeds: readonly number[];
  /** For each named value of the experiment: one number for each seed, in the order of `seeds`. */
  readonly values: Readonly<Record<string, readonly (number | null)[]>>;
}

/** The values of one seed, and where they come from. */
export interface MeasuredSeed {
  readonly seed: number;
  readonly build: string;
  readonly date: string;
  readonly values: SeedValues;
}

/** Identifies the runs of one experiment on one design with one variation of the costs. */
export type Series = Pick<Batch, "design" | "experiment" | "variation">;

export function isSameSeries(one: Series, other: Series): boolean {
  return one.design === other.design && one.experiment === other.experiment && one.variation === other.variation;
}

export function noMeasurements(system: System, size: Size): Measurements {
  return { format: "faultline-measurements", schema: SCHEMA, system, size, batches: [] };
}

/** Returns the seeds of a series, in ascending order. */
export function seedsOf({ batches }: Measurements, series: Series): MeasuredSeed[] {
  return batches
    .filter((batch) => isSameSeries(batch, series))
    .flatMap(({ seeds, values, build, date }) =>
      seeds.map((seed, place) => ({
        seed,
        build,
        date,
        values: Object.fromEntries(Object.entries(values).map(([name, all]) => [name, all[place] ?? null])),
      })),
    )
    .sort((a, b) => a.seed - b.seed);
}

/** Returns the values of each seed of a series, or else those that the formula gives for it. */
export function valuesOf(measurements: Measurements, series: Series): SeedValues[] {
  const runs = seedsOf(measurements, series);
  const known = runs.length > 0 ? runs : (measurements.calculated ?? []).filter((each) => isSameSeries(each, series));
  return known.map(({ values }) => values);
}

/** Adds the values of a seed. They replace those that another build has measured. */
export function withSeed(measurements: Measurements, series: Series, added: MeasuredSeed): Measurements {
  const { design, experiment, variation } = series;
  const own = [...seedsOf(measurements, series).filter(({ seed }) => seed !== added.seed), added];
  const builds = [...new Set(own.map(({ build }) => build))];
  const batches = builds.map((build) => {
    const seeds = own.filter((each) => each.build === build).sort((a, b) => a.seed - b.seed);
    const names = [...new Set(seeds.flatMap(({ values }) => Object.keys(values)))];
    return {
      design,
      experiment,
      ...(variation === undefined ? {} : { variation }),
      build,
      date: seeds.reduce((latest, { date }) => (date > latest ? date : latest), ""),
      seeds: seeds.map(({ seed }) => seed),
      values: Object.fromEntries(names.map((name) => [name, seeds.map(({ values }) => values[name] ?? null)])),
    };
  });
  const others = measurements.batches.filter((batch) => !isSameSeries(batch, series));
  const rest = keepExhausted(measurements, (run) => !isSameSeries(run, series));
  return { ...rest, batches: sortByName([...others, ...batches]) };
}

/** The order must not depend on which run ends first, or the same command would write different files. */
function sortByName<Item extends Series & Pick<Batch, "build">>(items: Item[]): Item[] {
  const nameOf = (item: Item): string => `${item.design} ${item.experiment} ${item.variation ?? ""} ${item.build}`;
  return items.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}

/**
 * Records a run that has exhausted its budget, and removes the other seeds of its series. Those are the seeds in which
 * the design had less to do, so a figure from them alone would be too good.
 */
export function withExhausted(measurements: Measurements, run: ExhaustedRun): Measurements {
  const { batches, exhausted = [] } = measurements;
  return {
    ...measurements,
    batches: batches.filter((batch) => !isSameSeries(batch, run)),
    exhausted: sortByName([...exhausted.filter((other) => !isSameSeries(other, run)), run]),
  };
}

export function findExhausted({ exhausted }: Measurements, series: Series): ExhaustedRun | undefined {
  return exhausted?.find((run) => isSameSeries(run, series));
}

/** Returns the measurements with only some of their exhausted runs. */
export function keepExhausted(
  { exhausted = [], ...rest }: Measurements,
  isKept: (run: ExhaustedRun) => boolean,
): Measurements {
  const kept = exhausted.filter(isKept);
  return kept.length === 0 ? rest : { ...rest, exhausted: kept };
}

/** Returns the designs that have values, or a run that has exhausted its budget. */
export function designsIn({ batches, exhausted = [] }: Measurements): ReadonlySet<string> {
  return new Set([...batches, ...exhausted].map(({ design }) => design));
}

/**
 * Records the current outline of a user's design, and removes the design's seeds from other builds, which ran other
 * code.
 */
export function withOutline(measurements: Measurements, outline: Outline, build: string): Measurements {
  const { batches, designs = [] } = measurements;
  const isCurrent = (run: Pick<Batch, "design" | "build">): boolean => run.design !== outline.id || run.build === build;
  return {
    ...keepExhausted(measurements, isCurrent),
    designs: [...designs.filter(({ id }) => id !== outline.id), outline].sort((a, b) => (a.id < b.id ? -1 : 1)),
    batches: batches.filter(isCurrent),
  };
}

/** Returns the measurements without the user's designs and variants, apart from those named. */
export function withOnlyOwn({ designs = [], ...rest }: Measurements, named: readonly string[]): Measurements {
  const isKept = (design: string): boolean =>
    named.includes(design) || !(isVariant(design) || designs.some(({ id }) => id === design));
  const kept = designs.filter(({ id }) => isKept(id));
  const batches = rest.batches.filter(({ design }) => isKept(design));
  return {
    ...keepExhausted(rest, ({ design }) => isKept(design)),
    ...(kept.length === 0 ? {} : { designs: kept }),
    batches,
  };
}

const seriesEntries = {
  design: v.string(),
  experiment: v.picklist(ALL_EXPERIMENT_IDS),
  variation: v.exactOptional(v.picklist([...BOUNDS, ...SINGLE_VARIATIONS])),
  build: v.string(),
};

/** The schema of {@link Measurements}, for files. */
export const measurementsSchema: v.GenericSchema<unknown, Measurements> = v.pipe(
  v.object({
    format: v.literal("faultline-measurements"),
    schema: v.picklist([1, 2, SCHEMA]),
    system: systemSchema,
    size: v.optional(v.picklist([...SIZES, "burst"]), "burst"),
    designs: v.exactOptional(v.array(outlineSchema)),
    verdicts: v.exactOptional(v.array(verdictSchema)),
    exhausted: v.exactOptional(
      v.array(
        v.object({ ...seriesEntries, seed: natural, limit: v.picklist(LIMITS), amount: natural, factor: natural }),
      ),
    ),
    batches: v.array(
      v.pipe(
        v.object({
          ...seriesEntries,
          date: v.string(),
          seeds: v.array(natural),
          values: v.record(v.string(), v.array(v.nullable(v.number()))),
        }),
        v.check(
          ({ seeds, values }) => Object.values(values).every(({ length }) => length === seeds.length),
          "Each value must have as many entries as there are seeds",
        ),
      ),
    ),
  }),
  v.transform((read): Measurements => ({ ...read, schema: SCHEMA })),
);

/** Reads measurements from a file's content. @throws v.ValiError naming the field that is wrong */
export function parseMeasurements(input: unknown): Measurements {
  return v.parse(measurementsSchema, input);
}
