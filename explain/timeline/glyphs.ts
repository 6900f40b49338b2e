import type { TraceRecord } from "../../sim/trace.ts";
import { GLYPH_CODE, Weight, type GlyphKind } from "./glyph.ts";

/**
 * The marks of one lane as parallel arrays, sorted by start. A mark lasts from one record to another; for a single
 * event, both are the same. Times are in nanoseconds; ranks are positions in the trace.
 */
export interface Glyphs {
  readonly count: number;
  readonly start: Float64Array;
  readonly end: Float64Array;
  readonly startRank: Float64Array;
  readonly endRank: Float64Array;
  /** Codes from GLYPH_CODE. */
  readonly kind: Uint8Array;
  /** Values of Weight. */
  readonly weight: Uint8Array;
  readonly row: Uint8Array;
}

/** Builds the marks of a lane. They must be added in order of their start. */
export class LaneBuilder {
  private readonly start: number[] = [];
  private readonly end: number[] = [];
  private readonly startRank: number[] = [];
  private readonly endRank: number[] = [];
  private readonly kind: number[] = [];
  private readonly weight: number[] = [];
  private readonly row: number[] = [];

  /** Adds a mark for a single record; {@link endAt} can extend it. @returns the index of the mark */
  point({ time, index }: TraceRecord, kind: GlyphKind, row = 0, weight: number = Weight.ROUTINE): number {
    this.end.push(time);
    this.startRank.push(index);
    this.endRank.push(index);
    this.kind.push(GLYPH_CODE[kind]);
    this.weight.push(weight);
    this.row.push(row);
    return this.start.push(time) - 1;
  }

  endAt(mark: number, { time, index }: TraceRecord): void {
    this.end[mark] = time;
    this.endRank[mark] = index;
  }

  raise(mark: number, weight: number): void {
    this.weight[mark] = Math.max(weight, this.weight[mark] ?? 0);
  }

  /** Removes empty rows. @returns the number of remaining rows, at least 1 */
  closeRows(): number {
    const used = [...new Set(this.row)].sort((one, other) => one - other);
    const places = new Map(used.map((row, place) => [row, place]));
    this.row.forEach((row, mark) => (this.row[mark] = places.get(row) ?? 0));
    return Math.max(1, used.length);
  }

  finish(): Glyphs {
    return {
      count: this.start.length,
      start: Float64Array.from(this.start),
      end: Float64Array.from(this.end),
      startRank: Float64Array.from(this.startRank),
      endRank: Float64Array.from(this.endRank),
      kind: Uint8Array.from(this.kind),
      weight: Uint8Array.from(this.weight),
      row: Uint8Array.from(this.row),
    };
  }
}
