import type { Timer as HostTimer } from "../../../host/clock.ts";
import { MICROSECOND, MILLISECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import type { NodeProcess } from "./node-process.ts";

/** Time must pass, or a loop of immediates that waits for a timer would never end. */
export const IMMEDIATE: Duration = MICROSECOND;

/** Converts the delay of a timer as Node does. */
export function delayOf(milliseconds: unknown): Duration {
  const number = Number(milliseconds);
  return (number >= 1 && number < 2 ** 31 ? Math.trunc(number) : 1) * MILLISECOND;
}

/** What `setTimeout`, `setInterval` and `setImmediate` return. It starts at once. */
export class Timeout {
  // Private to the language, so that a program can print a timer.
  readonly #queue: TimerQueue;
  readonly #id: number;
  readonly #delay: Duration;
  readonly #run: () => void;
  readonly #repeats: boolean;
  #isCleared = false;
  #hasRef = true;

  constructor(node: NodeProcess, delay: Duration, run: () => void, repeats = false) {
    this.#queue = node.timers;
    this.#id = node.timers.nextId++;
    this.#delay = delay;
    this.#run = node.inThisContext(run);
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    if (!this.#isCleared) this.#queue.add(this, this.#delay, () => this.#fire());
    return this;
  }

  close(): this {
    this.#isCleared = true;
    this.#queue.remove(this);
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    this.#queue.weigh(this);
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    this.#queue.weigh(this);
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #fire(): void {
    if (this.#repeats) this.refresh();
    this.#run();
  }
}

interface Pending {
  readonly timeout: Timeout;
  readonly deadline: MonotonicTime;
  readonly fire: () => void;
}

/**
 * The timers of a process. They share one timer of the host, which delays each of its own a little at random: that must
 * not reorder timers which Node keeps in order.
 */
export class TimerQueue {
  nextId = 1;
  private readonly node: NodeProcess;
  /** The earliest first. */
  private readonly queue: Pending[] = [];
  private readonly pending = new Map<Timeout, Pending>();
  private armed: { readonly deadline: MonotonicTime; readonly timer: HostTimer } | undefined;

  constructor(node: NodeProcess) {
    this.node = node;
  }

  add(timeout: Timeout, delay: Duration, fire: () => void): void {
    this.remove(timeout);
    const added = { timeout, deadline: this.node.host.clock.monotonic() + delay, fire };
    this.queue.splice(this.queue.findLastIndex(({ deadline }) => deadline <= added.deadline) + 1, 0, added);
    this.pending.set(timeout, added);
    this.weigh(timeout);
  }

  remove(timeout: Timeout): void {
    const found = this.pending.get(timeout);
    if (found === undefined) return;
    this.queue.splice(this.queue.indexOf(found), 1);
    this.pending.delete(timeout);
    this.weigh(timeout);
  }

  /** Tells the process whether a timer keeps it alive. */
  weigh(timeout: Timeout): void {
    this.node.keepAliveFor(timeout, timeout.hasRef() && this.pending.has(timeout));
  }

  has(timeout: Timeout): boolean {
    return this.pending.has(timeout);
  }

  withId(id: number): Timeout | undefined {
    return this.queue.find(({ timeout }) => Number(timeout) === id)?.timeout;
  }

  /**
   * Called after each job. A timer that a library sets and clears at once, perhaps in the first run only, thus leaves
   * no trace.
   */
  arm(): void {
    const [first] = this.queue;
    if (first === undefined || (this.armed !== undefined && this.armed.deadline <= first.deadline)) return;
    this.armed?.timer.cancel();
    const { clock } = this.node.host;
    const delay = Math.max(0, first.deadline - clock.monotonic());
    this.armed = { deadline: first.deadline, timer: clock.timer(delay, () => this.node.job(() => this.fireFirst())) };
  }

  private fireFirst(): void {
    const [first] = this.queue;
    this.armed = undefined;
    if (first === undefined || first.deadline > this.node.host.clock.monotonic()) return;
    this.remove(first.timeout);
    first.fire();
  }
}
