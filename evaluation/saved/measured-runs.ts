import { figuresAsRuns } from "../../runs/metrics/figures-as-runs.ts";
import { COMPARED_FIGURES, type RunsOfMode } from "../../runs/metrics/measure.ts";
import { topologies } from "../../scenarios/catalogue.ts";
import { COMPARED } from "../../scenarios/claims/claim.ts";
import { FIGURE_IDS } from "../figures/definitions.ts";
import { figureOf } from "../figures/figures.ts";
import type { Measurements } from "./measurements.ts";

const FIGURES = FIGURE_IDS.filter((id) => id in COMPARED_FIGURES);

/** Returns measurements in the form of runs, one mode for each design, so that claims are judged by them in the same way. */
export function measuredRuns(measurements: Measurements): RunsOfMode[] {
  const designs = [...new Set(measurements.batches.map(({ design }) => design))];
  return designs.flatMap((design) => {
    const topology = topologies.get(design);
    const figures = topology === undefined ? [] : FIGURES.flatMap((id) => figureOf(id, topology, measurements) ?? []);
    const [source] = figures.flatMap(({ builds }) => builds).sort((a, b) => (a.date < b.date ? 1 : -1));
    return source === undefined ? [] : [{ ...figuresAsRuns(COMPARED, design, figures), source }];
  });
}
