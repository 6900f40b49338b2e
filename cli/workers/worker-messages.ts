import type { Warning } from "../../host/warnings.ts";
import type { ThreadCoverage } from "../../loading/function-coverage.ts";
import type { FollowUpPace } from "../../runs/copies/follow-up.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { OwedRow } from "../../runs/results/named-rows.ts";
import type { RunFailure } from "../../runs/simulate-plan.ts";
import type { OperationTrace } from "../../scenarios/traces/trace-table.ts";
import type { FromThread } from "./watched-thread.ts";
import type { PageRun } from "../../hunt/record-example.ts";
import type { SearchedRun, SurveyRequest } from "../../hunt/plan-runner.ts";

/** A job that runs one seed. */
export interface SeedJob {
  /** The name of a built-in scenario, or the absolute path of a user's own. */
  readonly scenario: string;
  readonly topology: string;
  readonly seed: number;
  /** Run this plan instead of drawing one from the seed. */
  readonly plan?: Plan;
  /** Measure only how the load was answered; see `answersOnly` of RunPlanOptions. */
  readonly answersOnly?: boolean;
  /** Measure nothing, because nobody reads the metrics. */
  readonly unmeasured?: boolean;
  /** List the kinds of messages that were sent and held. */
  readonly countsMessages?: boolean;
  /** Note which functions are called. If any job of a thread asks for that, its first one must. */
  readonly measuresCoverage?: boolean;
  /** Stop after this many events: a measurement's budget, or the place where an earlier run hung. */
  readonly maxEvents?: number;
  /** End the thread when it has spent this much CPU time on the job. */
  readonly maxCpuSeconds?: number;
  /** The recorded trace of the scenario, for a thread that started before the trace was read. */
  readonly trace?: OperationTrace;
  /** Profile the design. The plan runs only if the profile's first run could not be judged, to find out why. */
  readonly profiles?: SurveyRequest;
  /** If the job hangs, do not repeat it to find out where. */
  readonly triesOnce?: boolean;
  /** See `RunPlanOptions`. */
  readonly isRepetition?: boolean;
  /** See `RunPlanOptions`. */
  readonly followUps?: FollowUpPace | undefined;
  /** See `RunPlanOptions`. */
  readonly ledger?: readonly OwedRow[] | undefined;
  /** Run the seed twice more and report where the two runs diverge. */
  readonly compare?: boolean;
}

/** The result of a seed: the part of its report that is sent between threads. */
export interface SeedResult extends SearchedRun {
  readonly failure: RunFailure | undefined;
  readonly events: number;
  /** True time at the end of the run, in nanoseconds. */
  readonly time: number;
  /** The seconds that the thread spent on it. */
  readonly seconds: number;
  /** Whether the job was ended at its `maxProcessorSeconds`. */
  readonly isOutOfCpuTime?: boolean;
  /** Where two further runs diverged, if the job asked to compare them. */
  readonly divergence?: string;
}

/** Indexes into the memory that a worker shares with its watchdog. */
export const Heartbeat = {
  /** The number of events completed in the current seed (low 32 bits). */
  EVENTS: 0,
  /** 1 while the plan is drawn and run, 0 while the history is judged. */
  RUNNING: 1,
  /** The number of events completed while the database of a load is prepared, before event 1 (low 32 bits). */
  PREPARING: 2,
  LENGTH: 3,
} as const;

/** Asks for the recording of a plan that is known to end, so no watchdog follows it. */
export interface ExampleJob {
  /** The id of the design. The plan has the word by which the user has named it. */
  readonly topology: string;
  readonly example: Plan;
}

export interface ToWorker {
  readonly job: SeedJob | ExampleJob | "read-coverage";
}

export interface WorkerNote {
  readonly type: "warning";
  readonly warning: Warning;
}

export type FromWorker = FromThread<SeedResult | PageRun | ThreadCoverage | undefined, WorkerNote>;
