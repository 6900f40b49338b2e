import { exposureOf } from "../../evaluation/experiments.ts";
import {
  compareFigures,
  FIGURE_IDS,
  figureOf,
  lastDays,
  MIN_SEEDS,
  type Figure,
  type FigureId,
} from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import type { FailureKind } from "../../evaluation/system.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import type { Topology } from "../../topologies/topology.ts";

/** A design with its figures, for a table. */
export interface DesignRow {
  readonly design: string;
  /** Figures that have been measured. */
  readonly figures: ReadonlyMap<FigureId, Figure>;
  /** The failures that it met. */
  readonly exposure: readonly FailureKind[];
}

/** Returns a row for each design that has been measured, in the order of the measurements. */
export function designRows(measurements: Measurements): DesignRow[] {
  const designs = [...new Set(measurements.batches.map(({ design }) => design))];
  return designs.flatMap((design) => {
    const topology = known(design);
    if (topology === undefined) return [];
    const figures = FIGURE_IDS.flatMap((id) => figureOf(id, topology, measurements) ?? []);
    return [
      {
        design,
        figures: new Map(figures.map((figure) => [figure.id, figure])),
        exposure: exposureOf(topology, measurements.system),
      },
    ];
  });
}

/** Measurements may come from another build, with modes that this one does not know. */
function known(design: string): Topology | undefined {
  try {
    return topologyNamed(design);
  } catch {
    return undefined;
  }
}

/** Returns the designs that are best in a figure: the best one, and those that cannot be told apart from it. */
export function bestIn(id: FigureId, rows: readonly DesignRow[]): ReadonlySet<string> {
  const candidates = rows.flatMap(({ design, figures }) => {
    const figure = figures.get(id);
    return figure === undefined ? [] : [{ design, figure }];
  });
  const [first, ...others] = candidates;
  if (first === undefined || others.length === 0) return new Set();
  const sign = first.figure.better === "lower" ? 1 : -1;
  const best = others.reduce((a, b) => (sign * b.figure.value < sign * a.figure.value ? b : a), first);
  // Too few seeds tell no design from another, and all would be marked.
  if (best.figure.seeds.length < MIN_SEEDS) return new Set();
  return new Set(
    candidates
      .filter(({ figure }) => figure === best.figure || compareFigures(figure, best.figure).is === "same")
      .map(({ design }) => design),
  );
}

/** Returns the builds that measured the figures of some rows, the latest first, each with its last day. */
export function buildsOf(rows: readonly DesignRow[]): Figure["builds"] {
  const all = rows.flatMap(({ figures }) => [...figures.values()].flatMap(({ builds }) => builds));
  return [...lastDays(all)].sort((a, b) => (a.date === b.date ? 0 : a.date < b.date ? 1 : -1));
}
