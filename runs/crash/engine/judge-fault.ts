import {
  CorruptionError,
  DatabaseFailedError,
  TableMissingError,
  UnsupportedFormatError,
} from "../../../engine/index.ts";
import { describeError } from "../../../sim/failure.ts";
import type { Claim } from "./call-faults.ts";
import { NOTHING_PROMISED, type Ledger, type Promised } from "./ledger.ts";
import { problemOf, type EngineProblem } from "./problem.ts";
import type { WorkloadRecording } from "./record-workload.ts";
import { judge, type Recovered } from "./recovery.ts";

/** Returns whether an error reports that the disk does not hold what was written to it. */
export function reportsDamage(error: unknown): boolean {
  if (error instanceof DatabaseFailedError) return reportsDamage(error.cause);
  return (
    error instanceof CorruptionError || error instanceof UnsupportedFormatError || error instanceof TableMissingError
  );
}

/** Checks a run in which a fault was injected. @returns the problems found */
export function judgeFaultyRun(claim: Claim, recording: WorkloadRecording, mustReport: boolean): EngineProblem[] {
  const { problems, errors, reported } = recording;
  const wrong = [...problems];
  switch (claim) {
    case "reported":
      if (mustReport && errors.length === 0 && reported.length === 0) {
        wrong.push(problemOf("unreported"));
      }
      break;
    case "harmless":
      for (const error of errors) wrong.push(problemOf("short-transfer", { error: describeError(error) }));
      break;
    case "silent-loss":
    case "silent-damage":
      for (const error of errors) {
        if (!reportsDamage(error)) wrong.push(problemOf("other-error", { error: describeError(error) }));
      }
  }
  return wrong;
}

/** The result of a recovery after a fault. */
export type FaultVerdict =
  /** Everything promised was there. */
  | { readonly kind: "kept" }
  /** The engine reported the missing or damaged data. */
  | { readonly kind: "noticed" }
  /** Only data was lost that the disk had wrongly reported as durable. */
  | { readonly kind: "excused" }
  | { readonly kind: "wrong"; readonly problem: EngineProblem };

/** The crash point after a fault. */
export interface AfterInjection {
  readonly promised: Promised;
  /** What the engine had promised when the fault was injected. */
  readonly before: Promised | undefined;
  /** True for a power loss, false for a process crash. */
  readonly powerLost: boolean;
}

/** Checks a recovery after a fault against the requirements in {@link Claim}. */
export function judgeAfterFault(
  claim: Claim,
  recovered: Recovered,
  ledger: Ledger,
  { promised, before, powerLost }: AfterInjection,
): FaultVerdict {
  const min = powerLost ? promised.durable : promised.acknowledged;
  const problem = judge(recovered, ledger, promised, min);
  if (problem === undefined) return { kind: "kept" };
  if (claim === "reported" || claim === "harmless") return { kind: "wrong", problem };
  const { content, later, checkpoints, error } = recovered;
  const afterPowerLoss = floorOf(claim, before);
  // Everything returned must be correct, even if an error followed.
  for (const [found, floor] of [
    [content, powerLost ? afterPowerLoss : promised.acknowledged],
    [later, afterPowerLoss],
  ] as const) {
    const wrong = found === undefined ? undefined : ledger.judge(found, floor, promised.begun);
    if (wrong !== undefined) return { kind: "wrong", problem: wrong };
  }
  for (const { directory, writes } of promised.checkpoints) {
    const found = checkpoints.get(directory);
    if (found === undefined || typeof found === "string") continue;
    // The fault may have hit the checkpoint's own copies of the logs, so it may hold fewer writes.
    const wrong = ledger.judge(found, 0, writes);
    if (wrong !== undefined) return { kind: "wrong", problem: [...problemOf("checkpoint", { directory }), ...wrong] };
  }
  // Data that disappeared only after another power loss had never become durable. The engine had no error to report.
  if (recovered.problem === undefined || later !== undefined) return { kind: "excused" };
  return reportsDamage(error) ? { kind: "noticed" } : { kind: "wrong", problem: recovered.problem };
}

function floorOf(claim: Claim, before: Promised = NOTHING_PROMISED): number {
  return claim === "silent-damage" ? 0 : before.durable;
}
