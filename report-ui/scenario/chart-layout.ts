import { max, min, scaleLinear, scaleLog, scaleSymlog, type ScaleContinuousNumeric } from "d3";
import type { ColumnId } from "../../report/comparison/columns.ts";
import type { ComparedMode, SeedValue } from "../../report/comparison/compare.ts";
import type { Spread } from "../../report/comparison/spread.ts";

/** The value of a seed and its position in the row. */
export interface Dot extends SeedValue {
  readonly x: number;
  /** The distance from the middle of the row. Dots that would overlap are spread vertically. */
  readonly y: number;
  /** Whether the run broke a promise or could not be judged. */
  readonly wrong: boolean;
}

export interface ChartRow {
  readonly topology: string;
  readonly dots: readonly Dot[];
  readonly median: number | undefined;
  readonly interval: readonly [from: number, to: number] | undefined;
  readonly spread: Spread | undefined;
}

export interface ChartLayout {
  /** Whether the scale is logarithmic. */
  readonly logarithmic: boolean;
  readonly rows: readonly ChartRow[];
  readonly ticks: readonly { readonly value: number; readonly x: number }[];
}

/** The space that a dot takes, in pixels. */
export const DOT = 7;
/** The maximum number of dots at the same position of a row. */
const MAX_AT_ONE_PLACE = 5;
/** The width reserved for a tick's label. */
const TICK = 72;
/** Use a logarithmic scale if the largest value is more than this many times the smallest. */
const WIDE = 60;

/** Computes the positions of all seeds in a column. @param width the width of the chart in pixels */
export function layOutChart(modes: readonly ComparedMode[], column: ColumnId, width: number): ChartLayout {
  const cells = modes.map((mode) => ({ mode, cell: mode.cells.find((each) => each.column.id === column) }));
  const values = cells.flatMap(({ cell }) => (cell?.seeds ?? []).map(({ value }) => value));
  const scale = scaleOf(values, width);
  const rows = cells.map(({ mode: { topology, entry }, cell }): ChartRow => {
    const spread = cell?.spread;
    const wrong = new Set(
      (entry.runs ?? []).flatMap(({ seed, verdict }) => (verdict === "violated" || verdict === "failed" ? [seed] : [])),
    );
    return {
      topology,
      dots: stacked(
        (cell?.seeds ?? []).map((each) => ({ ...each, x: scale(each.value), wrong: wrong.has(each.seed) })),
      ),
      median: spread === undefined ? undefined : scale(spread.median),
      interval: spread?.interval === undefined ? undefined : [scale(spread.interval[0]), scale(spread.interval[1])],
      spread,
    };
  });
  const ticks = sparse(
    ticksOf(scale, width).map((value) => ({ value, x: scale(value) })),
    TICK,
  );
  return { logarithmic: isLogarithmic(scale), rows, ticks };
}

function scaleOf(values: readonly number[], width: number): ScaleContinuousNumeric<number, number> {
  const minimum = min(values) ?? 0;
  const maximum = max(values) ?? 1;
  const positive = min(values.filter((value) => value > 0)) ?? 1;
  const range = [DOT, Math.max(DOT + 1, width - DOT)];
  if (maximum > WIDE * positive) {
    return minimum > 0
      ? scaleLog().domain([minimum, maximum]).range(range)
      : scaleSymlog().constant(positive).domain([0, maximum]).range(range);
  }
  return scaleLinear()
    .domain([0, maximum === 0 ? 1 : maximum])
    .nice()
    .range(range);
}

function isLogarithmic(scale: ScaleContinuousNumeric<number, number>): boolean {
  return "base" in scale || "constant" in scale;
}

/** Returns round values for the ticks. On a logarithmic scale these are 1, 2 and 5 times each power of ten. */
function ticksOf(scale: ScaleContinuousNumeric<number, number>, width: number): number[] {
  const [from = 0, to = 0] = scale.domain();
  if (isLogarithmic(scale)) {
    const round = Array.from({ length: 16 }, (_none, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();
    return [...(from > 0 ? [] : [0]), ...round.filter((value) => value >= from && value <= to)];
  }
  return scale.ticks(Math.max(2, Math.floor(width / (2 * TICK))));
}

/** Drops ticks that are too close to the previous one. */
function sparse<T extends { readonly x: number }>(ticks: readonly T[], apart: number): T[] {
  const kept: T[] = [];
  for (const tick of ticks) {
    const last = kept.at(-1);
    if (last === undefined || tick.x - last.x >= apart) kept.push(tick);
  }
  return kept;
}

/** Places dots with almost the same value above and below each other. */
function stacked(dots: readonly Omit<Dot, "y">[]): Dot[] {
  const places = new Map<number, number>();
  return [...dots]
    .sort((a, b) => a.value - b.value || a.seed - b.seed)
    .map((dot) => {
      const place = Math.round(dot.x / DOT);
      const before = places.get(place) ?? 0;
      places.set(place, before + 1);
      const step = before % MAX_AT_ONE_PLACE;
      const side = step % 2 === 0 ? 1 : -1;
      return { ...dot, y: side * Math.ceil(step / 2) * (DOT - 1) };
    });
}
