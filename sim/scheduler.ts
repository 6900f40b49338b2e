import type { RandomStream } from "../host/random.ts";
import { MICROSECOND, MILLISECOND, type Duration } from "../host/time.ts";
import { deviceOf } from "./event-kind.ts";

/**
 * Decides how long to delay each completion beyond the time its device needs. This is the only freedom in the order of
 * events. With nanosecond resolution, events hardly ever have equal times, so race conditions are found through random
 * delays and not by choosing among simultaneous events.
 */
export interface Scheduler {
  /**
   * @param kind the kind of the event, an EventKind
   * @param host the host of the event, or "" for the world
   * @returns the additional delay in whole nanoseconds
   */
  delay(kind: number, host: string): Duration;
}

/**
 * The possible magnitudes of delays. Each run draws one: with small delays, events hardly change their order; with
 * large ones, whole operations overtake each other.
 */
const SCALES: readonly Duration[] = [64, 2_000, 20_000, 200_000];

/**
 * Draws mostly small delays. One in 64 is sixteen times as long, because rare stragglers reveal the most race
 * conditions.
 */
export class RandomScheduler implements Scheduler {
  private readonly random: RandomStream;
  private readonly scale: Duration;

  /** @param scale the magnitude of delays; drawn by default */
  constructor(random: RandomStream, scale?: Duration) {
    this.random = random;
    this.scale = scale ?? random.pick(SCALES);
  }

  delay(): Duration {
    const draw = this.random.uint32();
    const jitter = Math.floor(((draw >>> 6) * this.scale) / 0x400_0000);
    return (draw & 63) === 0 ? jitter * 16 : jitter;
  }
}

/** How late things of each priority are, the highest first. */
const LATENESS: readonly Duration[] = [0, 0, 20 * MICROSECOND, 200 * MICROSECOND, 2 * MILLISECOND];
/** How late things are that have fallen behind all others. */
const LAST: Duration = 10 * MILLISECOND;
/** About as many delays as a run has that hunts for bugs. */
const RUN_LENGTH = 20_000;

/**
 * Gives a machine's processor, disk and incoming packets a priority each. What has a low one is always late, so others
 * overtake it again and again. At two random moments, whatever is due next falls behind everything else. A bug that
 * needs a few things in a certain order is more likely to show in this way than with independent delays (PCT,
 * Burckhardt et al. 2010).
 */
export class PriorityScheduler implements Scheduler {
  private readonly random: RandomStream;
  /** By host and device. */
  private readonly lateness = new Map<string, (Duration | undefined)[]>();
  private readonly changes: readonly number[];
  private decisions = 0;

  constructor(random: RandomStream) {
    this.random = random;
    this.changes = [random.below(RUN_LENGTH), random.below(RUN_LENGTH)];
  }

  delay(kind: number, host: string): Duration {
    let devices = this.lateness.get(host);
    if (devices === undefined) this.lateness.set(host, (devices = []));
    const device = deviceOf(kind);
    if (this.changes.includes(this.decisions++)) devices[device] = LAST;
    return (devices[device] ??= this.random.pick(LATENESS));
  }
}
