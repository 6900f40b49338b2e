/**
 * A stream of random numbers. Each consumer has its own stream, named after its purpose, so that a new consumer does
 * not change the numbers that others draw.
 */
export abstract class RandomStream {
  /** Returns a random integer from 0 up to, but not including, 2^32. */
  abstract uint32(): number;

  /**
   * Returns a random integer from 0 up to, but not including, `bound`.
   *
   * @param bound at least 1, at most 2^53
   * @throws RangeError if the bound is not an integer in that range
   */
  below(bound: number): number {
    if (!Number.isSafeInteger(bound) || bound < 1) {
      throw new RangeError(`random bound must be a whole number of at least 1, got ${bound}`);
    }
    if (bound <= 0x1_0000_0000) {
      // Reject draws above the largest multiple of the bound: they would make small results more likely.
      const limit = 0x1_0000_0000 - (0x1_0000_0000 % bound);
      for (;;) {
        const draw = this.uint32();
        if (draw < limit) return draw % bound;
      }
    }
    const span = 0x20_0000_0000_0000;
    const limit = span - (span % bound);
    for (;;) {
      const draw = (this.uint32() >>> 11) * 0x1_0000_0000 + this.uint32();
      if (draw < limit) return draw % bound;
    }
  }

  /** Returns a random integer from `low` to `high`, both included. */
  between(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  /**
   * Returns true with probability `numerator / denominator`. Always draws, so that a different probability does not
   * change later draws.
   */
  chance(numerator: number, denominator: number): boolean {
    return this.below(denominator) < numerator;
  }

  /**
   * Returns a random item.
   *
   * @throws RangeError if there are no items
   */
  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new RangeError("cannot pick from no items");
    return items[this.below(items.length)] as T;
  }

  /** Returns a number for a plan's `choice`, which is taken modulo the number of candidates. It favours none of up to six. */
  choice(): number {
    return this.below(60);
  }

  /** Returns a new array with the items in random order. */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let last = shuffled.length - 1; last > 0; last--) {
      const other = this.below(last + 1);
      const moved = shuffled[last] as T;
      shuffled[last] = shuffled[other] as T;
      shuffled[other] = moved;
    }
    return shuffled;
  }
}
