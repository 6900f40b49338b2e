import type { MonotonicTime } from "../../../host/time.ts";

export interface Scheduled {
  readonly deadline: MonotonicTime;
  /** Decides between equal deadlines. */
  readonly order: number;
  /** Its place in the heap, which the heap keeps up to date. */
  index: number;
}

/** A binary heap from which any item can be removed. */
export class DeadlineHeap<Item extends Scheduled> {
  private readonly items: Item[] = [];

  get first(): Item | undefined {
    return this.items[0];
  }

  add(item: Item): void {
    item.index = this.items.push(item) - 1;
    this.settle(item);
  }

  remove(item: Item): void {
    const last = this.items.at(-1) as Item;
    this.swap(item, last);
    this.items.pop();
    if (last !== item) this.settle(last);
  }

  private settle(item: Item): void {
    for (;;) {
      const parent = item.index === 0 ? undefined : this.items[(item.index - 1) >> 1];
      const left = this.items[2 * item.index + 1];
      const right = this.items[2 * item.index + 2];
      const child = left !== undefined && right !== undefined && isEarlier(right, left) ? right : left;
      if (parent !== undefined && isEarlier(item, parent)) this.swap(item, parent);
      else if (child !== undefined && isEarlier(child, item)) this.swap(item, child);
      else return;
    }
  }

  private swap(one: Item, other: Item): void {
    [one.index, other.index] = [other.index, one.index];
    this.items[one.index] = one;
    this.items[other.index] = other;
  }
}

function isEarlier(one: Scheduled, other: Scheduled): boolean {
  return (one.deadline - other.deadline || one.order - other.order) < 0;
}
