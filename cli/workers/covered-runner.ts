import type { HuntRequest } from "../../hunt/hunt-design.ts";
import type { CoveredFunction, FunctionCoverage } from "../../loading/function-coverage.ts";
import { total } from "../../runs/results/tested.ts";
import { withWatchedRunner } from "./watched-runner.ts";
import type { SeedThread } from "./worker-pool.ts";

/**
 * Like {@link withWatchedRunner}, but the threads also note which of the user's functions they call.
 *
 * @param own the coverage of this thread, which calls a workload's functions to draw plans. Without it, nothing is noted
 */
export function withCoveredRunner<Result>(
  interrupted: AbortSignal,
  own: FunctionCoverage | undefined,
  use: (runner: Pick<HuntRequest, "run" | "listFunctions">) => Promise<Result>,
): Promise<Result> {
  if (own === undefined) return withWatchedRunner(interrupted, (run) => use({ run }));
  const idle: SeedThread[] = [];
  return withWatchedRunner(
    interrupted,
    (run) =>
      use({
        run(plan, maxEvents, more) {
          own.noteRun();
          return run(plan, maxEvents, { ...more, measuresCoverage: true });
        },
        listFunctions: () => listFunctions(own, idle),
      }),
    idle,
  );
}

/** Returns none if a thread was lost, because it may have called any of them. */
async function listFunctions(own: FunctionCoverage, threads: readonly SeedThread[]): Promise<CoveredFunction[]> {
  const answers = Promise.all(threads.map((thread) => thread.readCoverage()));
  const { runs, functions } = own.read();
  const workers = (await answers).flatMap((answer) => answer ?? []);
  if (total(workers, (worker) => worker.runs) !== runs) return [];
  const ofWorkers = workers.flatMap((worker) => worker.functions);
  // Workers load only the design, whereas this thread also runs whatever has started the command.
  const scripts = new Set(ofWorkers.map(({ script }) => script));
  return [...ofWorkers, ...functions.filter(({ script }) => scripts.has(script))];
}
