import { defaultEngineParts, type EngineParts } from "../../../engine/index.ts";
import type { Drain } from "../../../host/drain.ts";
import type { RandomStream } from "../../../host/random.ts";
import { applyCrash } from "../../../sim/fs/power-loss/crash.ts";
import { crashChoices } from "../../../sim/fs/power-loss/crash-choice.ts";
import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import { NamedStream } from "../../../sim/random.ts";
import { CrashStates, VariantCache } from "../states/crash-states.ts";
import { callFault, injectionsOf, type FaultName, type InjectedFault } from "./call-faults.ts";
import { siteOf, type CrashFailure, type ExploredModel, type CrashSite } from "./explore.ts";
import { judgeAfterFault, judgeFaultyRun } from "./judge-fault.ts";
import type { EngineProblem } from "./problem.ts";
import { recordWorkload, type CrashPoint, type WorkloadRecording } from "./record-workload.ts";
import { RecoveryCheck } from "./recovery.ts";
import { RecoveryLine, type SimulatedProcess } from "./recovery-line.ts";
import type { CrashWorkload } from "./workload.ts";

export interface ErrorExplorationOptions {
  readonly drain: Drain;
  readonly parts?: EngineParts;
  readonly model?: ExploredModel;
  readonly seed: number;
  /** For each kind of fault, inject it into one of this many matching calls. */
  readonly every: number;
  /** The maximum number of disk states to try for a power loss at each crash point after a fault. */
  readonly bound: number;
  /** Whether an error that the engine does not report counts as a failure, even if it did no harm. Default: true. */
  readonly mustReport?: boolean;
  readonly maxFailures?: number;
  /** Called after each fault. Return true to stop. */
  readonly onProgress?: (report: ErrorReport) => boolean;
}

/** The results for one kind of fault. */
export interface FaultCounts {
  /** The number of calls it was injected into. */
  injected: number;
  /** Recoveries that kept everything promised. */
  kept: number;
  /**
   * Recoveries that reported missing or damaged data. This is allowed only for faults that the engine cannot detect in
   * time.
   */
  noticed: number;
  /** Recoveries that lost only what the disk had wrongly reported as durable. */
  excused: number;
}

export interface ErrorReport {
  /** The number of faults injected. */
  errors: number;
  /** The number of recoveries after a fault. */
  recoveries: number;
  readonly byFault: Map<FaultName, FaultCounts>;
  readonly failures: CrashFailure[];
}

/**
 * The number of crash points after a fault with delayed effects: right after the fault, at the end, and one in between.
 */
const MOMENTS_AFTER = 3;

/**
 * Injects faults into the disk calls of a workload, one fault per run. After the fault, every read must be correct or
 * fail with a documented error. After a process crash or a power loss, the engine must meet the requirements of the
 * fault, see {@link Claim}.
 */
export class ErrorExplorer {
  private readonly workload: CrashWorkload;
  private readonly options: ErrorExplorationOptions;
  private readonly parts: EngineParts;
  private readonly model: ExploredModel;
  private readonly slabs = new SlabPool();
  private readonly line: RecoveryLine;
  private readonly check: RecoveryCheck;
  private readonly report: ErrorReport = { errors: 0, recoveries: 0, byFault: new Map(), failures: [] };

  constructor(workload: CrashWorkload, options: ErrorExplorationOptions) {
    const { options: engine } = workload;
    // Use buffered reads, because an I/O error on a memory-mapped table would kill the process.
    this.workload =
      engine.tableReads === "mapped" ? { ...workload, options: { ...engine, tableReads: "buffered" } } : workload;
    this.options = options;
    this.parts = options.parts ?? defaultEngineParts;
    this.model = options.model ?? "strict";
    this.line = new RecoveryLine(options.drain, this.model, this.slabs);
    this.check = new RecoveryCheck(this.line, this.workload, this.parts);
  }

  async explore(): Promise<ErrorReport> {
    const { report, options } = this;
    const { calls } = await this.run(undefined);
    for (const injected of this.chosen(calls.flatMap(injectionsOf))) {
      await this.inject(injected);
      if (report.failures.length >= (options.maxFailures ?? 1)) break;
      if (options.onProgress?.(report) === true) break;
    }
    return report;
  }

