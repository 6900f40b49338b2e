import { partitionPoint } from "../../host/partition-point.ts";

/** The history of one value: each value, and the trace record that set it. */
export class Track<T> {
  private readonly ranks: number[] = [];
  private readonly values: T[] = [];

  /** Sets the value from a record on. @returns false if the value was the same already */
  set(rank: number, value: T): boolean {
    if (this.ranks.length > 0 && this.values.at(-1) === value) return false;
    if (this.ranks.at(-1) === rank) {
      this.values[this.values.length - 1] = value;
      return true;
    }
    this.ranks.push(rank);
    this.values.push(value);
    return true;
  }

  /** Returns the value after the record with this rank; undefined before the first value. */
  at(rank: number): T | undefined {
    return this.values[countUpTo(this.ranks, rank) - 1];
  }

  /** The last value. */
  get latest(): T | undefined {
    return this.values.at(-1);
  }

  /** Returns the rank from which on the value has been the same as at `rank`; -1 before the first value. */
  since(rank: number): number {
    return this.ranks[countUpTo(this.ranks, rank) - 1] ?? -1;
  }
}

/** Returns how many of the sorted numbers are at most `limit`. */
export function countUpTo(sorted: ArrayLike<number>, limit: number): number {
  return partitionPoint(sorted, (number) => number <= limit);
}
