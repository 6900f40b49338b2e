import type { Task } from "./task.ts";

/** The action of an event. */
export interface EventAction {
  fire(): void;
  /**
   * Called instead of {@link fire} if the incarnation that scheduled the event has ended. It decides which effects of
   * an unfinished operation still happen.
   */
  abandon?(): void;
}

const ARITY = 4;

/** Fewer cancelled events than this are not worth a sweep of the heap. */
const MIN_SWEPT = 64;

/**
 * Pending events, ordered by time and sequence number. The queue is a 4-ary heap in typed arrays, so that an event
 * needs no object besides its action. Each pending event has a slot; free slots are reused.
 */
export class EventQueue {
  private heapTime = new Float64Array(256);
  private heapSequence = new Float64Array(256);
  private heapSlot = new Int32Array(256);
  private size = 0;
  /** The number of cancelled events in the heap. */
  private cancelled = 0;

  private actions: (EventAction | undefined)[] = [];
  private tasks: (Task | undefined)[] = [];
  private kinds = new Int32Array(256);
  private causes = new Float64Array(256);
  private sequences = new Float64Array(256);
  private freeSlots: number[] = [];
  private nextSequence = 0;

  /** The event removed by {@link pop}. */
  time = 0;
  sequence = -1;
  kind = 0;
  cause = 0;
  task: Task | undefined;
  action: EventAction | undefined;

  /** The number of pending events, including cancelled ones that are still in the heap. */
  get length(): number {
    return this.size;
  }

  /** Adds an event and returns its slot. The slot and its {@link sequenceOf} identify the event for {@link cancel}. */
  push(time: number, kind: number, cause: number, task: Task | undefined, action: EventAction): number {
    const slot = this.freeSlots.pop() ?? this.addSlot();
    const sequence = this.nextSequence++;
    this.actions[slot] = action;
    this.tasks[slot] = task;
    this.kinds[slot] = kind;
    this.causes[slot] = cause;
    this.sequences[slot] = sequence;
    if (this.size === this.heapTime.length) this.growHeap();
    this.siftUp(this.size++, time, sequence, slot);
    return slot;
  }

  sequenceOf(slot: number): number {
    return this.sequences[slot] as number;
  }

  /** Cancels a pending event. Does nothing if it has already fired, or if its slot was reused. */
  cancel(slot: number, sequence: number): void {
    if (this.sequences[slot] !== sequence || this.actions[slot] === undefined) return;
    this.abolish(slot);
    // Nearly every request has a deadline that is cancelled long before it is due. The heap would consist mostly of
    // those.
    if (this.cancelled >= MIN_SWEPT && 2 * this.cancelled > this.size) this.sweep();
  }

  private abolish(slot: number): void {
    this.actions[slot] = undefined;
    this.tasks[slot] = undefined;
    this.cancelled++;
  }

  /** Removes the cancelled events from the heap. */
  private sweep(): void {
    const { heapTime, heapSequence, heapSlot, size } = this;
    this.size = 0;
    // The new heap grows in the part of the arrays that has been read already.
    for (let position = 0; position < size; position++) {
      const slot = heapSlot[position] as number;
      if (this.actions[slot] === undefined) this.free(slot);
      else this.siftUp(this.size++, heapTime[position] as number, heapSequence[position] as number, slot);
    }
    this.cancelled = 0;
  }

  /** Returns the time of the earliest event, or undefined if there is none. Does not remove it. */
  peek(): number | undefined {
    while (this.size > 0) {
      const slot = this.heapSlot[0] as number;
      if (this.actions[slot] !== undefined) return this.heapTime[0];
      this.release(slot);
      this.cancelled--;
    }
    return undefined;
  }

  /** The task of the earliest event. Call {@link peek} first. */
  get nextTask(): Task | undefined {
    return this.size === 0 ? undefined : this.tasks[this.heapSlot[0] as number];
  }

  /** Removes the earliest event and stores it in the fields above. Returns false if there is none. */
  pop(): boolean {
    const time = this.peek();
    if (time === undefined) return false;
    const slot = this.heapSlot[0] as number;
    this.time = time;
    this.sequence = this.sequences[slot] as number;
    this.action = this.actions[slot];
    this.task = this.tasks[slot];
    this.kind = this.kinds[slot] as number;
    this.cause = this.causes[slot] as number;
    this.release(slot);
    return true;
  }

