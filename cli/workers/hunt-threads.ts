import { workerProgram } from "../../files/worker-program.ts";
import type { HuntRequest } from "../../hunt/hunt-design.ts";
import type { PageRun } from "../../hunt/record-example.ts";
import type { CoveredFunction, FunctionCoverage } from "../../loading/function-coverage.ts";
import { total } from "../../runs/results/tested.ts";
import { withWatchedRunner } from "./watched-runner.ts";
import type { ExampleJob } from "./worker-messages.ts";
import { SeedThread } from "./worker-pool.ts";

/** What the threads of a hunt do for it. */
interface HuntThreads extends Pick<HuntRequest, "run" | "listFunctions"> {
  /** Call this after all runs. A thread that has run the design records it in half the time of the main thread. */
  readonly recordExample: (job: ExampleJob) => Promise<PageRun | undefined>;
}

/**
 * Like {@link withWatchedRunner}, but the threads also note which of the user's functions they call, and can record a run.
 *
 * @param own the coverage of this thread, which calls a workload's functions to draw plans. Without it, nothing is noted
 */
export function withHuntThreads<Result>(
  interrupted: AbortSignal,
  own: FunctionCoverage | undefined,
  use: (threads: HuntThreads) => Promise<Result>,
): Promise<Result> {
  const idle: SeedThread[] = [];
  const recordExample = (job: ExampleJob): Promise<PageRun | undefined> => recordOn(idle, job, interrupted);
  if (own === undefined) return withWatchedRunner(interrupted, (run) => use({ run, recordExample }), idle);
  return withWatchedRunner(
    interrupted,
    (run) =>
      use({
        run(plan, maxEvents, more) {
          own.noteRun();
          return run(plan, maxEvents, { ...more, measuresCoverage: true });
        },
        listFunctions: () => listFunctions(own, idle),
        recordExample,
      }),
    idle,
  );
}

async function recordOn(idle: SeedThread[], job: ExampleJob, interrupted: AbortSignal): Promise<PageRun | undefined> {
  const thread = idle.shift() ?? new SeedThread(workerProgram);
  // A few thousand events of a real server can outlast the time that an interrupted command has left.
  const end = (): void => void thread.end();
  interrupted.addEventListener("abort", end);
  try {
    return await thread.recordExample(job);
  } finally {
    interrupted.removeEventListener("abort", end);
    await thread.end();
  }
}

/** Returns none if a thread was lost, because it may have called any of them. */
async function listFunctions(own: FunctionCoverage, threads: readonly SeedThread[]): Promise<CoveredFunction[]> {
  const answers = await Promise.all(threads.map((thread) => thread.readCoverage()));
  const workers = answers.flatMap((answer) => answer ?? []);
  if (total(workers, (worker) => worker.runs) !== own.runs) return [];
  const ofWorkers = workers.flatMap((worker) => worker.functions);
  // Reading takes as long as several runs, and this thread could add nothing.
  if (ofWorkers.every(({ isCalled }) => isCalled)) return ofWorkers;
  // Workers load only the design, whereas this thread also runs whatever has started the command.
  const scripts = new Set(ofWorkers.map(({ script }) => script));
  return [...ofWorkers, ...own.read().functions.filter(({ script }) => scripts.has(script))];
}
