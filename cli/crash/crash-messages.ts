import type { FaultName } from "../../runs/crash/engine/call-faults.ts";
import type { FaultCounts } from "../../runs/crash/engine/explore-errors.ts";
import type { CrashFailure, ExploredModel } from "../../runs/crash/engine/explore.ts";
import type { DesignCatch } from "../../scenarios/bugs/hunt-design.ts";
import type { FromThread } from "../workers/watched-thread.ts";

/** A job for a worker of a crash exploration: explore one workload in one way, or hunt for a planted bug. */
export type CrashJob = {
  readonly workload: string;
  readonly seed: number;
  /** The bug to plant in the engine before the job starts. */
  readonly bug?: string;
} &
  /** Explores with the bug planted until a case catches it. */
  (
    | { readonly kind: "hunt" }
    | {
        readonly kind: "states";
        readonly model: ExploredModel;
        readonly bound: number;
        readonly nestedEvery: number;
        readonly nestedBound: number;
        readonly call?: number;
      }
    | { readonly kind: "errors"; readonly model: ExploredModel; readonly every: number; readonly bound: number }
    | { readonly kind: "rot"; readonly moments: number; readonly bits: number }
    /** Runs random workloads without a crash. */
    | { readonly kind: "runs"; readonly size: "random" | "large"; readonly first: number; readonly count: number }
    /** Counts the calls on the disk that writes and reads take. */
    | { readonly kind: "costs" }
  );

/** The result of a job. Counts that do not apply to its kind are 0. */
export interface CrashJobResult {
  readonly job: CrashJob;
  readonly calls: number;
  readonly points: number;
  readonly nestedPoints: number;
  /** The number of disk states that were checked. */
  readonly states: number;
  /** The hashes of the distinct disk states. */
  readonly hashes: Float64Array;
  readonly errors: number;
  readonly recoveries: number;
  readonly byFault: ReadonlyMap<FaultName, FaultCounts>;
  /** The number of runs with a flipped bit or other damage to a file. */
  readonly bits: number;
  readonly noticed: number;
  readonly right: number;
  /** The number of workloads that ran without a crash. */
  readonly runs: number;
  readonly failures: readonly CrashFailure[];
  /** The run that reveals a bug planted in a design. */
  readonly shown?: DesignCatch | undefined;
  /** For a hunt: the CPU time of the process until it ended, in seconds. */
  readonly seconds?: number;
}

export interface ToCrashWorker {
  readonly job: CrashJob;
}

/** Reports the progress of a job from time to time. */
export interface CrashNote {
  readonly type: "progress";
  readonly tried: number;
}

export type FromCrashWorker = FromThread<CrashJobResult, CrashNote>;
