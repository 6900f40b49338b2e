import { partitionPoint } from "../../host/partition-point.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Sample } from "./state-samples.ts";

/*
 * A moment is the index of a trace record. A fraction stands for the time between that record and the next, in which
 * things happen that leave no record, such as a write reaching the page cache.
 */

/** The min distance between the moment of an untraced step and the records around it, even if no time passes. */
const MARGIN = 0.01;

function momentOf({ rank, time }: Sample<unknown>, records: readonly TraceRecord[]): number {
  if (time === undefined) return rank;
  const [from = 0, to = time] = [records[rank]?.time, records[rank + 1]?.time];
  return rank + MARGIN + (1 - 2 * MARGIN) * (to > from ? (time - from) / (to - from) : 0);
}

/** Returns the true time of a moment in nanoseconds. */
export function timeOf(moment: number, records: readonly TraceRecord[]): number {
  const rank = Math.floor(moment);
  const from = records[rank]?.time ?? 0;
  return Math.ceil(from + ((records[rank + 1]?.time ?? from) - from) * (moment - rank));
}

/** Returns the last moment that has this true time. */
export function momentAtTime(time: number, records: readonly TraceRecord[]): number {
  const rank = Math.max(0, partitionPoint(records, (record) => record.time <= time) - 1);
  const [from = 0, to] = [records[rank]?.time, records[rank + 1]?.time];
  return to === undefined || time <= from ? rank : rank + (time - from) / (to - from);
}

/** Returns how many of the sorted numbers are at most `limit`. */
export function countUpTo(sorted: ArrayLike<number>, limit: number): number {
  return partitionPoint(sorted, (number) => number <= limit);
}

/** The changes of a value during a run. The value at any moment is found by binary search. */
export class History<T> {
  readonly moments: number[] = [];
  readonly values: T[] = [];

  /**
   * Adds the new samples. A sample after the last record is deferred, because its moment depends on the next record.
   */
  extend(samples: readonly Sample<T>[], records: readonly TraceRecord[]): this {
    for (const sample of samples.slice(this.moments.length)) {
      if (sample.time !== undefined && sample.rank + 1 >= records.length) break;
      this.set(momentOf(sample, records), sample.value);
    }
    return this;
  }

  /** Call this in order of time. */
  set(moment: number, value: T): void {
    this.moments.push(moment);
    this.values.push(value);
  }

  /** Returns the position of the change that is in effect; -1 before the first. */
  placeAt(moment: number): number {
    return countUpTo(this.moments, moment) - 1;
  }

  at(moment: number): T | undefined {
    return this.values[this.placeAt(moment)];
  }

  /** Returns the latest value up to a moment for which `isKnown` holds. */
  lastKnown(moment: number, isKnown: (value: T) => boolean = Boolean): T | undefined {
    for (let place = this.placeAt(moment); place >= 0; place--) {
      const value = this.values[place] as T;
      if (isKnown(value)) return value;
    }
    return undefined;
  }

  /** Returns the moment of the change that is in effect; -1 before the first. */
  since(moment: number): number {
    return this.moments[this.placeAt(moment)] ?? -1;
  }
}

/** Histories by name, which begin empty. */
export class Histories<T> extends Map<string, History<T>> {
  of(name: string): History<T> {
    let history = this.get(name);
    if (history === undefined) this.set(name, (history = new History()));
    return history;
  }
}

/** Keeps a read position for each of several append-only lists. */
export class Unread {
  private readonly read = new WeakMap<object, number>();

  /** Returns the items that were appended to a list since the last call. */
  of<T>(list: readonly T[] = []): T[] {
    const items = list.slice(this.read.get(list) ?? 0);
    this.read.set(list, list.length);
    return items;
  }
}
