import { type Lifetime, never } from "./lifetime.ts";

interface Waiter<Item> {
  readonly resolve: (item: Item) => void;
  readonly reject: (error: unknown) => void;
}

/** A queue of items that arrived, and of calls that wait for more. */
export class Arrivals<Item> {
  private readonly lifetime: Lifetime;
  private readonly items: Item[] = [];
  private readonly waiting: Waiter<Item>[] = [];
  /** Answers all calls once the queue has ended and is empty. */
  private last: (() => Promise<Item>) | undefined;

  constructor(lifetime: Lifetime) {
    this.lifetime = lifetime;
  }

  /** The number of items in the queue. */
  get length(): number {
    return this.items.length;
  }

  add(item: Item): void {
    if (this.lifetime.ended) return;
    const next = this.waiting.shift();
    if (next === undefined) this.items.push(item);
    else next.resolve(item);
  }

  /** Returns the next item. Once the queue has ended and is empty, returns what it has ended with. */
  take(): Promise<Item> {
    if (this.lifetime.ended) return never();
    if (this.items.length > 0) return Promise.resolve(this.items.shift() as Item);
    if (this.last !== undefined) return this.last();
    return new Promise((resolve, reject) => this.waiting.push({ resolve, reject }));
  }

  /** Ends the queue. Once it is empty, all calls get the error. */
  end(error: unknown): void {
    this.last ??= () => Promise.reject(error);
    if (this.lifetime.ended) return;
    for (const { reject } of this.waiting.splice(0)) reject(error);
  }

  /** Ends the queue. Once it is empty, all calls get this item. */
  finish(item: Item): void {
    this.last ??= () => Promise.resolve(item);
    if (this.lifetime.ended) return;
    for (const { resolve } of this.waiting.splice(0)) resolve(item);
  }

  /** Removes and returns all items. */
  clear(): Item[] {
    return this.items.splice(0);
  }
}
