import { msg } from "../../host/text/translatable.ts";
import { CrashStates, VariantCache } from "../../runs/crash/states/crash-states.ts";
import { crashChoices } from "../../sim/fs/power-loss/crash-choice.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Baseline } from "./baseline.ts";
import { samePosition, type Crash, type CrashCase } from "./case-code.ts";
import type { Opening } from "./checks.ts";
import { afterPowerLoss, isSettled, settledUpTo } from "./disk/power-loss.ts";
import { remainsOf } from "./explain/lost-changes.ts";
import type { Failure } from "./failure.ts";
import { Judge } from "./judge.ts";
import { describeError } from "./outcome.ts";
import { endOf, type CrashPoint } from "./recording.ts";

/** At least this many states are tried after each call, however many calls there are. */
const MIN_STATES = 4;
/** After a failure, the search for a simpler or worse one ends after this many states. */
const STATES_AFTER_FAILURE = 200;
/** Crash the first recovery of each kind, and one in this many of the other recoveries. */
const NESTED_EVERY = 16;
const MAX_NESTED_POINTS = 40;
const NESTED_STATES = 6;
/** The cost of running the workload again after a crash, in units of the option `states`. */
const STATES_A_RESUME = 10;

/** A crash of the workload that has been tried. */
interface Tried {
  readonly point: CrashPoint;
  readonly crash: Crash;
  /** The disk at the crash, with all that was not synced. */
  readonly before: Volume;
  /** The number of the oldest save that `check` may return without failing the test. */
  readonly min: number;
  readonly opening: Opening;
}

/**
 * Kills the process and cuts the power after each call of the recorded workload, and judges what the library finds when it reopens.
 * Example: a kill between the truncation of data.json and the next write leaves an empty file, so the last acknowledged save is lost.
 */
export class Explorer {
  private readonly baseline: Baseline;
  private readonly random = new NamedStream("crash-test/states");
  private readonly failures: Failure[] = [];
  /** For each distinct disk, one of the crashes that leave it. */
  private readonly distinct = new Map<Opening, Tried>();
  private sinceFailure = 0;

  constructor(baseline: Baseline) {
    this.baseline = baseline;
  }

  /** Returns the most helpful failure, if there is any. */
  async explore(): Promise<Failure | undefined> {
    await this.killEverywhere();
    // The page cache survives the end of a process, so a failure here is worse than any that needs a power loss.
    if (!this.hasFailed()) await this.cutPowerEverywhere();
    if (!this.hasFailed()) await this.crashRecoveries();
    if (!this.hasFailed() && this.baseline.settings.resume) await this.resumeEverywhere();
    return this.worst();
  }

  /** Tries a single case. */
  async repeat({ crashes: [first, second], resumed }: CrashCase): Promise<Failure | "missing" | undefined> {
    if (first === undefined) return "missing";
    const { recording, stage, checks } = this.baseline;
    const diskOf = (point: CrashPoint): Volume | undefined =>
      first.settled === true ? this.settled(point) : point.volume;
    const point = pointOf(recording.points, first, diskOf);
    const before = point && diskOf(point);
    if (point === undefined || before === undefined) return "missing";
    const crash = { ...first, extra: point.extra };
    const opening = await checks.afterKill(this.after(before, crash));
    const tried = { point, crash, before, min: await this.earliest(point, before, crash), opening };
    if (resumed === true) await this.resume(tried);
    else if (second === undefined) await this.judge(tried);
    else {
      const repair = pointOf((await stage.check(this.after(before, crash), "every point")).points, second);
      if (repair === undefined) return "missing";
      await this.judgeNested(tried, repair, second, await checks.afterKill(this.after(repair.volume, second)));
    }
    return this.failures[0];
  }

  private hasFailed(): boolean {
    return this.failures.length > 0;
  }

  private async killEverywhere(): Promise<void> {
    const { recording, checks } = this.baseline;
    for (const point of recording.points) {
      const [crash, before] = [crashAt(point, undefined), point.volume];
      const min = await this.earliest(point, before, crash);
      await this.judge({ point, crash, before, min, opening: await checks.afterKill(before) });
      if (this.hasFailed()) return;
    }
  }

