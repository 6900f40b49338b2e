import type { SeedResult } from "../../cli/workers/worker-messages.ts";
import { WorkerPool } from "../../cli/workers/worker-pool.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { describeRun } from "./sample.ts";

/**
 * Runs plans on a worker thread of the command line, and describes each run. The last plan runs first, so that state which one
 * run leaves to the next shows as a difference.
 */
export async function runBackwardsOnWorker(plans: readonly Plan[], program: URL): Promise<string[]> {
  const lines: string[] = [];
  const jobs = plans.map((plan, index) => {
    const { scenario, topology, seed } = plan;
    const take = (result: SeedResult): void => void (lines[index] = describeRun(plan, result));
    return { scenario, topology, seed, plan, unmeasured: true, take };
  });
  await new WorkerPool({ workers: 1, program }).runAll([jobs.reverse().values()]);
  return lines;
}
