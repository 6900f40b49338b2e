import type { Duration, MonotonicTime, WallTime } from "../host/time.ts";
import type { Kernel } from "./kernel.ts";

const MILLION = 1_000_000;

/** Whether the wall clock of a suspended machine makes up for the time that it has missed. */
export type SuspendedWallClock = "jumps" | "stops";

export interface ClockOptions {
  /** The clock drift in parts per million. A positive value means that the clock is fast. Default: 0. */
  readonly driftPpm?: number;
  /** How far the wall clock is ahead of true time at the start of the run, in microseconds. Default: 0. */
  readonly wallSkew?: number;
}

/**
 * The clocks of a machine: a monotonic clock that may drift, and a wall clock that drifts with it and may be stepped.
 */
export class MachineClock {
  /** The number of calls of {@link reboot}. */
  reboots = 0;
  private readonly kernel: Kernel;
  private drift: number;
  /** The true time, and the reading of the clock, at which the current drift began. */
  private anchorTrue: Duration = 0;
  private anchorReading: MonotonicTime = 0;
  private wallOffset: WallTime;
  private bootReading: MonotonicTime = 0;
  /** The true time at which the clocks were stopped; undefined while they run. */
  private stoppedAt: Duration | undefined;
  private wallClock: SuspendedWallClock = "jumps";

  constructor(kernel: Kernel, options: ClockOptions) {
    this.kernel = kernel;
    this.drift = checkedDrift(options.driftPpm ?? 0);
    this.wallOffset = kernel.beginning + (options.wallSkew ?? 0);
  }

  /** Returns the nanoseconds counted by the machine's oscillator since it was first switched on. */
  private reading(): MonotonicTime {
    if (this.stoppedAt !== undefined) return this.anchorReading;
    const elapsed = this.kernel.now - this.anchorTrue;
    return this.anchorReading + elapsed + Math.floor((elapsed * this.drift) / MILLION);
  }

  get stopped(): boolean {
    return this.stoppedAt !== undefined;
  }

  monotonic(): MonotonicTime {
    return this.reading() - this.bootReading;
  }

  wall(): WallTime {
    return this.wallOffset + Math.floor(this.reading() / 1000);
  }

  /** Returns the true time, rounded up, until `duration` has passed on this clock at its current drift. */
  untilPassed(duration: Duration): Duration {
    if (this.drift === 0) return duration;
    return Math.ceil((duration * MILLION) / (MILLION + this.drift));
  }

  /** Changes the drift from now on, without a step in either clock. @throws RangeError outside ±500,000 ppm */
  setDrift(ppm: number): void {
    checkedDrift(ppm);
    this.anchorReading = this.reading();
    this.anchorTrue = this.kernel.now;
    this.drift = ppm;
  }

  /** Stops both clocks, because the machine is suspended. */
  stop(wallClock: SuspendedWallClock): void {
    this.wallClock = wallClock;
    this.anchorReading = this.reading();
    this.stoppedAt ??= this.kernel.now;
  }

  /**
   * Lets stopped clocks run again. The monotonic clock goes on where it stopped. Linux sets the wall clock forward if
   * it has suspended itself, but a hypervisor can stop a guest without its knowledge.
   */
  start(): void {
    if (this.stoppedAt === undefined) return;
    if (this.wallClock === "jumps") this.stepWall(Math.floor((this.kernel.now - this.stoppedAt) / 1000));
    this.anchorTrue = this.kernel.now;
    this.stoppedAt = undefined;
  }

  /** Moves the wall clock forward or, with a negative number, backward. */
  stepWall(microseconds: number): void {
    this.wallOffset += microseconds;
  }

  /** Restarts the monotonic clock at zero, because the machine was switched on again. */
  reboot(): void {
    this.bootReading = this.reading();
    this.reboots++;
  }
}

function checkedDrift(ppm: number): number {
  if (!Number.isSafeInteger(ppm) || ppm < -500_000 || ppm > 500_000) {
    throw new RangeError(`clock drift must be a whole number of ppm within ±500000, got ${ppm}`);
  }
  return ppm;
}