  private async cutPowerEverywhere(): Promise<void> {
    const { recording, checks } = this.baseline;
    const points = recording.points.filter(({ isCovered }) => !isCovered);
    const moments = [
      ...points.map((point) => ({ point, settled: false })),
      ...points.filter((point) => this.unsettledSave(point) !== undefined).map((point) => ({ point, settled: true })),
    ];
    const cache = new VariantCache(this.random, "sparse");
    const bound = Math.max(MIN_STATES, Math.floor(this.baseline.states / moments.length));
    for (const { point, settled } of moments) {
      if (settled && this.hasFailed()) return;
      const before = (settled ? this.settled(point) : undefined) ?? point.volume;
      const states = new CrashStates(before, cache, this.random);
      const nothingKept = {
        ...crashAt(
          point,
          states.choices.map(() => 0),
        ),
        settled,
      };
      const min = await this.earliest(point, before, nothingKept);
      if (states.count > bound || cache.hasSampled) {
        checks.note(msg`a power loss can leave more states than the option states permits: a sample was tried`);
        const opening = await checks.afterKill(this.after(before, nothingKept));
        await this.judge({ point, crash: nothingKept, before, min, opening });
      }
      for (const state of states.states(bound, this.random)) {
        const crash = { ...nothingKept, state: state.outcome };
        await this.judge({ point, crash, before, min, opening: await checks.afterPowerLoss(before, state) });
        if (this.hasFailed() && (++this.sinceFailure > STATES_AFTER_FAILURE || checks.hangs)) return;
      }
    }
  }

  /** Returns the moment at which the last save before a point ended. */
  private previousSave({ changes }: CrashPoint): CrashPoint | undefined {
    return this.baseline.recording.saves.findLast((save) => save.changes < changes)?.point;
  }

  /** Like {@link previousSave}, but returns undefined if everything was synced when that save ended. */
  private unsettledSave(point: CrashPoint): CrashPoint | undefined {
    const previous = this.previousSave(point);
    return previous === undefined || isSettled(previous.volume) ? undefined : previous;
  }

  /**
   * Returns the disk at a point, assuming that background write-back has made the previous save durable. Without this
   * case, a store that never syncs would have no durable data for a crash to destroy.
   */
  private settled(point: CrashPoint): Volume | undefined {
    const previous = this.unsettledSave(point);
    return previous && settledUpTo(this.baseline.stage.copy(point.volume), previous.volume);
  }

  /**
   * Returns the earliest save that a crash may leave. With the promise "whole", what has reached the disk must stay.
   */
  private async earliest(point: CrashPoint, before: Volume, { state, settled }: Crash): Promise<number> {
    const { baseline } = this;
    if (baseline.settings.promise === "durable") return point.acknowledged;
    if (state === undefined) return baseline.written(point);
    const safe = baseline.recording.saves.findLast(
      ({ changes, point: then }) =>
        changes < point.changes && then !== undefined && (settled === true || isSettled(then.volume)),
    );
    const min = await baseline.written(safe?.point);
    const onDisk = await baseline.checks.peek(afterPowerLoss(baseline.stage.copy(before), []));
    const found = baseline.judge.find(onDisk, min) ?? min;
    return found <= (await baseline.judge.lastBegun(point.changes)) ? Math.min(found, point.acknowledged) : min;
  }

  private async judge(tried: Tried): Promise<void> {
    const { point, crash, before, min, opening } = tried;
    const { judge, recording } = this.baseline;
    // If several crashes leave the same disk, remember the crash after which the most saves must survive.
    if (min >= (this.distinct.get(opening)?.min ?? 0)) this.distinct.set(opening, tried);
    const problem = await judge.judge(opening.outcome, point, min);
    if (problem === undefined) return;
    const found = (): Volume => this.after(before, crash);
    this.failures.push({ where: { crashes: [crash] }, problem, before, found, recording, point });
  }

  /** Opens the library after a crash, and crashes it at each call by which it changes its files. */
  private async crashRecoveries(): Promise<void> {
    const { stage, checks } = this.baseline;
    const sorts = new Set<string>();
    const repairing = [...this.distinct.values()].filter(({ opening }) => opening.repairs !== "");
    for (const [at, tried] of repairing.entries()) {
      const sort = `${tried.opening.repairs} ${Math.min(tried.min, 2)} ${tried.crash.state === undefined}`;
      if (sorts.has(sort) && at % NESTED_EVERY !== 0) {
        checks.note(msg`check changes files: a sample of these recoveries was crashed too, at least one of each sort`);
        continue;
      }
      sorts.add(sort);
      const cache = new VariantCache(this.random, "sparse");
      const repairs = (await stage.check(this.after(tried.before, tried.crash), "every point")).points.slice(1);
      while (repairs.length > MAX_NESTED_POINTS) repairs.splice(this.random.below(repairs.length), 1);
      for (const repair of repairs) {
        await this.judgeNested(tried, repair, crashAt(repair, undefined), await checks.afterKill(repair.volume));
        if (repair.isCovered) continue;
        for (const state of new CrashStates(repair.volume, cache, this.random).states(NESTED_STATES, this.random)) {
          if (this.hasFailed()) return;
          await this.judgeNested(
            tried,
            repair,
            crashAt(repair, state.outcome),
            await checks.afterPowerLoss(repair.volume, state),
          );
        }
      }
      if (this.hasFailed()) return;
    }
  }

