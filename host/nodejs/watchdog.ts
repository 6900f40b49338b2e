/** Decides when a thread hangs. Time that a busy or suspended machine withholds from the thread does not count. */
import type { CpuUsage } from "./processor-time.ts";

/** The variable of the environment that multiplies the limits of all watchdogs. */
export const TIMEOUT_FACTOR = "FAULTLINE_TIMEOUT_FACTOR";

/** A thread may wait this many times as long as it may compute, because it may be waiting for a compiler or a disk. */
const WAITING_FACTOR = 3;
/** A process that uses less than this share of one processor does nothing but watch, and show its progress. */
const IDLE_SHARE = 0.02;
const MAX_CHECK_INTERVAL = 500;

/** The limit that a thread has reached without any progress. */
export interface Hang {
  /** "computing" is measured in CPU time, and "waiting" in real time. */
  readonly spent: "computing" | "waiting";
  readonly seconds: number;
}

/** Returns the factor that the user has chosen, or 1. @throws RangeError if it is not a positive number */
export function readTimeoutFactor(): number {
  const value = process.env[TIMEOUT_FACTOR] ?? "";
  const factor = value === "" ? 1 : Number(value);
  if (factor > 0 && factor < Infinity) return factor;
  throw new RangeError(`${TIMEOUT_FACTOR} must be a number above 0, such as 3, not '${value}'`);
}

/** Says what was measured, that the limit is ours, and how to raise it. */
export function describeHang({ spent, seconds }: Hang): string {
  const measured = spent === "computing" ? "of CPU time" : "of waiting, in real time";
  return `no progress in ${seconds} s ${measured}; this limit is Faultline's, and ${TIMEOUT_FACTOR} multiplies it`;
}

/**
 * Adds up the time that a thread spends without progress. Its owner calls {@link check} at each {@link interval}. Real
 * time is counted in these calls and not read from a clock, so that it stands still while the process is suspended.
 */
export class Watchdog {
  /** Milliseconds between two checks. */
  readonly interval: number;
  private readonly timeout: number;
  private readonly read: () => CpuUsage;
  private before: CpuUsage | undefined;
  private computed = 0;
  private waited = 0;

  /**
   * @param timeout the milliseconds of CPU time that the thread may use without progress
   * @param read returns the usage of the watched thread
   */
  constructor(timeout: number, read: () => CpuUsage) {
    this.interval = Math.min(MAX_CHECK_INTERVAL, timeout / 4);
    this.timeout = timeout;
    this.read = read;
  }

  /** Call this when the thread has made progress. */
  reset(): void {
    this.before = undefined;
    this.computed = this.waited = 0;
  }

  /** Call this after an interval without progress. Returns undefined while the thread is within both limits. */
  check(): Hang | undefined {
    const [before, now] = [this.before, this.read()];
    this.before = now;
    if (before !== undefined) this.count(before, now);
    const maxWait = WAITING_FACTOR * this.timeout;
    if (this.computed >= this.timeout) return { spent: "computing", seconds: Math.round(this.timeout) / 1_000 };
    return this.waited >= maxWait ? { spent: "waiting", seconds: Math.round(maxWait) / 1_000 } : undefined;
  }

  private count(before: CpuUsage, now: CpuUsage): void {
    const { interval } = this;
    const ofProcess = Math.min(interval, now.process - before.process);
    const isIdle = ofProcess < IDLE_SHARE * interval;
    if (before.thread !== undefined && now.thread !== undefined) {
      this.computed += now.thread.time - before.thread.time;
      // The thread may be waiting for another one, which a busy machine slows down as well.
      if (now.thread.isAsleep) this.waited += isIdle ? interval : ofProcess;
    } else if (isIdle) {
      this.waited += interval;
    } else {
      // The thread's own time is unknown, but it cannot have used more than its whole process.
      this.computed += ofProcess;
    }
  }
}
