import type { EngineParts } from "../../../engine/index.ts";
import { ENGINE_MARKS } from "../../../engine/marks.ts";
import type { Drain } from "../../../host/drain.ts";
import { MARK_REACHED } from "../../../host/mark.ts";
import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import type { DiskFault } from "../../../sim/fs/disk-fault.ts";
import type { ActiveFault } from "../../../sim/fs/fault-rules.ts";
import type { SlabPool } from "../../../sim/fs/slab.ts";
import { Volume, type CrashModel } from "../../../sim/fs/volume.ts";
import type { TraceRecord, TraceSink } from "../../../sim/trace.ts";
import { wrongCallsOf } from "./check-calls.ts";
import { Ledger, NOTHING_PROMISED, type Promised } from "./ledger.ts";
import { problemOf, type EngineProblem } from "./problem.ts";
import { RecoveryLine, type SimulatedProcess } from "./recovery-line.ts";
import type { RecordedCall } from "./recording-disk.ts";
import { StepRunner } from "./run-steps.ts";
import { AGE } from "./workload-database.ts";
import type { CrashWorkload } from "./workload.ts";

export interface RecordOptions {
  readonly drain: Drain;
  readonly parts: EngineParts;
  readonly model: CrashModel;
  readonly seed: number;
  readonly slabs: SlabPool;
  /** A fault to inject into one call. */
  readonly injection?: { readonly call: number; readonly fault: DiskFault };
  /** Whether to keep a copy of the disk after each call. Default: true. */
  readonly points?: boolean;
}

/** A crash point: the disk between two calls, and what the database had promised by then. */
export interface CrashPoint {
  /** The number of calls that had taken effect. */
  readonly call: number;
  /** The last of these calls. */
  readonly text: string;
  readonly volume: Volume;
  promised: Promised;
}

/** The recording of a workload's run. */
export interface WorkloadRecording {
  /** The crash points after each call that may have changed the disk, or only the last one. */
  readonly points: readonly CrashPoint[];
  /** All disk calls, in order. */
  readonly calls: readonly RecordedCall[];
  readonly ledger: Ledger;
  /** Wrong results and unexpected errors. */
  readonly problems: readonly EngineProblem[];
  /** Errors with which calls of the engine rejected. */
  readonly errors: readonly unknown[];
  /** Failures that the engine reported as events rather than to a caller. */
  readonly reported: readonly string[];
  /** The names of the marks that the engine reached, each once. */
  readonly marks: ReadonlySet<string>;
  /** Whether the fault took effect. */
  readonly injected: boolean;
  /** What the engine had promised just before the faulty call; undefined without a fault. */
  readonly promisedBefore: Promised | undefined;
}

/** Runs a workload on an empty disk and records every disk call. */
export async function recordWorkload(workload: CrashWorkload, options: RecordOptions): Promise<WorkloadRecording> {
  const { drain, model, slabs, seed, parts, injection } = options;
  const ledger = new Ledger(workload.aged === true ? AGE.changes : 0);
  const reports = new FailureReports();
  const line = new RecoveryLine(drain, model, slabs, `${workload.name}/${seed}`, reports);
  const points: CrashPoint[] = [];
  const calls: RecordedCall[] = [];
  const problems: EngineProblem[] = [];
  const runners: StepRunner[] = [];
  const take = ({ index, text }: RecordedCall): void => {
    points.push({ call: index, text, volume: copyVolume(line.volume, line.kernel), promised: NOTHING_PROMISED });
  };
  let active: ActiveFault | undefined;
  let promisedBefore: Promised | undefined;
  const armed: ActiveFault[] = [];
  const arm = (next: number): void => {
    if (injection?.call !== next) return;
    active = line.faults.add({ fault: injection.fault, times: 1 });
    armed.push(active);
    promisedBefore = ledger.promised;
  };
  const incarnation: SimulatedProcess = {
    volume: new Volume(line.kernel, line.volume.options, slabs),
    run: (host) => {
      const runner = new StepRunner(host, workload, ledger, parts, {
        volume: line.volume,
        calls,
        injection,
      });
      runners.push(runner);
      return runner.run();
    },
    listener: (call) => {
      calls.push(call);
      runners.at(-1)?.sample();
      // Remove the fault after its call, because each kind of fault counts calls differently. A lost device stays lost.
      if (active !== undefined && active.rule.fault.kind !== "device-lost") line.faults.remove(active);
      active = undefined;
      arm(call.index + 1);
      // The disk has not changed since the last crash point, so everything promised by now must hold there as well.
      const before = points.at(-1);
      if (before !== undefined) before.promised = ledger.promised;
      if (call.changes && options.points !== false) take(call);
    },
    ended: (end) => {
      if (end.kind === "failed") problems.push(end.problem);
      return undefined;
    },
  };
  arm(1);
  await line.run([incarnation][Symbol.iterator]());
  const last = calls.at(-1);
  if (options.points === false && last !== undefined) take(last);
  const end = points.at(-1);
  if (end !== undefined) end.promised = ledger.promised;
  for (const runner of runners) problems.push(...runner.problems);
  if (injection === undefined) problems.push(...wrongCallsOf(calls, workload.options));
  const { name: both } = ENGINE_MARKS.flushDuringCompaction;
  const isAllowed = workload.options.concurrentBackground !== false;
  if (!isAllowed && reports.marks.has(both)) problems.push(problemOf("limit", { text: both }));
  const errors = runners.flatMap((runner) => runner.errors);
  const injected = armed.some(({ fired }) => fired > 0);
  return {
    points,
    calls,
    ledger,
    problems,
    errors,
    reported: reports.kinds,
    marks: reports.marks,
    injected,
    promisedBefore,
  };
}

/** Collects the failures and marks that a program reports as trace events. */
class FailureReports implements TraceSink {
  readonly world = false;
  readonly kinds: string[] = [];
  readonly marks = new Set<string>();

  record({ data }: TraceRecord): void {
    if (data.kind.endsWith("-failed") || data.kind === "disk-full") this.kinds.push(data.kind);
    if (data.kind === MARK_REACHED) this.marks.add(String(data["mark"]));
  }

  eventStarted(): void {}

  linked(): void {}
}
