import { msg } from "../../host/text/translatable.ts";
import { CrashStates, VariantCache } from "../../runs/crash/states/crash-states.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Baseline } from "./baseline.ts";
import { onlyReads } from "./disk/disk-call.ts";
import { afterPowerLoss, settled } from "./disk/power-loss.ts";
import type { Failure } from "./failure.ts";
import { describeOutcome, Judge, type LibraryProblem } from "./judge.ts";
import { sameOutcome, type ProgramOutcome } from "./outcome.ts";
import { endOf, type CrashPoint, type RecordedCall, type ProgramRecording } from "./recording.ts";

/** The maximum number of power-loss states to try at each point, after a failed sync and after any other fault. */
const STATES_AFTER_SYNC = 16;
const STATES_AFTER_FAULT = 4;

/** The workload's values count as deterministic if this many further runs save the same values. */
const CONTROL_RUNS = 3;

type Finding = Omit<Failure, "where" | "recording">;

/**
 * Judges one run of the workload in which a disk fault was injected, by checking what a restart or a power loss would then leave.
 * Example: an fsync fails with EIO, the library acknowledges the save anyway, and a power loss shows that the save is gone.
 */
export class FaultyRun {
  private readonly baseline: Baseline;
  private readonly injected: ProgramRecording;
  private readonly target: RecordedCall;
  private readonly own: Judge;
  /** The number of saves that were acknowledged before the fault. */
  private readonly earlier: number;
  /** For each save of this run, from 0, the number that it has in the run without faults. */
  private readonly numbers = [0];

  /** @param target the affected call, in the run without faults */
  constructor(baseline: Baseline, injected: ProgramRecording, target: RecordedCall) {
    this.baseline = baseline;
    this.injected = injected;
    this.target = target;
    this.own = new Judge(baseline.settings.promise, baseline.untouched, injected.saves, baseline.checks);
    this.earlier = injected.calls.find(({ injection }) => injection !== undefined)?.saved ?? 0;
    // A workload that catches errors skips the saves that fail.
    for (const [at, { value }] of injected.saves.entries()) {
      const next = (this.numbers[at] as number) + 1;
      this.numbers.push(at < this.earlier ? next : (baseline.judge.find({ value }, next) ?? next));
    }
  }

  async judge(): Promise<Finding | undefined> {
    const { injected, baseline } = this;
    const end = endOf(injected);
    const isAtRest = (point: CrashPoint): boolean =>
      point === end || injected.saves.some((save) => save.point === point);
    const atRest = injected.points.filter(isAtRest);
    // Crash during the handling of a fault only if the library has passed the plain crash tests. Otherwise a failure
    // might have nothing to do with the fault.
    const crashesToo = baseline.settings.faults === true;
    const within = crashesToo ? injected.points.filter((point) => !isAtRest(point)) : [];
    for (const point of [...atRest, ...within]) {
      const { outcome } = await baseline.checks.afterKill(point.volume);
      const problem = await this.problemOf(outcome, point, await this.earliest(point, false));
      if (problem === undefined) continue;
      const found = (): Volume => baseline.stage.copy(point.volume);
      return { problem, point, before: point.volume, found, afterFault: isAtRest(point) ? undefined : "kill" };
    }
    // The page cache still holds the data that a failed sync or close did not write, so only a power loss shows whether
    // the library handled the error.
    const { kind } = this.target.call;
    if (crashesToo || kind === "sync" || kind === "close") {
      const finding = await this.cutPower([...atRest, ...within], !crashesToo && kind === "close");
      if (finding !== undefined) return finding;
    }
    return onlyReads(this.target.call) ? this.misledByRead() : undefined;
  }

  /** @param settles whether to let all other changes reach the disk first */
  private async cutPower(points: readonly CrashPoint[], settles: boolean): Promise<Finding | undefined> {
    const { stage, checks } = this.baseline;
    const random = new NamedStream("crash-test/faults");
    const cache = new VariantCache(random, "sparse");
    const bound = this.target.call.kind === "sync" ? STATES_AFTER_SYNC : STATES_AFTER_FAULT;
    for (const point of points.filter(({ isCovered }) => !isCovered)) {
      const before = settles ? settled(stage.copy(point.volume)) : point.volume;
      const min = await this.earliest(point, true);
      for (const state of new CrashStates(before, cache, random).states(bound, random)) {
        const problem = await this.problemOf((await checks.afterPowerLoss(before, state)).outcome, point, min);
        if (problem === undefined) continue;
        const found = (): Volume => afterPowerLoss(stage.copy(before), state.outcome);
        return { problem, point, before, found, afterFault: "power loss" };
      }
    }
    return undefined;
  }

