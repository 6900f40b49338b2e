import { CrashStates, VariantCache } from "../states/crash-states.ts";
import { applyCrash } from "../../sim/fs/crash.ts";
import { crashChoices } from "../../sim/fs/crash-choice.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { NamedStream } from "../../sim/random.ts";
import { caseCode, type Crash, type CrashCase } from "./case-code.ts";
import type { Checks } from "./checks.ts";
import type { Judge, Problem } from "./judge.ts";
import { remainsOf } from "./lost-changes.ts";
import type { Settings } from "./options.ts";
import type { Outcome } from "./outcome.ts";
import type { CrashPoint, Recording, Stage } from "./recording.ts";

/** A case in which a library did not keep its promise. */
export interface Failure {
  readonly where: CrashCase;
  readonly problem: Problem;
  /** The disk at the last crash, with all that was not synced. */
  readonly before: Volume;
  /** Returns the disk that the library found. */
  readonly found: () => Volume;
  readonly recording: Recording;
  /** The number of saves that had been acknowledged. */
  readonly acknowledged: number;
  /** Whether the power failed after the workload that a fault had struck. */
  readonly powerLost?: boolean;
}

/** Cuts the power of a disk. @returns the same disk */
export function afterPowerLoss(volume: Volume, state: readonly number[]): Volume {
  applyCrash(volume, crashChoices(volume), state);
  return volume;
}

/** At least this many states are tried after each call, however many calls there are. */
const MIN_STATES = 4;
/** After a failure, the search for a simpler or worse one ends after this many states. */
const STATES_AFTER_FAILURE = 200;
/** After this many new states, the recovery from one of them is crashed as well. */
const NESTED_EVERY = 16;
const MAX_NESTED_POINTS = 20;
const NESTED_STATES = 4;

/** Crashes a recorded workload after each of its calls, and judges what the library finds. */
export class Explorer {
  private readonly stage: Stage;
  private readonly settings: Settings;
  private readonly recording: Recording;
  private readonly judge: Judge;
  private readonly checks: Checks;
  private readonly random = new NamedStream("crash-test/states");
  private readonly failures: Failure[] = [];
  /** The code of the only case whose failure counts. */
  private wanted: string | undefined;
  private sinceFailure = 0;

  constructor(stage: Stage, settings: Settings, recording: Recording, judge: Judge, checks: Checks) {
    this.stage = stage;
    this.settings = settings;
    this.recording = recording;
    this.judge = judge;
    this.checks = checks;
  }

  /** Returns the most helpful failure, if there is any. */
  async explore(): Promise<Failure | undefined> {
    await this.killEverywhere();
    // The page cache survives the end of a process, so a failure here is worse than any that needs a power loss.
    if (this.failures.length === 0) await this.cutPowerEverywhere();
    return this.worst();
  }

  /** Tries a single case. */
  async repeat(wanted: CrashCase): Promise<Failure | "missing" | undefined> {
    if (this.settings.promise === "whole") {
      // What counts as safe depends on all crashes before this one.
      this.wanted = caseCode(wanted);
      return this.explore();
    }
    const [first, second] = wanted.crashes;
    // Closing a file makes no call, but can leave fewer states: look for the latest moment that has the wanted one.
    const point = this.recording.points.findLast(({ calls, volume }) => calls === first?.calls && fits(volume, first));
    if (first === undefined || point === undefined) return "missing";
    let before = point.volume;
    let last = first;
    if (second !== undefined) {
      const repairs = await this.stage.recordCheck(this.after(before, first));
      const repair = repairs.find(({ calls, volume }) => calls === second.calls && fits(volume, second));
      if (repair === undefined) return "missing";
      before = repair.volume;
      last = second;
    }
    const found = (): Volume => this.after(before, last);
    const { outcome } = await this.stage.check(found());
    this.note(point, first, outcome, 0, found, second && { crash: second, volume: before });
    return this.failures[0];
  }

  private async killEverywhere(): Promise<void> {
    let safe = 0;
    for (const point of this.recording.points) {
      const outcome = await this.checks.afterKill(point.volume);
      this.note(point, { calls: point.calls, state: undefined }, outcome, safe, () => this.stage.copy(point.volume));
      safe = Math.max(safe, this.judge.find(outcome));
      if (this.failures.length > 0) return;
    }
  }

