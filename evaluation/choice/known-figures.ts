import type { Topology } from "../../topologies/definition/topology.ts";
import type { FigureId } from "../figures/definitions.ts";
import { figureOf, type Figure } from "../figures/figures.ts";
import type { Measurements } from "../saved/measurements.ts";
import type { System } from "../system.ts";

/**
 * Caches figures, because their confidence intervals are slow to compute and repeated choices ask for the same figures.
 * An instance must only be used with one set of measured values.
 */
export class KnownFigures {
  private readonly figures = new Map<string, Figure | undefined>();

  /** Does the same as {@link figureOf}. */
  figure(id: FigureId, topology: Topology, measurements: Measurements): Figure | undefined {
    const { system } = measurements;
    const key = JSON.stringify([id, topology.id, system.machines.copies, influences(id, system)]);
    if (!this.figures.has(key)) this.figures.set(key, figureOf(id, topology, measurements));
    return this.figures.get(key);
  }
}

/** Returns what a figure depends on, apart from the measured values. */
function influences(id: FigureId, { machines, load, prices, failuresAYear }: System): unknown {
  if (id === "monthly-cost") return [machines, load, prices];
  return id === "minutes-a-year" || id === "lost-time" || id === "lost-writes" ? failuresAYear : undefined;
}
