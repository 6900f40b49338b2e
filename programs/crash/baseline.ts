import type { Checks } from "./checks.ts";
import { Judge } from "./judge.ts";
import { longestWrite } from "./long-writes.ts";
import type { CrashTestSettings } from "./options.ts";
import type { ProgramOutcome } from "./outcome.ts";
import type { CrashPoint, ProgramRecording } from "./recording.ts";
import type { Stage } from "./stage.ts";

/** Checking a disk state takes time in proportion to its size, so fewer states are tried for files above this size. */
const BYTES_A_STATE = 65_536;

/** The baseline run: the workload's fault-free run, with whose saved values every crash and every run with a fault is compared. */
export class Baseline {
  readonly stage: Stage;
  readonly settings: CrashTestSettings;
  readonly checks: Checks;
  readonly recording: ProgramRecording;
  readonly untouched: ProgramOutcome;
  readonly judge: Judge;
  /** How many states to try. */
  readonly states: number;
  private readonly shown = new Map<CrashPoint, number>();
  private latest = 0;

  constructor(
    stage: Stage,
    settings: CrashTestSettings,
    checks: Checks,
    recording: ProgramRecording,
    untouched: ProgramOutcome,
  ) {
    this.stage = stage;
    this.settings = settings;
    this.checks = checks;
    this.recording = recording;
    this.untouched = untouched;
    this.states = settings.states * Math.min(1, BYTES_A_STATE / longestWrite(recording.calls));
    this.judge = new Judge(settings.promise, untouched, recording.saves, checks);
  }

  /**
   * Returns the latest acknowledged save that the files have held up to a point, synced or not. Going through all
   * points in order tells apart saves that have the same value.
   */
  async written(point: CrashPoint | undefined): Promise<number> {
    if (point === undefined) return 0;
    const { points } = this.recording;
    while (!this.shown.has(point)) {
      const next = points[this.shown.size] as CrashPoint;
      const found = this.judge.find(await this.checks.peek(next.volume), this.latest);
      if (found !== undefined) this.latest = Math.min(found, next.acknowledged);
      this.shown.set(next, this.latest);
    }
    return this.shown.get(point) as number;
  }
}
