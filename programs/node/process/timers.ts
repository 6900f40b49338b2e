import type { Timer as HostTimer } from "../../../host/clock.ts";
import { MICROSECOND, MILLISECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import { DeadlineHeap, type Scheduled } from "./deadline-heap.ts";
import type { NodeProcess } from "./node-process.ts";

/** The delay of an immediate. Without one, a loop of immediates that waits for a timer would never end. */
export const IMMEDIATE: Duration = MICROSECOND;

export const MAX_DELAY = 2 ** 31 - 1;

/** Converts the delay of a timer as Node does. */
export function delayOf(milliseconds: unknown): Duration {
  const number = Number(milliseconds);
  return (number >= 1 && number <= MAX_DELAY ? Math.trunc(number) : 1) * MILLISECOND;
}

/** What `setTimeout` and `setInterval` return. It starts at once. */
export class Timeout {
  // Libraries read and change these private fields of Node. Times are milliseconds.
  _idleTimeout: number;
  _idleStart = 0;
  _onTimeout: (() => void) | null;
  _repeat: number | null;
  _destroyed = false;
  // These fields use `#`, so that printing a timer does not print the whole simulation.
  readonly #node: NodeProcess;
  readonly #id: number;
  readonly #fire: () => void;
  #hasRef = true;

  constructor(node: NodeProcess, delay: Duration, run: () => void, repeats = false) {
    this._idleTimeout = delay / MILLISECOND;
    this._onTimeout = run;
    this._repeat = repeats ? this._idleTimeout : null;
    this.#node = node;
    this.#id = node.timers.nextId++;
    this.#fire = node.inThisContext(() => this.#run());
    this.refresh();
  }

  refresh(): this {
    if (this._onTimeout === null || this._idleTimeout < 0) return this;
    const { host, started, timers } = this.#node;
    const now = host.clock.monotonic();
    this._idleStart = Math.floor((now - started) / MILLISECOND);
    this._destroyed = false;
    timers.add(this, now + Math.round(this._idleTimeout * MILLISECOND), this.#fire);
    this.#weigh();
    return this;
  }

  close(): this {
    this._onTimeout = null;
    this._idleTimeout = -1;
    this.#end();
    return this;
  }

  ref(): this {
    return Timeout.#setRef(this, true);
  }

  unref(): this {
    return Timeout.#setRef(this, false);
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    if (!this._destroyed) this.#node.timers.byId.set(this.#id, this);
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Node does not mind if `ref` or `unref` is called on another object. */
  static #setRef<T extends object>(timeout: T, hasRef: boolean): T {
    if (!(#hasRef in timeout)) return timeout;
    timeout.#hasRef = hasRef;
    timeout.#weigh();
    return timeout;
  }

  #run(): void {
    try {
      if (this._idleTimeout >= 0) this._onTimeout?.();
    } finally {
      if (this._repeat !== null && this._idleTimeout >= 0) {
        this._idleTimeout = this._repeat;
        this.refresh();
      }
      if (!this.#node.timers.has(this)) this.#end();
    }
  }

  #end(): void {
    const { timers } = this.#node;
    this._destroyed = true;
    timers.remove(this);
    timers.byId.delete(this.#id);
    this.#weigh();
  }

  #weigh(): void {
    this.#node.keepAliveFor(this, this.#hasRef && !this._destroyed);
  }
}

/** What `setImmediate` returns. Unlike a timeout, it is over as soon as its callback begins. */
export class Immediate extends Timeout {
  constructor(node: NodeProcess, run: () => void) {
    super(node, IMMEDIATE, () => {
      this.close();
      run();
    });
  }

  override hasRef(): boolean {
    return !this._destroyed && super.hasRef();
  }
}

interface Pending extends Scheduled {
  readonly timeout: Timeout;
  readonly fire: () => void;
}

/**
 * The timers of a process. The host adds a small random delay to each host timer, which could reorder timers that Node
 * keeps in order. So all timers of a process share one host timer.
 */
export class TimerQueue {
  nextId = 1;
  /** The timers that the program has converted to numbers. */
  readonly byId = new Map<number, Timeout>();
  /** The timer that was started last. */
  latest: Timeout | undefined;
  private readonly node: NodeProcess;
  private readonly heap = new DeadlineHeap<Pending>();
  private readonly pending = new Map<Timeout, Pending>();
  private added = 0;
  private armed: { readonly deadline: MonotonicTime; readonly timer: HostTimer } | undefined;

  constructor(node: NodeProcess) {
    this.node = node;
  }

  add(timeout: Timeout, deadline: MonotonicTime, fire: () => void): void {
    this.remove(timeout);
    const added = { timeout, deadline, fire, order: this.added++, index: 0 };
    this.latest = timeout;
    this.heap.add(added);
    this.pending.set(timeout, added);
  }

  remove(timeout: Timeout): void {
    const found = this.pending.get(timeout);
    if (found !== undefined) this.heap.remove(found);
    this.pending.delete(timeout);
  }

  /** Whether a timer has yet to fire. */
  has(timeout: Timeout): boolean {
    return this.pending.has(timeout);
  }

  /**
   * Sets the host timer for the earliest deadline. This is done only after each job, so a timer that a library sets and
   * clears at once, perhaps in the first run only, does not change the fingerprint.
   */
  arm(): void {
    const { first } = this.heap;
    if (first === undefined || (this.armed !== undefined && this.armed.deadline <= first.deadline)) return;
    this.armed?.timer.cancel();
    const { clock } = this.node.host;
    const delay = Math.max(0, first.deadline - clock.monotonic());
    this.armed = { deadline: first.deadline, timer: clock.timer(delay, () => this.node.job(() => this.fireFirst())) };
  }

  private fireFirst(): void {
    const { first } = this.heap;
    this.armed = undefined;
    if (first === undefined || first.deadline > this.node.host.clock.monotonic()) return;
    this.remove(first.timeout);
    const { node, world } = this.node;
    if (!node.isTest || world.lateWork?.admits(first.timeout) !== false) first.fire();
  }
}
