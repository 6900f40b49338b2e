import type { EngineExploration } from "../../report/suite-report.ts";
import { replayCommand } from "../crash/crash-failure.ts";
import type { CrashJob, CrashJobResult } from "../crash/crash-messages.ts";
import { CrashPool } from "../crash/crash-pool.ts";
import { crashWorkerProgram } from "../../files/worker-program.ts";

/** More would only repeat the same bug. */
const MAX_FAILURES = 3;

/**
 * Runs a few seconds of crash exploration on the engine, as a part of a suite. Scenarios alone use only some of the
 * engine's methods, and crash it at few points.
 *
 * @throws CrashWorkerError
 */
export async function exploreEngine(
  jobs: readonly CrashJob[],
  workers: number,
  interrupted: AbortSignal,
): Promise<EngineExploration> {
  const results = new Map<string, CrashJobResult>();
  const pool = new CrashPool({ workers, program: crashWorkerProgram, interrupted });
  await pool.run(jobs.values(), {
    result: (result) => results.set(JSON.stringify(result.job), result),
    progress: () => undefined,
  });
  // In the order of the jobs, so that the report is the same on any number of workers.
  const ordered = jobs.flatMap((job) => results.get(JSON.stringify(job)) ?? []);
  const sum = (count: "runs" | "states" | "errors" | "bits"): number =>
    ordered.reduce((total, result) => total + result[count], 0);
  return {
    workloads: sum("runs"),
    states: sum("states"),
    errors: sum("errors"),
    bits: sum("bits"),
    failures: ordered
      .flatMap(({ job, failures: [first] }) =>
        first === undefined ? [] : [{ problem: first.problem, command: replayCommand(first, job.bug) }],
      )
      .slice(0, MAX_FAILURES),
  };
}
