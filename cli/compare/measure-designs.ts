import { EXPERIMENT_IDS, EXPERIMENTS, type ExperimentId } from "../../evaluation/experiments.ts";
import { seedsOf, withSeed, type Measurements, type Series } from "../../evaluation/saved/measurements.ts";
import type { Procedure, SeedValues } from "../../evaluation/trial.ts";
import type { Plan } from "../../runs/plan.ts";
import type { ClusterSettings, Topology } from "../../topologies/topology.ts";
import { build } from "../build.ts";
import type { SeedResult } from "../workers/worker-messages.ts";
import { WorkerPool, type OwnedJob } from "../workers/worker-pool.ts";

/** What to measure. */
export interface MeasuringRequest {
  readonly designs: readonly Topology[];
  readonly experiments?: readonly ExperimentId[];
  /** The number of seeds of experiments whose values scatter little, and of those that simulate failures. */
  readonly seeds: { readonly usual: number; readonly rare: number };
  readonly workers: number;
  /** Changes to the settings of these designs. */
  readonly settings?: ClusterSettings | undefined;
}

export interface MeasuringOptions {
  readonly program: URL;
  readonly interrupted: AbortSignal;
  /** Called with all measurements after each new seed, so that they can be saved. */
  readonly onSeed?: (measurements: Measurements) => void;
  /** Called for a seed that could not be measured. */
  readonly onFailure?: (series: Series, seed: number, reason: string) => void;
}

/** One seed of an experiment on a design. */
interface Task extends Series {
  readonly topology: Topology;
  readonly seed: number;
}

/** Returns the seeds that this build has not measured yet, one design after the other. */
export function missingSeeds(measurements: Measurements, request: MeasuringRequest): Task[] {
  const { designs, seeds, experiments = EXPERIMENT_IDS } = request;
  return designs.flatMap((topology) => {
    const design = topology.id;
    const wanted = experiments.filter((id) => EXPERIMENTS[id].appliesTo(topology, measurements.system));
    const tasks = wanted.flatMap((experiment) => {
      const { rare } = EXPERIMENTS[experiment];
      const done = new Set(
        seedsOf(measurements, { design, experiment }).flatMap((each) => (each.build === build ? [each.seed] : [])),
      );
      return Array.from({ length: rare ? seeds.rare : seeds.usual }, (_, index) => index + 1)
        .filter((seed) => !done.has(seed))
        .map((seed) => ({ design, experiment, topology, seed }));
    });
    // Finish a seed in all experiments before the next one, so that an interruption leaves usable figures.
    return tasks.sort((a, b) => a.seed - b.seed);
  });
}

/** Measures designs on worker threads, and adds the seeds to existing measurements. */
export class MeasuringRun {
  private readonly options: MeasuringOptions;
  private readonly workers: number;
  private readonly settings: ClusterSettings;
  private readonly waiting: Task[];
  /** The next plans of trials that have begun. */
  private readonly due: OwnedJob[] = [];
  /** All measurements so far. */
  measurements: Measurements;

  constructor(measurements: Measurements, request: MeasuringRequest, options: MeasuringOptions) {
    this.measurements = measurements;
    this.options = options;
    this.workers = request.workers;
    this.settings = request.settings ?? {};
    this.waiting = missingSeeds(measurements, request);
  }

  /** @returns all measurements, including those before an interruption @throws WorkerStartError */
  async run(): Promise<Measurements> {
    const { interrupted, program } = this.options;
    const pool = new WorkerPool({ workers: this.workers, program, interrupted });
    await pool.runAll([this]);
    return this.measurements;
  }

  /** Returns the next job, for a pool that also has other jobs. */
  next(): IteratorResult<OwnedJob, undefined> {
    for (;;) {
      const due = this.due.shift();
      if (due !== undefined) return { done: false, value: due };
      const place = this.waiting.findIndex((task) => this.canBegin(task));
      const [task] = place < 0 ? [] : this.waiting.splice(place, 1);
      if (task === undefined) return { done: true, value: undefined };
      const { topology, experiment, seed } = task;
      const { system, lengths } = this.measurements;
      const trial = { system, lengths, topology, seed, settings: this.settings };
      const procedure = EXPERIMENTS[experiment].measure(trial, this.valuesOfFirst(task));
      this.proceed(task, procedure, procedure.next());
    }
  }

  /** The search for a rate begins at that of seed 1, so its result must not depend on which seed ends first. */
  private canBegin(task: Task): boolean {
    return task.experiment !== "rate" || task.seed === 1 || this.valuesOfFirst(task) !== undefined;
  }

  private valuesOfFirst(task: Task): SeedValues | undefined {
    return seedsOf(this.measurements, task).find(({ seed, build: by }) => seed === 1 && by === build)?.values;
  }

  private take(result: SeedResult, task: Task, procedure: Procedure): void {
    const { failure } = result;
    if (failure === undefined) this.proceed(task, procedure, procedure.next(result));
    else this.options.onFailure?.(task, task.seed, failure.message);
  }

  private proceed(task: Task, procedure: Procedure, step: IteratorResult<Plan, SeedValues>): void {
    const { design, seed } = task;
    if (step.done !== true) {
      const { value: plan } = step;
      const { answersOnly } = EXPERIMENTS[task.experiment];
      const take = (result: SeedResult): void => this.take(result, task, procedure);
      this.due.push({ scenario: plan.scenario, topology: design, seed, plan, answersOnly, take });
      return;
    }
    const date = new Date().toISOString().slice(0, "2026-12-23".length);
    this.measurements = withSeed(this.measurements, task, { seed, build, date, values: step.value });
    this.options.onSeed?.(this.measurements);
  }
}