  /**
   * Injects one fault and tests the recoveries after it. A fault that makes no difference to the call is not counted.
   */
  async inject(injected: InjectedFault): Promise<ErrorReport> {
    const { report, options } = this;
    const { claim } = callFault(injected.fault);
    const recording = await this.run(injected);
    if (!recording.injected) return report;
    report.errors++;
    this.countsOf(injected).injected++;
    // Look up the call's text, because a fault given on the command line has only the call's number.
    const named = { ...injected, text: recording.calls[injected.call - 1]?.text ?? injected.text };
    for (const problem of judgeFaultyRun(claim, recording, options.mustReport !== false)) this.fail(named, [], problem);
    // Each fault has its own random stream, so that it leads to the same cases when tried alone.
    const random = this.streamOf(`${injected.call}:${injected.fault}`);
    const points = keptPoints(injected, recording.points, random);
    for (const point of points) await this.line.run(this.incarnationsAfter(point, recording, named, random));
    return report;
  }

  /** Selects one of every `every` matching calls for each kind of fault. */
  private *chosen(injections: readonly InjectedFault[]): Generator<InjectedFault> {
    const { every } = this.options;
    const random = this.streamOf("chosen");
    const seen = new Map<FaultName, number>();
    for (const injected of injections) {
      const count = seen.get(injected.fault) ?? random.below(every);
      seen.set(injected.fault, count + 1);
      if (count % every === 0) yield injected;
    }
  }

  private run(injected: InjectedFault | undefined): Promise<WorkloadRecording> {
    const { workload, model, parts, slabs } = this;
    const { drain, seed } = this.options;
    const common = { drain, seed, model, parts, slabs };
    if (injected === undefined) return recordWorkload(workload, { ...common, points: false });
    const { fault } = callFault(injected.fault);
    const injection = { call: injected.call, fault };
    return recordWorkload(workload, { ...common, points: showsLater(injected), injection });
  }

  private *incarnationsAfter(
    point: CrashPoint,
    { ledger, calls, promisedBefore: before }: WorkloadRecording,
    injected: InjectedFault,
    random: RandomStream,
  ): Generator<SimulatedProcess> {
    const { call, text, promised, volume } = point;
    // An error that is reported only once, and to a reader, never reaches the writer.
    const isHidden =
      injected.fault === "sync-failure:reported-once" && calls[injected.call - 1]?.syncsForReader === true;
    const claim = isHidden ? "silent-loss" : callFault(injected.fault).claim;
    const tried = (outcome: readonly number[] | undefined): SimulatedProcess => {
      const copy = copyVolume(volume, this.line.kernel);
      const powerLost = outcome !== undefined;
      if (powerLost) applyCrash(copy, crashChoices(copy), outcome);
      return this.check.incarnation(copy, (recovered) => {
        this.report.recoveries++;
        const verdict = judgeAfterFault(claim, recovered, ledger, { promised, before, powerLost });
        if (verdict.kind === "wrong") this.fail(injected, [siteOf({ call, text, volume, outcome })], verdict.problem);
        else this.countsOf(injected)[verdict.kind]++;
      });
    };
    yield tried(undefined);
    const states = new CrashStates(volume, new VariantCache(random), random);
    for (const { outcome } of states.states(this.options.bound, random)) yield tried(outcome);
  }

  private countsOf({ fault }: InjectedFault): FaultCounts {
    let counts = this.report.byFault.get(fault);
    if (counts === undefined) {
      counts = { injected: 0, kept: 0, noticed: 0, excused: 0 };
      this.report.byFault.set(fault, counts);
    }
    return counts;
  }

  private streamOf(purpose: string): RandomStream {
    return new NamedStream(`${this.workload.name}/${this.options.seed}/errors/${purpose}`);
  }

  private fail(fault: InjectedFault, crashes: readonly CrashSite[], problem: EngineProblem): void {
    const { workload, model, options } = this;
    this.report.failures.push({ workload: workload.name, seed: options.seed, model, crashes, fault, problem });
  }
}

/**
 * Returns whether the fault can do harm after the engine has continued normally. If so, several crash points are tried.
 */
function showsLater({ fault }: InjectedFault): boolean {
  const { claim } = callFault(fault);
  return claim === "silent-loss" || claim === "silent-damage";
}

/** Selects the crash points to try after a fault. */
function keptPoints(injected: InjectedFault, points: readonly CrashPoint[], random: RandomStream): CrashPoint[] {
  const later = points.filter(({ call }) => call >= injected.call);
  const chosen = new Set([later[0], points.at(-1)].filter((point) => point !== undefined));
  while (showsLater(injected) && chosen.size < Math.min(MOMENTS_AFTER, later.length)) chosen.add(random.pick(later));
  return [...chosen].sort((a, b) => a.call - b.call);
}