  /** Removes the top of the heap and frees its slot. */
  private release(slot: number): void {
    this.removeTop();
    this.free(slot);
  }

  private free(slot: number): void {
    this.actions[slot] = undefined;
    this.tasks[slot] = undefined;
    this.sequences[slot] = -1;
    this.freeSlots.push(slot);
  }

  /**
   * Removes all events selected by `belongs` and returns their actions, in the order in which they would have fired.
   */
  removeWhere(belongs: (task: Task) => boolean): EventAction[] {
    const found: { time: number; sequence: number; action: EventAction }[] = [];
    for (let position = 0; position < this.size; position++) {
      const slot = this.heapSlot[position] as number;
      const task = this.tasks[slot];
      const action = this.actions[slot];
      if (task === undefined || action === undefined || !belongs(task)) continue;
      found.push({ time: this.heapTime[position] as number, sequence: this.heapSequence[position] as number, action });
      this.abolish(slot);
    }
    found.sort((a, b) => a.time - b.time || a.sequence - b.sequence);
    return found.map((entry) => entry.action);
  }

  private siftUp(from: number, time: number, sequence: number, slot: number): void {
    const { heapTime, heapSequence, heapSlot } = this;
    let position = from;
    while (position > 0) {
      const parent = ((position - 1) / ARITY) | 0;
      const parentTime = heapTime[parent] as number;
      if (parentTime < time || (parentTime === time && (heapSequence[parent] as number) < sequence)) break;
      heapTime[position] = parentTime;
      heapSequence[position] = heapSequence[parent] as number;
      heapSlot[position] = heapSlot[parent] as number;
      position = parent;
    }
    heapTime[position] = time;
    heapSequence[position] = sequence;
    heapSlot[position] = slot;
  }

  private removeTop(): void {
    const { heapTime, heapSequence, heapSlot } = this;
    const last = --this.size;
    if (last === 0) return;
    const time = heapTime[last] as number;
    const sequence = heapSequence[last] as number;
    const slot = heapSlot[last] as number;
    let position = 0;
    for (;;) {
      const first = position * ARITY + 1;
      if (first >= last) break;
      let best = first;
      const end = Math.min(first + ARITY, last);
      for (let child = first + 1; child < end; child++) {
        const childTime = heapTime[child] as number;
        const bestTime = heapTime[best] as number;
        if (
          childTime < bestTime ||
          (childTime === bestTime && (heapSequence[child] as number) < (heapSequence[best] as number))
        ) {
          best = child;
        }
      }
      const bestTime = heapTime[best] as number;
      if (bestTime > time || (bestTime === time && (heapSequence[best] as number) > sequence)) break;
      heapTime[position] = bestTime;
      heapSequence[position] = heapSequence[best] as number;
      heapSlot[position] = heapSlot[best] as number;
      position = best;
    }
    heapTime[position] = time;
    heapSequence[position] = sequence;
    heapSlot[position] = slot;
  }

  private growHeap(): void {
    this.heapTime = doubled(this.heapTime, new Float64Array(this.heapTime.length * 2));
    this.heapSequence = doubled(this.heapSequence, new Float64Array(this.heapSequence.length * 2));
    this.heapSlot = doubled(this.heapSlot, new Int32Array(this.heapSlot.length * 2));
  }

  private addSlot(): number {
    const slot = this.actions.length;
    if (slot === this.kinds.length) this.growSlots();
    this.actions.push(undefined);
    this.tasks.push(undefined);
    return slot;
  }

  private growSlots(): void {
    this.kinds = doubled(this.kinds, new Int32Array(this.kinds.length * 2));
    this.causes = doubled(this.causes, new Float64Array(this.causes.length * 2));
    this.sequences = doubled(this.sequences, new Float64Array(this.sequences.length * 2));
  }
}

function doubled<T extends Float64Array | Int32Array>(from: T, into: T): T {
  into.set(from);
  return into;
}
