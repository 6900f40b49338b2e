/** The only place where claims and the pages about them read `evaluation/`. */

import { BOUNDS, parseVariation, SINGLE_VARIATIONS, type Variation } from "../../evaluation/costs.ts";
import { copiesOf } from "../../evaluation/deployment.ts";
import { SPEED_EXPERIMENTS } from "../../evaluation/experiments.ts";
import { DEFINITIONS, FIGURE_IDS, type Definition, type FigureId } from "../../evaluation/figures/definitions.ts";
import { figureOf, type Figure } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MANY_READS, SHIPPED } from "../../evaluation/saved/shipped.ts";
import type { Setting } from "../../evaluation/timeouts.ts";
import { MINUTE } from "../../host/time.ts";
import { figuresAsRuns } from "../../runs/metrics/figures-as-runs.ts";
import { COMPARED_FIGURES, type RunsOfMode } from "../../runs/metrics/measure.ts";
import { topologies } from "../../topologies/families.ts";
import { baselineOf } from "../../scenarios/claims/claim.ts";
import { FIGURES, type SystemName } from "../../scenarios/claims/compared.ts";
import { flipsOf, type VariedFigures } from "../../scenarios/claims/cost-dependence.ts";
import type { JudgedObservation } from "../../scenarios/claims/judge-claim.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { figureText } from "../designs/figure-text.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";

const SYSTEMS: Readonly<Record<SystemName, Measurements>> = { ...SHIPPED, ...MANY_READS };

/** Minutes a year without writes at an availability of 99.99 % and of 99.9 %. */
const [HIGH_AVAILABILITY, LOW_AVAILABILITY] = [52.6, 526];
const GIGABYTE = 1_000_000_000;

/** The figures that sentences can quote, by their short names. */
export const QUOTED: ReadonlyMap<string, FigureId> = new Map([
  ...Object.entries(FIGURES),
  ["rpo", "lost-time"],
  ["downtime", "minutes-a-year"],
  ["cost", "monthly-cost"],
]);

/** The shipped measurements of one design on one system. */
interface Measured {
  readonly system: SystemName;
  readonly topology: Topology;
}

/**
 * Computes break-even points: the values of an assumption at which a statement flips between true and false. Each is
 * NaN if a figure is missing.
 */
const BREAK_EVEN: Readonly<Record<string, (measured: Measured) => number>> = {
  /**
   * The factors by which the assumed failure rates must be multiplied to give an availability of 99.99 % and 99.9 %.
   */
  high: (measured) => HIGH_AVAILABILITY / valueOf("minutes-a-year", measured),
  low: (measured) => LOW_AVAILABILITY / valueOf("minutes-a-year", measured),
  /** How often a year the storage server must fail for the design to have as much downtime as a single node. */
  evenServer(measured) {
    const saved = valueOf("minutes-a-year", as("single", measured)) - valueOf("minutes-a-year", measured);
    const { failuresAYear } = SYSTEMS[measured.system].system;
    return Math.max(0, failuresAYear.storageServer + (saved * MINUTE) / valueOf("rto-storageServer", measured));
  },
  /** The gigabytes of data at which the design costs as much as WAL streaming. */
  evenData(measured) {
    const other = as("wal-stream:async", measured);
    const { system } = SYSTEMS[measured.system];
    const savedCopies = copiesOf(other.topology, system) - copiesOf(measured.topology, system);
    const surcharge = valueOf("monthly-cost", measured) - valueOf("monthly-cost", other);
    return (system.load.keys * system.load.bytes) / GIGABYTE + surcharge / (savedCopies * system.prices.gigabyteMonth);
  },
};

let runs: readonly RunsOfMode[] | undefined;

/**
 * Converts the shipped measurements to runs whose scenario is the system's name, so that the same code can judge claims
 * by runs and by measurements.
 */
export function shippedRuns(): readonly RunsOfMode[] {
  const ids = FIGURE_IDS.filter((id) => id in COMPARED_FIGURES);
  // Each figure resamples its seeds a thousand times, which is too slow to repeat for each claim.
  runs ??= Object.entries(SYSTEMS).flatMap(([system, measurements]) =>
    [...topologies.values()].flatMap((topology) => {
      const figures = ids.flatMap((id) => figureOf(id, topology, measurements) ?? []);
      return figures.length === 0 ? [] : [figuresAsRuns(system, topology.id, figures)];
    }),
  );
  return runs;
}

/**
 * Adds to an observation of the shipped measurements the inputs that its figure depends on: a setting, or the cost
 * constants.
 */
