import { EXPERIMENT_IDS, EXPERIMENTS } from "../../evaluation/experiments.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import { seedsOf, withSeed, type Measurements, type Series } from "../../evaluation/saved/measurements.ts";
import type { Trial } from "../../evaluation/trial.ts";
import type { ClusterSettings, Topology } from "../../topologies/topology.ts";
import { build } from "../build.ts";
import { sourcesOf } from "../run/sources.ts";
import type { CommandContext } from "../terminal/command.ts";
import { Progress } from "../terminal/progress.ts";
import type { SeedResult } from "../workers/worker-messages.ts";
import { WorkerPool, type OwnedJob } from "../workers/worker-pool.ts";
import { workerProgram } from "../workers/worker-program.ts";
import { saveMeasurements, type OpenMeasurements } from "./saved-measurements.ts";

/** The seeds of an experiment by default: the fewest that give an interval, or two where none is needed. */
export const SEEDS = { all: MIN_SEEDS, few: 2 } as const;

/** What to measure. */
export interface MeasuringRequest {
  readonly designs: readonly Topology[];
  /** Of every experiment; undefined for {@link SEEDS}. */
  readonly seeds: number | undefined;
  readonly workers: number;
  /** Changes to the settings of these designs. */
  readonly settings?: ClusterSettings | undefined;
}

/** One seed of an experiment on a design. */
interface Task extends Series {
  readonly trial: Trial;
  /** The build that measures it. */
  readonly by: string;
}

/**
 * Measures the seeds that this build has not measured yet, on worker threads. Each is saved at once, so that an interruption
 * loses only those in progress.
 *
 * @returns all measurements @throws WorkerStartError
 */
export async function measureInto(
  path: string,
  before: OpenMeasurements,
  request: MeasuringRequest,
  { err, interrupted }: CommandContext,
): Promise<Measurements> {
  const tasks = missingSeeds(before, request);
  const progress = new Progress(err, tasks.length);
  let measurements: Measurements = before;
  const take = ({ trial, by, ...series }: Task, { failure, metrics }: SeedResult): void => {
    const { seed } = trial;
    if (failure !== undefined) {
      progress.clear();
      err.write(`${err.say("designs-not-measured", { ...series, seed, reason: failure.message })}\n`);
    } else {
      const values = EXPERIMENTS[series.experiment].values(metrics, trial);
      const date = new Date().toISOString().slice(0, "2026-12-23".length);
      measurements = withSeed(measurements, series, { seed, build: by, date, values });
      saveMeasurements(path, measurements);
    }
    progress.advance();
  };
  const jobs = tasks.map((task): OwnedJob => {
    const plan = EXPERIMENTS[task.experiment].plan(task.trial);
    const { scenario, topology, seed } = plan;
    return { scenario, topology, seed, plan, answersOnly: true, take: (result) => take(task, result) };
  });
  try {
    await new WorkerPool({ workers: request.workers, program: workerProgram, interrupted }).runAll([jobs.values()]);
  } finally {
    progress.clear();
  }
  if (interrupted.aborted) err.write(`${err.say("designs-interrupted", { path })}\n`);
  return measurements;
}

/** A user's design counts as another build once its file, or one that it imports, has changed. */
function buildOf(design: string): string {
  return [build, ...sourcesOf([], [design]).map(({ hash }) => hash.slice(0, 7))].join("+");
}

function missingSeeds(measurements: OpenMeasurements, { designs, seeds, settings }: MeasuringRequest): Task[] {
  const { system, size } = measurements;
  const builds = new Map(designs.map(({ id }) => [id, buildOf(id)]));
  const tasks = designs.flatMap((topology) =>
    EXPERIMENT_IDS.filter((id) => EXPERIMENTS[id].appliesTo(topology, system)).flatMap((experiment) => {
      const series = { design: topology.id, experiment };
      const by = builds.get(topology.id) as string;
      const done = seedsOf(measurements, series).flatMap((each) => (each.build === by ? [each.seed] : []));
      return Array.from({ length: seeds ?? SEEDS[EXPERIMENTS[experiment].seeds] }, (_, index) => index + 1)
        .filter((seed) => !done.includes(seed))
        .map((seed) => ({ ...series, by, trial: { system, topology, size, seed, settings } }));
    }),
  );
  // With one seed of everything first, an interruption leaves an answer. But a thread keeps only one database of full size.
  return size === "full" ? tasks : tasks.sort((a, b) => a.trial.seed - b.trial.seed);
}