  private async judgeNested(first: Tried, repair: CrashPoint, second: Crash, { outcome }: Opening): Promise<void> {
    const { judge, recording } = this.baseline;
    const { point, crash } = first;
    // After a kill, the workload's changes are still not synced. After a power loss, all that is left is on the disk.
    const left = Math.min(judge.find(first.opening.outcome, first.min) ?? 0, point.acknowledged);
    const isStillUnsynced = crash.state === undefined && second.state !== undefined;
    const min = isStillUnsynced ? await this.earliest(point, first.before, second) : left;
    const problem = await judge.judge(outcome, point, min);
    if (problem === undefined) return;
    const found = (): Volume => this.after(repair.volume, second);
    this.failures.push({
      where: { crashes: [crash, second] },
      problem,
      before: repair.volume,
      found,
      recording,
      point,
    });
  }

  private async resumeEverywhere(): Promise<void> {
    const { states, checks } = this.baseline;
    const all = [...this.distinct.values()];
    const max = Math.ceil(states / STATES_A_RESUME);
    if (all.length > max) checks.note(msg`the workload was resumed after a sample of the crashes`);
    while (all.length > max) all.splice(this.random.below(all.length), 1);
    for (const tried of all) {
      await this.resume(tried);
      if (this.hasFailed()) return;
    }
  }

  private async resume({ point, crash, before }: Tried): Promise<void> {
    const failure = await resumeOn(this.baseline, this.after(before, crash));
    if (failure === undefined) return;
    const { recording } = this.baseline;
    this.failures.push({ ...failure, where: { crashes: [crash], resumed: true }, before, recording, point });
  }

  /**
   * Chooses damage over losses, then the earliest crash, then the one with the fewest lost changes: it is the easiest
   * to understand.
   */
  private worst(): Failure | undefined {
    const damaged = this.failures.filter(({ problem }) => problem.kind === "damaged");
    const worst = damaged.length > 0 ? damaged : this.failures;
    const first = Math.min(...worst.map(({ point }) => point.calls));
    const ranked = worst
      .filter(({ point }) => point.calls === first)
      .map((failure) => ({ failure, losses: lossesOf(failure) }));
    return ranked.sort((a, b) => a.losses - b.losses)[0]?.failure;
  }

  /** Returns the disk after a crash. */
  private after(volume: Volume, { state }: Crash): Volume {
    const copy = this.baseline.stage.copy(volume);
    return state === undefined ? copy : afterPowerLoss(copy, state);
  }
}

function crashAt({ calls, extra, torn }: CrashPoint, state: readonly number[] | undefined): Crash {
  return { calls, extra, torn, state };
}

/** Finds the point of a crash. A case that names only a numbered call may also mean the moment after closing a file. */
function pointOf(
  points: readonly CrashPoint[],
  crash: Crash,
  diskOf = (point: CrashPoint): Volume | undefined => point.volume,
): CrashPoint | undefined {
  const near = points.filter(
    (point) => point.calls === crash.calls && point.torn === crash.torn && fits(diskOf(point), crash),
  );
  return near.find((point) => samePosition(point, crash)) ?? (crash.extra === 0 ? near.at(-1) : undefined);
}

/** Whether `state` has a valid option for each crash choice of the volume. */
function fits(volume: Volume | undefined, { state }: Crash): boolean {
  if (volume === undefined || state === undefined) return volume !== undefined;
  const choices = crashChoices(volume);
  return state.length === choices.length && state.every((option, at) => option < (choices[at]?.options ?? 0));
}

/** Counts the changes that must be lost for a failure to happen. */
function lossesOf({ where, before, found }: Failure): number {
  const state = where.crashes.at(-1)?.state;
  return state === undefined ? 0 : where.crashes.length + remainsOf(before, found(), state).lost.length;
}

/**
 * Lets the library recover on a disk that a crash has left, and save again. This finds a log that appends behind a torn
 * record, and a leftover file that blocks all later saves.
 */
async function resumeOn(baseline: Baseline, volume: Volume): Promise<Pick<Failure, "problem" | "found"> | undefined> {
  const { stage, checks, recording, untouched } = baseline;
  const recovered = await stage.check(volume, "every point");
  const again = await stage.repeat("every point", stage.copy(endOf(recovered).volume));
  const end = endOf(again);
  if ("error" in again.outcome) {
    const text = msg`the library failed: ${describeError(again.outcome.error)}`;
    return { problem: { kind: "damaged", text }, found: () => stage.copy(end.volume) };
  }
  const judge = new Judge("durable", untouched, again.saves, checks);
  // Later saves may hide the loss of the first save, so also check right after the first save. Skip that check for a
  // library that acknowledges a save before it writes it.
  const isPrompt = (await baseline.written(recording.saves[0]?.point)) > 0;
  for (const point of [(isPrompt ? again.saves[0]?.point : undefined) ?? end, end]) {
    const problem = await judge.judge((await checks.afterKill(point.volume)).outcome, point, point.acknowledged);
    if (problem !== undefined) return { problem, found: () => stage.copy(point.volume) };
  }
  return undefined;
}