export function withInputs(observation: JudgedObservation): JudgedObservation {
  const { measure, figure, bound, aside } = observation;
  if (measure.of !== "comparison" || figure === null || bound === null) return observation;
  const id = measure.figure as FigureId;
  const own = measuredAt(observation);
  const measurements = SYSTEMS[own.system];
  const { from }: Definition = DEFINITIONS[id];
  if (!from(own.topology, measurements).some((experiment) => SPEED_EXPERIMENTS.includes(experiment))) {
    const setting = figureAt(id, own)?.setting;
    return setting === undefined ? observation : { ...observation, setting };
  }
  if (aside === true) return observation;
  const place = baselineOf(observation);
  const [growth, baselineGrowth] = [growthOf(id, own), place && growthOf(id, measuredAt(place))];
  const tried = (variations: readonly Variation[]): VariedFigures[] =>
    variations.flatMap((variation) => {
      const { constant, factor } = parseVariation(variation);
      const times = { figure: growth(variation), baseline: baselineGrowth?.(variation) ?? 1 };
      const assumed = constant === "all" ? {} : { assumed: measurements.system.costs[constant] };
      return Number.isFinite(times.figure * times.baseline) ? [{ constant, factor, ...assumed, ...times }] : [];
    });
  const each = tried(SINGLE_VARIATIONS);
  const together = each.length === SINGLE_VARIATIONS.length ? [] : tried(BOUNDS);
  const varied =
    each.length === SINGLE_VARIATIONS.length ? "each" : together.length === BOUNDS.length ? "together" : "none";
  return { ...observation, costs: { varied, flips: flipsOf(observation, [...each, ...together]) } };
}

/**
 * Returns a function that gives the factor by which a variation of the cost constants changes a figure on the same
 * seed, or NaN if that variation was not measured.
 */
function growthOf(id: FigureId, measured: Measured): (variation: Variation) => number {
  const seeds = figureAt(id, measured)?.seeds ?? [];
  return (variation) => {
    const [varied] = figureAt(id, measured, variation)?.seeds ?? [];
    return (varied?.value ?? NaN) / (seeds.find(({ seed }) => seed === varied?.seed)?.value ?? NaN);
  };
}

const SETTING_GROUPS = ["timeouts", "replication", "repair"] as const;

/** Puts a setting beside the figure that it causes: "1.3 s (timeout: 1 s)". */
export function besideSetting(figure: string, setting: Setting | undefined, language: Language): string {
  if (setting === undefined) return figure;
  const { path, value } = setting;
  if (path === "loss-bounded") {
    const promise = say(language, "measured-promised-loss", { value: roundValue(value, "ns", language) });
    return figure + say(language, "choice-setting", { setting: promise });
  }
  const kind = path === "repair.person" ? "person" : SETTING_GROUPS.find((group) => path.startsWith(`${group}.`));
  if (kind === undefined) return figure;
  return say(language, `figure-by-${kind}`, { figure, value: roundValue(value, "ns", language) });
}

/**
 * Returns a figure or a break-even point of a design, and its text as `faultline compare` prints it.
 *
 * @param name a key of {@link QUOTED} or {@link BREAK_EVEN}
 * @returns undefined if it has not been measured
 */
export function shippedFigure(
  system: SystemName,
  design: string,
  name: string,
  language: Language,
): { readonly value: number; readonly text: string } | undefined {
  const [topology, id] = [topologies.get(design), QUOTED.get(name)];
  if (topology === undefined) return undefined;
  if (id === undefined) {
    const value = BREAK_EVEN[name]?.({ system, topology }) ?? NaN;
    return Number.isNaN(value) ? undefined : { value, text: roundValue(value, "count") };
  }
  const figure = figureOf(id, topology, SYSTEMS[system]);
  if (figure === undefined) return undefined;
  const { value, unit } = figure;
  // Tables name these units in the column heading. In a sentence, the figure needs its own unit.
  const needsUnit = unit === "per-second" || unit === "minutes";
  const bare = needsUnit ? roundFigure(value, unit) : figureText(figure, language).value;
  // The shipped measurements have the default prices.
  const text = unit === "money" ? `US$ ${bare}` : bare;
  return { value, text: besideSetting(text, figure.setting, language) };
}

function valueOf(id: FigureId, measured: Measured): number {
  return figureAt(id, measured)?.value ?? NaN;
}

function figureAt(id: FigureId, { system, topology }: Measured, variation?: Variation): Figure | undefined {
  return figureOf(id, topology, SYSTEMS[system], variation);
}

/** An observation of the shipped measurements has the system as its scenario. */
function measuredAt({ scenario, topology }: { readonly scenario: string; readonly topology: string }): Measured {
  return { system: scenario as SystemName, topology: topologies.get(topology) as Topology };
}

/** Returns the measurements of another design on the same system. */
function as(design: string, { system }: Measured): Measured {
  return { system, topology: topologies.get(design) as Topology };
}
