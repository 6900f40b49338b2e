/** The only place where claims and the pages about them read `evaluation/`. */

import { copiesOf } from "../../evaluation/deployment.ts";
import { FIGURE_IDS, type FigureId } from "../../evaluation/figures/definitions.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { STANDARD_NAMES } from "../../evaluation/standard-systems.ts";
import { MINUTE } from "../../host/time.ts";
import { figuresAsRuns } from "../../runs/metrics/figures-as-runs.ts";
import { COMPARED_FIGURES, type RunsOfMode } from "../../runs/metrics/measure.ts";
import { topologies } from "../../scenarios/catalogue.ts";
import { FIGURES, type SystemName } from "../../scenarios/claims/compared.ts";
import type { Topology } from "../../topologies/topology.ts";
import { figureText } from "../designs/figure-text.ts";
import { roundFigure, roundValue } from "../format-figure.ts";
import type { Language } from "../messages/render.ts";

/** Minutes a year without writes at an availability of 99.99 % and of 99.9 %. */
const [HIGH_AVAILABILITY, LOW_AVAILABILITY] = [52.6, 526];
const GIGABYTE = 1_000_000_000;

/** The figures that sentences can quote, by their short names. */
const QUOTED: ReadonlyMap<string, FigureId> = new Map([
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

/** The points at which a statement that depends on assumptions changes sides. NaN if a figure is missing. */
const BREAK_EVEN: Readonly<Record<string, (measured: Measured) => number>> = {
  /** The multiple of the assumed failure rates at which availability stops being high, or begins to be low. */
  high: (measured) => HIGH_AVAILABILITY / valueOf("minutes-a-year", measured),
  low: (measured) => LOW_AVAILABILITY / valueOf("minutes-a-year", measured),
  /** The failures a year of a shared disk's server at which the design is down as long as a single node. */
  evenServer(measured) {
    const saved = valueOf("minutes-a-year", as("single", measured)) - valueOf("minutes-a-year", measured);
    const { failuresAYear } = SHIPPED[measured.system].system;
    return Math.max(0, failuresAYear.storageServer + (saved * MINUTE) / valueOf("rto-storageServer", measured));
  },
  /** The gigabytes of data at which the design costs as much as WAL streaming. */
  evenData(measured) {
    const other = as("wal-stream:async", measured);
    const { system } = SHIPPED[measured.system];
    const savedCopies = copiesOf(other.topology, system) - copiesOf(measured.topology, system);
    const surcharge = valueOf("monthly-cost", measured) - valueOf("monthly-cost", other);
    return (system.load.keys * system.load.bytes) / GIGABYTE + surcharge / (savedCopies * system.prices.gigabyteMonth);
  },
};

let runs: readonly RunsOfMode[] | undefined;

/** Returns the shipped measurements in the form of runs, with the system as their scenario, so that claims are judged by them alike. */
export function shippedRuns(): readonly RunsOfMode[] {
  const ids = FIGURE_IDS.filter((id) => id in COMPARED_FIGURES);
  // Each figure resamples its seeds a thousand times, which is too slow to repeat for each claim.
  runs ??= STANDARD_NAMES.flatMap((system) =>
    [...topologies.values()].flatMap((topology) => {
      const figures = ids.flatMap((id) => figureOf(id, topology, SHIPPED[system]) ?? []);
      return figures.length === 0 ? [] : [figuresAsRuns(system, topology.id, figures)];
    }),
  );
  return runs;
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
  const figure = figureOf(id, topology, SHIPPED[system]);
  if (figure === undefined) return undefined;
  const { value, unit } = figure;
  // Tables name these units in the head of a column, but a sentence has none.
  const needsUnit = unit === "per-second" || unit === "minutes";
  return { value, text: needsUnit ? roundFigure(value, unit) : figureText(figure, language).value };
}

function valueOf(id: FigureId, { system, topology }: Measured): number {
  return figureOf(id, topology, SHIPPED[system])?.value ?? NaN;
}

/** Returns the measurements of another design on the same system. */
function as(design: string, { system }: Measured): Measured {
  return { system, topology: topologies.get(design) as Topology };
}
