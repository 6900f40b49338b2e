import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import { fail } from "../abi/errors.ts";
import { has, int, packWords } from "../abi/words.ts";
import type { LinuxKernel } from "./kernel.ts";
import { NEVER, type Deadline } from "./task.ts";

export const CLOCK = {
  REALTIME: 0,
  MONOTONIC: 1,
  PROCESS: 2,
  THREAD: 3,
  REALTIME_COARSE: 5,
  BOOTTIME: 7,
  TAI: 11,
} as const;

/** The monotonic clock starts at one day, because Rust panics if subtracting a duration gives a time below zero. */
const UPTIME = 86_400_000_000_000n;
/** Programs rely on two readings being different. shim/clocks.h has the same two numbers. */
const READING_TIME = 100;
const NANOSECONDS = BigInt(SECOND);
/** Linux looks at timers on CPU time only once in a tick. */
const TICK = MILLISECOND;
/** A negative id is that of a clock of CPU time. It has this bit for a thread, and its owner's id above it. */
const OF_THREAD = 4;

/** A process or a thread. Computing takes no simulated time, so its calls and readings of clocks stand for its work. */
interface ProcessorUser {
  readonly cpuTime: Duration;
}

/** The clocks of a machine, and the timers that run on them. */
export class Clocks {
  readonly timers = new Set<Timer>();
  private readonly kernel: LinuxKernel;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  get now(): number {
    return this.kernel.guest.now;
  }

  read(clock: number): bigint {
    this.kernel.guest.now += READING_TIME;
    const user = this.findUser(clock);
    return user === undefined ? BigInt(this.now) + this.offsetOf(clock) : BigInt(user.cpuTime);
  }

  /** @param user makes it a duration of CPU time */
  after(duration: Duration, user?: ProcessorUser): Deadline {
    if (user !== undefined) return this.whenUsed(user, user.cpuTime + duration);
    const deadline = this.now + duration;
    return () => deadline;
  }

  at(clock: number, time: bigint, user = this.findUser(clock)): Deadline {
    return user === undefined ? () => Number(time - this.offsetOf(clock)) : this.whenUsed(user, Number(time));
  }

  /** Returns whose CPU time a clock shows; undefined for any other clock. */
  findUser(given: number): ProcessorUser | undefined {
    const { thread, process, processes } = this.kernel;
    const clock = int(given);
    if (clock === CLOCK.PROCESS) return process;
    if (clock === CLOCK.THREAD) return thread;
    if (clock >= 0) return undefined;
    const id = ~(clock >> 3);
    if (id === 0) return has(clock, OF_THREAD) ? thread : process;
    return (has(clock, OF_THREAD) ? process.threads : processes.all).find((each) => each.id === id) ?? fail("EINVAL");
  }

  /** Fires the timers that are due, and returns when the next one is. */
  fireTimers(): number {
    let next = Infinity;
    for (const timer of this.timers) next = Math.min(next, timer.fireIfDue());
    return next;
  }

  /** Returns a deadline that recedes while its user waits. */
  private whenUsed(user: ProcessorUser, time: Duration): Deadline {
    return () => {
      const left = time - user.cpuTime;
      return this.now + (left > 0 ? Math.max(left, TICK) : left);
    };
  }

  private offsetOf(id: number): bigint {
    const clock = int(id);
    if (clock === CLOCK.REALTIME || clock === CLOCK.REALTIME_COARSE || clock === CLOCK.TAI)
      return this.kernel.guest.wallOffset;
    return clock > CLOCK.BOOTTIME ? fail("EINVAL") : UPTIME;
  }
}

/** A timer of setitimer, timer_create or timerfd_create. */
export class Timer {
  interval: Duration = 0;
  /** Defined for a timer on CPU time. */
  readonly user: ProcessorUser | undefined;
  private readonly clocks: Clocks;
  private readonly fire: (expirations: number) => void;
  private deadline = NEVER;

  constructor(clocks: Clocks, fire: (expirations: number) => void, user?: ProcessorUser) {
    this.user = user;
    this.clocks = clocks;
    this.fire = fire;
  }

  /** 0 if the timer is not set. */
  get remaining(): Duration {
    return this.deadline === NEVER ? 0 : Math.max(1, this.deadline() - this.clocks.now);
  }

  set(deadline: Deadline, interval: Duration = 0): void {
    this.deadline = deadline;
    this.interval = interval;
    if (deadline === NEVER) this.clocks.timers.delete(this);
    else this.clocks.timers.add(this);
  }

  /** Returns when the timer is due next. */
  fireIfDue(): number {
    const { clocks, interval } = this;
    const late = clocks.now - this.deadline();
    if (late >= 0) {
      this.set(interval === 0 ? NEVER : clocks.after(interval - (late % interval), this.user), interval);
      this.fire(interval === 0 ? 1 : 1 + Math.floor(late / interval));
    }
    return this.deadline();
  }
}

/** Returns what the monotonic clock of a program shows at a time of the kernel. */
export function toUptime(time: number): bigint {
  return BigInt(time) + UPTIME;
}

/** Reads a timespec, or with a `unit` of 1000 nanoseconds a timeval. */
export function decodeTime(bytes: Buffer, unit = 1): bigint {
  const seconds = bytes.readBigInt64LE(0);
  const fraction = bytes.readBigInt64LE(8) * BigInt(unit);
  if (seconds < 0n || fraction < 0n || fraction >= NANOSECONDS) fail("EINVAL");
  return seconds * NANOSECONDS + fraction;
}

export function encodeTime(nanoseconds: number | bigint, unit = 1): Buffer {
  const time = BigInt(nanoseconds);
  return packWords(time / NANOSECONDS, (time % NANOSECONDS) / BigInt(unit));
}