  private async cutPowerEverywhere(): Promise<void> {
    const { points } = this.recording;
    const cache = new VariantCache(this.random);
    const bound = Math.max(MIN_STATES, Math.floor(this.settings.states / points.length));
    let safe = 0;
    for (const point of points) {
      const states = new CrashStates(point.volume, cache, this.random);
      let min = Infinity;
      for (const state of states.states(bound, this.random)) {
        const crash = { calls: point.calls, state: state.outcome };
        const found = (): Volume => this.after(point.volume, crash);
        const known = this.checks.report.checks;
        const outcome = await this.checks.afterPowerLoss(state.hash, found);
        this.note(point, crash, outcome, safe, found);
        min = Math.min(min, this.judge.find(outcome));
        const { checks } = this.checks.report;
        if (checks > known && checks % NESTED_EVERY === 0 && this.failures.length === 0) {
          await this.crashRecovery(point, crash, found(), safe);
        }
        if (this.failures.length > 0 && (++this.sinceFailure > STATES_AFTER_FAILURE || this.checks.hangs)) return;
      }
      // A sample may have missed the state in which the value is lost.
      if (states.count <= bound) safe = Math.max(safe, min);
    }
  }

  /** Opens the library, and crashes it at each call by which it repairs its files. */
  private async crashRecovery(point: CrashPoint, first: Crash, volume: Volume, safe: number): Promise<void> {
    const cache = new VariantCache(this.random);
    const repairs = await this.stage.recordCheck(volume);
    for (const repair of repairs.slice(0, MAX_NESTED_POINTS)) {
      const states = new CrashStates(repair.volume, cache, this.random);
      for (const state of states.states(NESTED_STATES, this.random)) {
        const second = { calls: repair.calls, state: state.outcome };
        const found = (): Volume => this.after(repair.volume, second);
        const outcome = await this.checks.afterPowerLoss(state.hash, found);
        this.note(point, first, outcome, safe, found, { crash: second, volume: repair.volume });
      }
    }
  }

  private note(
    point: CrashPoint,
    crash: Crash,
    outcome: Outcome,
    safe: number,
    found: () => Volume,
    second?: { readonly crash: Crash; readonly volume: Volume },
  ): void {
    const problem = this.judge.judge(outcome, point.acknowledged, safe);
    if (problem === undefined) return;
    const where: CrashCase = { crashes: second === undefined ? [crash] : [crash, second.crash] };
    if (this.wanted !== undefined && this.wanted !== caseCode(where)) return;
    const before = second?.volume ?? point.volume;
    this.failures.push({ where, problem, before, found, recording: this.recording, acknowledged: point.acknowledged });
  }

  /**
   * Chooses damage over losses, then the earliest crash, then the one with the fewest lost changes: it is the easiest
   * to understand.
   */
  private worst(): Failure | undefined {
    const damaged = this.failures.filter(({ problem }) => problem.kind === "damaged");
    const ranked = (damaged.length > 0 ? damaged : this.failures).map((failure) => ({
      failure,
      calls: failure.where.crashes[0]?.calls ?? 0,
      losses: lossesOf(failure),
    }));
    return ranked.sort((a, b) => a.calls - b.calls || a.losses - b.losses)[0]?.failure;
  }

  /** Returns the disk after a crash. */
  private after(volume: Volume, { state }: Crash): Volume {
    const copy = this.stage.copy(volume);
    return state === undefined ? copy : afterPowerLoss(copy, state);
  }
}

/** Whether a crash can leave this disk in the state that it names. */
function fits(volume: Volume, { state }: Crash): boolean {
  if (state === undefined) return true;
  const choices = crashChoices(volume);
  return state.length === choices.length && state.every((option, at) => option < (choices[at]?.options ?? 0));
}

/** Counts the changes that must be lost for a failure to happen. */
function lossesOf({ where, before, found }: Failure): number {
  const state = where.crashes.at(-1)?.state;
  return state === undefined ? 0 : where.crashes.length + remainsOf(before, found(), state).lost.length;
}
