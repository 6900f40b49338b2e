import { setMaxListeners } from "node:events";
import { workerProgram } from "../../files/worker-program.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { SeedJob, SeedResult } from "./worker-messages.ts";
import { WorkerPool, type SeedThread } from "./worker-pool.ts";

export type WatchedRunner = (
  plan: Plan,
  maxEvents?: number,
  more?: Pick<
    SeedJob,
    "profiles" | "triesOnce" | "isRepetition" | "followUps" | "ledger" | "measuresCoverage" | "answersOnly"
  >,
) => Promise<SeedResult | undefined>;

/**
 * Lends `use` a function that runs plans on watched threads, so that a design that hangs is reported. Calls that
 * overlap get a thread each. All threads end with `use`.
 *
 * @param idle threads to use before any is started
 */
export async function withWatchedRunner<Result>(
  interrupted: AbortSignal,
  use: (run: WatchedRunner) => Promise<Result>,
  idle: SeedThread[] = [],
): Promise<Result> {
  const ended = new AbortController();
  const stopped = AbortSignal.any([interrupted, ended.signal]);
  // Each run that is under way listens to the signal, and Node warns of more than ten listeners.
  setMaxListeners(0, stopped);
  try {
    return await use(async (plan, maxEvents, more) => {
      const { scenario, topology, seed } = plan;
      const job = {
        scenario,
        topology,
        seed,
        plan,
        unmeasured: true,
        ...more,
        ...(maxEvents !== undefined && { maxEvents }),
      };
      let result: SeedResult | undefined;
      const pool = new WorkerPool({ workers: 1, program: workerProgram, interrupted: stopped, idle });
      await pool.run([job], (seen) => void (result = seen));
      return result;
    });
  } finally {
    ended.abort();
    await Promise.all(idle.splice(0).map((thread) => thread.end()));
  }
}
