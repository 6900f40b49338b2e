import type { SeedValues } from "../../evaluation/experiment.ts";
import type { SuiteReportEntry } from "../../report/suite-report.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Attempt, Ruling } from "../challenges/attempt.ts";
import type { Session } from "../playground/session.ts";
import type { RunOutcome, RunPhase } from "../../explain/recording/run-outcome.ts";
import type { CellRequest, MeasureRequest, ShrinkProgress, Stretch, StretchRequest, ToEngineRoom } from "./messages.ts";

/** Why a request has no result. */
export type NoAnswer = { readonly type: "refused"; readonly reason: string } | { readonly type: "cancelled" };

/** The result of a request for a run. */
export type EngineAnswer = { readonly type: "done"; readonly outcome: RunOutcome } | NoAnswer;

/** The result of a request for a smaller plan. */
export type ShrinkAnswer = { readonly type: "shrunk"; readonly plan: Plan } | NoAnswer;

export type StretchAnswer = ({ readonly type: "stretch" } & Stretch) | NoAnswer;

export type RulingAnswer = { readonly type: "ruled"; readonly ruling: Ruling } | NoAnswer;

export type CellAnswer = { readonly type: "counted"; readonly entry: SuiteReportEntry } | NoAnswer;

export type MeasureAnswer = { readonly type: "measured"; readonly values: SeedValues } | NoAnswer;

export type OnProgress = (events: number, phase: RunPhase) => void;

/** Executes requests, one at a time. A new request cancels the current one. */
export interface Engine {
  run(request: ToEngineRoom, onProgress: OnProgress): Promise<EngineAnswer>;
  /** Starts the worker and has its code compiled, so that the next request need not wait for that. */
  warmUp?(): void;
  /** Searches for the smallest plan that has the same finding as this run. */
  shrink(request: Omit<ToEngineRoom, "wanted">, onProgress: (progress: ShrinkProgress) => void): Promise<ShrinkAnswer>;
  /** Cancels the current request. */
  cancel(): void;
}

export interface LiveEngine {
  /**
   * Advances the run that the worker keeps in memory. It waits for the previous request, because cancelling would
   * terminate the worker and lose the run.
   */
  stretch(request: StretchRequest): Promise<StretchAnswer>;
}

export interface CellEngine extends Pick<Engine, "warmUp" | "cancel"> {
  /** Runs the seeds of a cell. It cancels the current request. */
  runCell(request: CellRequest): Promise<CellAnswer>;
}

export interface MeasuringEngine extends Pick<Engine, "cancel"> {
  /** Runs one seed of an experiment, and calls `onRun` after each of its runs. It cancels the current request. */
  measure(request: MeasureRequest, onRun: () => void): Promise<MeasureAnswer>;
}

export interface Referee {
  /** Runs an attempt at a challenge. It cancels the current request. */
  judge(attempt: Attempt): Promise<RulingAnswer>;
  /** Runs a session of free play up to its final check. It cancels the current request. */
  judgeSession(session: Session): Promise<EngineAnswer>;
}
