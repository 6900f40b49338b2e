/** Finds the runs from which a figure was calculated. */

import { EXPERIMENTS, type ExperimentId } from "../../evaluation/experiments.ts";
import { DEFINITIONS, type Definition, type FigureId } from "../../evaluation/figures/definitions.ts";
import { seedsOf, type Measurements } from "../../evaluation/saved/measurements.ts";
import { systemOfRuns } from "../../evaluation/saved/shipped.ts";
import { FAILURE_KINDS } from "../../evaluation/system.ts";
import { RETURN_OF_WRITES } from "../../explain/story/topic.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";

/** The runs of one experiment, each with what it contributes to a figure. */
export interface ExperimentRuns {
  readonly experiment: ExperimentId;
  readonly runs: readonly { readonly seed: number; readonly value: number | undefined }[];
}

export function runsBehind(id: FigureId, topology: Topology, measurements: Measurements): ExperimentRuns[] {
  const { from, of }: Definition = DEFINITIONS[id];
  return from(topology, measurements).map((experiment) => ({
    experiment,
    runs: seedsOf(measurements, { design: topology.id, experiment }).map(({ seed, values }) => ({
      seed,
      value: of(new Map([[experiment, values]]), topology, measurements),
    })),
  }));
}

interface Run {
  readonly experiment: ExperimentId;
  readonly seed: number;
}

/**
 * Returns the plan that repeats a measured run. It returns undefined for a user's design, whose code the plan would
 * need, and for measurements of version 1, whose runs this build cannot repeat.
 */
export function planOfRun(topology: Topology, { experiment, seed }: Run, measurements: Measurements): Plan | undefined {
  const { size } = measurements;
  if (size === "burst" || isOwnDesign(topology.id)) return undefined;
  const system = systemOfRuns(measurements, { design: topology.id, experiment });
  return EXPERIMENTS[experiment].plan({ system, topology, size, seed });
}

/** Returns what the story of a run with a failure must be about to explain a figure: the loss or the outage. */
export function topicOfFigure({ id, value }: { readonly id: FigureId; readonly value: number | undefined }): string {
  const isLoss = (id === "lost-time" || id === "lost-writes") && value !== undefined && value > 0;
  return isLoss ? "lost-writes" : RETURN_OF_WRITES;
}

/** Whether a run has measured a failure, and not a load. */
export function isFailureRun({ experiment }: Run): boolean {
  return FAILURE_KINDS.some((kind) => kind === experiment);
}

/** Returns the plan of a run if a browser can show it. Runs under load have too many events. */
export function playablePlan(topology: Topology, run: Run, measurements: Measurements): Plan | undefined {
  return isFailureRun(run) ? planOfRun(topology, run, measurements) : undefined;
}
