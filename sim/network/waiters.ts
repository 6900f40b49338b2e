import { withoutStack } from "../../host/without-stack.ts";
import { EventKind } from "../event-kind.ts";
import type { Incarnation } from "../incarnation.ts";
import type { Kernel } from "../kernel.ts";
import type { Task } from "../task.ts";

interface Waiter<T> {
  readonly task: Task;
  readonly resolve: (value: T) => void;
  readonly reject: (error: unknown) => void;
}

/** The calls of a node that wait for something from the network, in order. */
export class Waiters<T> {
  private readonly kernel: Kernel;
  private readonly incarnation: Incarnation;
  private readonly list: Waiter<T>[] = [];

  constructor(kernel: Kernel, incarnation: Incarnation) {
    this.kernel = kernel;
    this.incarnation = incarnation;
  }

  get length(): number {
    return this.list.length;
  }

  /** The names of the waiting tasks, in order. */
  get tasks(): readonly string[] {
    return this.list.map((waiter) => waiter.task.name);
  }

  wait(): Promise<T> {
    const task = this.incarnation.currentTask;
    return new Promise((resolve, reject) => {
      this.list.push({ task, resolve, reject });
    });
  }

  /**
   * Passes a value to the first waiting call as part of the current event. This may happen only once per event, see
   * {@link wake}.
   */
  hand(value: T): void {
    const waiter = this.list.shift();
    if (waiter === undefined) return;
    this.incarnation.deliver(waiter.task, () => {
      waiter.resolve(value);
    });
  }

  /** Makes the task of the first waiting call the current one, and lets the call go on waiting. */
  enterFirst(): void {
    this.kernel.enter(this.list[0]?.task);
  }

  /** Passes a value to the first waiting call in a separate event, so that each event resumes at most one task. */
  wake(value: T): void {
    const waiter = this.list.shift();
    if (waiter === undefined) return;
    this.later(waiter.task, () => {
      waiter.resolve(value);
    });
  }

  wakeAll(value: T): void {
    for (const { task, resolve } of this.list.splice(0)) this.later(task, () => resolve(value));
  }

  /** @param reason creates an error for each waiting call */
  failAll(reason: () => Error): void {
    for (const waiter of this.list.splice(0)) {
      this.later(waiter.task, () => {
        // The stack of this event does not lead to the call that waits.
        waiter.reject(withoutStack(reason));
      });
    }
  }

  private later(task: Task, action: () => void): void {
    if (!this.incarnation.alive) return;
    this.kernel.complete(0, EventKind.NET_WAKE, task, {
      fire: () => {
        this.incarnation.deliver(task, action);
      },
    });
  }
}
