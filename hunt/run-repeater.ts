import type { Plan } from "../runs/plans/plan.ts";
import type { RunReport } from "../runs/run.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { runQuickly, type PlanRunner, type SearchedRun } from "./plan-runner.ts";

type WholeRun = NonNullable<SearchedRun["whole"]>;

/**
 * Repeats failing runs on this thread, which shows whether they are deterministic. A run of a slow program may take longer
 * than an interrupted command has left, so the report of the first run then takes the place of the second.
 */
export class RunRepeater {
  private readonly design: Topology;
  private readonly interrupted: AbortSignal | undefined;
  private readonly firstRuns = new WeakMap<Plan, WholeRun>();

  constructor(design: Topology, interrupted: AbortSignal | undefined) {
    this.design = design;
    this.interrupted = interrupted;
  }

  note(plan: Plan, run: SearchedRun | undefined): void {
    if (run?.whole !== undefined) this.firstRuns.set(plan, run.whole);
  }

  /** Returns a runner that notes each of its runs. */
  watch(run: PlanRunner): PlanRunner {
    return async (plan, ...rest) => {
      const result = await run(plan, ...rest);
      this.note(plan, result);
      return result;
    };
  }

  async repeat(plan: Plan): Promise<RunReport> {
    const first = this.firstRuns.get(plan);
    if (first === undefined) return runQuickly(this.design, plan, { isRepetition: true });
    const onEvent = (): void => this.interrupted?.throwIfAborted();
    try {
      onEvent();
      return await runQuickly(this.design, plan, { onEvent, isRepetition: true });
    } catch (error) {
      if (this.interrupted?.aborted !== true) throw error;
      return linkToPlan(first, plan);
    }
  }
}

/** A report names each fault by its object in the plan, and another thread has had only a copy of the plan. */
function linkToPlan({ plan: copy, report }: WholeRun, plan: Plan): RunReport {
  const faults = report.faults.map((fault) => ({
    ...fault,
    planned: plan.faults[copy.faults.indexOf(fault.planned)] ?? fault.planned,
  }));
  return { ...report, faults };
}