  /** Returns the earliest save of this run that may be found. */
  private async earliest({ acknowledged }: CrashPoint, powerLost: boolean): Promise<number> {
    const { baseline } = this;
    if (baseline.settings.promise === "durable") return acknowledged;
    const writtenAt = (save: number): Promise<number> => baseline.written(baseline.recording.saves[save - 1]?.point);
    // `acknowledged` is the number of this run's last acknowledged save, and `number` is the number of the same save in the baseline run.
    // `writtenAt(n)` is the latest save that the baseline run's files held, synced or not, when save n was acknowledged. If the baseline
    // run wrote the save before acknowledging it, this run must have written it too, so only a power loss may lose it.
    const number = this.numbers[acknowledged] as number;
    if (!powerLost && (await writtenAt(number)) >= number) return acknowledged;
    return Math.min(await writtenAt(this.earlier), this.earlier);
  }

  private async problemOf(
    outcome: ProgramOutcome,
    point: CrashPoint,
    min: number,
  ): Promise<LibraryProblem | undefined> {
    const problem = await this.own.judge(outcome, point, min);
    if (problem === undefined) return undefined;
    const failed = await this.failedSaves(point, min);
    return (await this.own.judge(outcome, point, min, failed)) === undefined || (await this.isRandomSave(outcome, min))
      ? undefined
      : problem;
  }

  /**
   * Returns the values of the saves that may have begun by a point and failed. Each may have reached the disk or not.
   */
  private async failedSaves({ acknowledged, changes }: CrashPoint, min: number): Promise<ProgramOutcome[]> {
    const { injected, numbers } = this;
    const { judge, recording } = this.baseline;
    const last = numbers[acknowledged] as number;
    const next = await judge.lastBegun(recording.saves[last]?.changes ?? Infinity);
    // A workload that ends normally has tried all its saves.
    const tried = Math.max(next, numbers[acknowledged + 1] ?? ("value" in injected.outcome ? Infinity : 0));
    // If saves run concurrently, a fault can change the order in which they finish.
    const overlap = injected.busy || [...injected.saves, ...recording.saves].some(({ busy }) => busy);
    // If the disk is unchanged since the last save ended, a later value can be there only if it was written before
    // then.
    const ended = injected.saves[acknowledged - 1];
    const isUnchanged = ended?.changes === changes && !ended.busy;
    const begun = isUnchanged ? await judge.lastBegun(recording.saves[last - 1]?.changes ?? Infinity) : tried;
    return judge.values.filter((value, at) => {
      if (at <= (numbers[min] as number)) return false;
      if (at <= Math.max(last, begun)) return true;
      return (overlap || at <= tried) && judge.find(value) === at;
    });
  }

  /**
   * Whether `outcome` is the value of the save that failed. That value was never passed to `saved`, and if it contains
   * random numbers, the run without faults does not have it either. It is accepted if the files held it before the
   * fault, at a point where the files of the run without faults held the value of a save in progress.
   */
  private async isRandomSave(outcome: ProgramOutcome, min: number): Promise<boolean> {
    const { baseline, injected, target } = this;
    const { checks, judge, recording } = baseline;
    if ("error" in outcome || this.own.find(outcome) !== undefined) return false;
    const at = recording.calls.indexOf(target);
    const isUnderWay = async ({ volume }: CrashPoint): Promise<boolean> =>
      judge.find(await checks.peek(volume), (this.numbers[min] as number) + 1) !== undefined;
    for (const { begun, volume } of injected.beforeFault.toReversed()) {
      const usual = recording.points.findLast((point) => point.begun <= Math.min(begun, at)) as CrashPoint;
      if ((await isUnderWay(usual)) && sameOutcome(outcome, await checks.peek(volume))) return true;
    }
    // The part of a write that a full disk takes may hold the first saves of a batch.
    for (const torn of recording.points.filter(({ begun, torn: bytes }) => begun === at + 1 && bytes !== undefined)) {
      if (await isUnderWay(torn)) return !(await this.hasFixedValues());
    }
    return false;
  }

  /**
   * Detects a library that treats an unreadable file as empty. If the workload passes the library's own state to
   * `saved`, all later values agree with the files, so only a comparison with the run without faults shows the loss.
   */
  private async misledByRead(): Promise<Finding | undefined> {
    const { baseline, injected, earlier } = this;
    if ("error" in injected.outcome || injected.saves.length !== baseline.recording.saves.length) return undefined;
    const [previous, own] = this.own.values.slice(earlier);
    const usual = baseline.judge.values[earlier + 1];
    if (previous === undefined || own === undefined || usual === undefined) return undefined;
    if (sameOutcome(own, usual) || sameOutcome(own, previous) || !(await this.hasFixedValues())) return undefined;
    const point = injected.saves[earlier]?.point ?? endOf(injected);
    const text = msg`the library went on and saved ${describeOutcome(own)} instead of ${describeOutcome(usual)}`;
    return {
      problem: { kind: "lost", text },
      point,
      before: point.volume,
      found: () => baseline.stage.copy(point.volume),
    };
  }

  private async hasFixedValues(): Promise<boolean> {
    const { stage, judge } = this.baseline;
    for (let run = 0; run < CONTROL_RUNS; run++) {
      const { saves } = await stage.repeat("no points");
      if (saves.length !== judge.values.length - 1) return false;
      if (!saves.every(({ value }, at) => sameOutcome({ value }, judge.values[at + 1] as ProgramOutcome))) return false;
    }
    return true;
  }
}
