import { countUpTo } from "../../explain/picture/history.ts";
import type { Range } from "./range.ts";

/** "time" is true time in nanoseconds. "rank" is the order of records, with equal space for each. */
export type ScaleKind = "time" | "rank";

/** The two scales of a run, and conversions between them. */
export class Scales {
  private readonly times: Float64Array;

  /** @param times the times of all records, in order */
  constructor(times: Float64Array) {
    this.times = times;
  }

  /** Returns the range of the whole run, with a small margin on both sides. */
  whole(kind: ScaleKind): Range {
    const last = this.times.length - 1;
    if (kind === "rank") return { from: -1, to: Math.max(1, last + 1) };
    const end = Math.max(1, this.times[last] ?? 1);
    return { from: -end * 0.01, to: end * 1.01 };
  }

  /** Returns the length of the shortest useful range. */
  least(kind: ScaleKind): number {
    return kind === "rank" ? 4 : 100;
  }

  /** Returns the position of a record. */
  placeOf(rank: number, kind: ScaleKind): number {
    return kind === "rank" ? rank : (this.times[rank] ?? 0);
  }

  /** Returns the last record at or before a position, or -1. */
  rankAt(place: number, kind: ScaleKind): number {
    if (kind === "rank") return Math.min(Math.floor(place), this.times.length - 1);
    return countUpTo(this.times, place) - 1;
  }

  /** Converts a range to the other scale. */
  convert({ from, to }: Range, kind: ScaleKind, into: ScaleKind): Range {
    if (kind === into) return { from, to };
    return { from: this.across(from, into), to: this.across(to, into) };
  }

  /** Converts a position to the other scale, with linear interpolation between records. */
  private across(place: number, into: ScaleKind): number {
    const { times } = this;
    const last = times.length - 1;
    if (last < 0) return place;
    if (into === "time") {
      const rank = Math.min(Math.max(place, 0), last);
      const before = Math.floor(rank);
      const from = times[before] ?? 0;
      const to = times[Math.min(before + 1, last)] ?? from;
      return from + (rank - before) * (to - from);
    }
    const before = countUpTo(times, place) - 1;
    if (before < 0) return 0;
    const from = times[before] ?? 0;
    const to = times[before + 1];
    return to === undefined || to === from ? before : before + (place - from) / (to - from);
  }
}
