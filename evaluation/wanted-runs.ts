/** Which runs a measurement consists of. */

import { isOwnDesign } from "../topologies/definition/family.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { Variation } from "./costs.ts";
import { machinesOf } from "./deployment.ts";
import { EXPERIMENT_IDS, EXPERIMENTS, SPEED_EXPERIMENTS, type ExperimentId } from "./experiments.ts";
import { DEFINITIONS, type Definition } from "./figures/definitions.ts";
import { figureOf, MIN_SEEDS } from "./figures/figures.ts";
import { findExhausted, type Measurements, type Series } from "./saved/measurements.ts";
import { DEFAULT_SYSTEM, type System } from "./system.ts";

/**
 * The default numbers of seeds: the minimum for a confidence interval, two if no interval is needed, and one for varied
 * costs.
 */
export const SEEDS = { all: MIN_SEEDS, few: 2, varied: 1 } as const;

export function seedCountOf({ experiment, variation }: Series, topology: Topology, system: System): number {
  return SEEDS[variation === undefined ? EXPERIMENTS[experiment].seeds(topology, system) : "varied"];
}

/**
 * Lists the series to measure for a design, including a series for each variation of each experiment that costs can
 * affect.
 */
export function seriesOf(topology: Topology, system: System, variations: readonly Variation[] = []): Series[] {
  if (needsMoreMachines(topology, system)) return [];
  const design = topology.id;
  return EXPERIMENT_IDS.filter((id) => EXPERIMENTS[id].appliesTo(topology, system)).flatMap((experiment) => [
    { design, experiment },
    ...(SPEED_EXPERIMENTS.includes(experiment)
      ? variations.map((variation) => ({ design, experiment, variation }))
      : []),
  ]);
}

/** Lists the designs that get no runs, and so no figures, because they need more than the system's only machine. */
export function listTooLarge(designs: readonly Topology[], system: System): Topology[] {
  return designs.filter((topology) => needsMoreMachines(topology, system));
}

function needsMoreMachines(topology: Topology, system: System): boolean {
  if (system.machines.count > 1) return false;
  // A built-in design that replicates would start with one node, but its promises and its name are those of a cluster.
  return machinesOf(topology, isOwnDesign(topology.id) ? system : DEFAULT_SYSTEM) > 1;
}

/** For each experiment with the system's load, the throughput that must suffice for it. */
const THROUGHPUTS = { load: "highest-rate", replicaLoad: "replica-rate" } as const;

export function hasSystemLoad(experiment: ExperimentId): experiment is keyof typeof THROUGHPUTS {
  return experiment in THROUGHPUTS;
}

/**
 * Whether a series has a load that its design is known not to carry. Its latencies would grow for as long as a run
 * lasts, and mean nothing, so it is not run.
 */
export function isOverloaded({ experiment }: Series, topology: Topology, measurements: Measurements): boolean {
  const throughput = hasSystemLoad(experiment) ? figureOf(THROUGHPUTS[experiment], topology, measurements) : undefined;
  return throughput !== undefined && throughput.value < measurements.system.load.rate;
}

/**
 * Whether a series has the system's load, and the budget did not suffice to find out whether its design carries that
 * load. Nobody could tell whether its latencies mean anything, so it is not run.
 */
export function lacksThroughput(
  { design, experiment }: Series,
  topology: Topology,
  measurements: Measurements,
): boolean {
  if (!hasSystemLoad(experiment)) return false;
  const { from }: Definition = DEFINITIONS[THROUGHPUTS[experiment]];
  return from(topology, measurements).some(
    (each) => findExhausted(measurements, { design, experiment: each }) !== undefined,
  );
}
