import type { SeedValues } from "../../evaluation/experiment.ts";
import type { Series } from "../../evaluation/saved/measurements.ts";
import type { System } from "../../evaluation/system.ts";
import type { Machines } from "../../explain/facts/machines.ts";
import type { Duration } from "../../host/time.ts";
import type { RunNews } from "../../explain/picture/run-news.ts";
import type { RunOutcome, RunPhase } from "../../explain/recording/run-outcome.ts";
import type { SuiteReportEntry } from "../../report/suite-report.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { PlanDraft } from "../../scenarios/definition/complete-scenario.ts";
import type { Attempt, Ruling } from "../challenges/attempt.ts";
import type { Session } from "../playground/session.ts";

/** Identifies a run: a seed of a scenario on a topology, or a plan that was saved, shrunk or edited. */
export type RunSubject =
  | {
      readonly scenario: string;
      readonly topology: string;
      readonly seed: number;
      /** The plan of the seed, for a scenario that this build does not contain. */
      readonly drawn?: Plan | undefined;
    }
  | { readonly plan: Plan };

/** A plan of which every part has a default, as lessons contain it. */
export interface DraftSubject {
  /** The name of the scenario that the completed plan belongs to. */
  readonly name: string;
  readonly draft: PlanDraft;
  readonly topology: string;
  readonly seed: number;
}

/** A request of the page to its worker. To cancel it, the page terminates the worker. */
export interface ToEngineRoom {
  readonly subject: RunSubject | DraftSubject;
  /**
   * "recording" includes everything that the screens show; "verdict" leaves it out, which is faster. "shrunk" asks for
   * the smallest plan that violates the same promise.
   */
  readonly wanted: "verdict" | "recording" | "shrunk";
  /**
   * The kind of finding whose story to record, or that is to be shrunk. If it is undefined or did not occur, the most important finding is used.
   */
  readonly finding?: string | undefined;
}

/** Asks for the next part of the run of a playground's session. */
export interface StretchRequest {
  readonly wanted: "stretch";
  readonly session: Session;
  /**
   * The time up to which the page has received the run, or undefined if it has nothing. Times are relative to
   * `faultsFrom`.
   */
  readonly known: Duration | undefined;
  readonly to: Duration;
  /**
   * If a new run must start, its plan extends to this time, even if `to` is earlier. No action may be later than this
   * time.
   */
  readonly planned?: Duration | undefined;
  /** After this many records, stop early at the next point at which simulated time advances. */
  readonly maxRecords?: number | undefined;
}

export interface Stretch {
  /** Whether this is the beginning of another run, which replaces the one that the page has. */
  readonly isNew: boolean;
  readonly machines: Machines;
  readonly news: RunNews;
  readonly reached: Duration;
  /** True time from which the times of acts count. */
  readonly faultsFrom: number;
  /** The fingerprint of the run so far. */
  readonly fingerprint: string;
}

/** Asks for the runs of a cell of the table of hazards. */
export interface CellRequest {
  readonly wanted: "cell";
  readonly scenario: string;
  readonly topology: string;
}

/** Asks for the values of one seed of an experiment on a built-in design. */
export interface MeasureRequest {
  readonly wanted: "values";
  readonly system: System;
  readonly series: Series;
  readonly seed: number;
}

/** Everything that the page can ask of its worker. */
export type WorkerRequest =
  | ToEngineRoom
  | StretchRequest
  | CellRequest
  | MeasureRequest
  | { readonly wanted: "judgement"; readonly session: Session }
  | ({ readonly wanted: "ruling" } & Attempt);

/** Tells an idle worker to prepare for its first request. It gets no answer. */
export const WARM_UP = "warm-up";

/** The worker's messages: progress from time to time, and finally the result. */
export type FromEngineRoom =
  | { readonly type: "progress"; readonly events: number; readonly phase: RunPhase }
  | { readonly type: "done"; readonly outcome: RunOutcome }
  | ({ readonly type: "stretch" } & Stretch)
  | ({ readonly type: "smaller" } & ShrinkProgress)
  | { readonly type: "ruled"; readonly ruling: Ruling }
  | { readonly type: "counted"; readonly entry: SuiteReportEntry }
  | { readonly type: "ran" }
  | { readonly type: "measured"; readonly values: SeedValues }
  | { readonly type: "shrunk"; readonly plan: Plan }
  /** This build cannot execute the request, for example because the topology is unknown. */
  | { readonly type: "refused"; readonly reason: string };

/** How far the search for a smaller plan has come. */
export interface ShrinkProgress {
  /** The number of plans tried. */
  readonly tries: number;
  /** The smallest plan so far, and its number of operations and faults. */
  readonly plan: Plan;
  readonly size: number;
}
