/** Places the marks of the plot of a run, in pixels. */
import { groups, max, min, scaleLinear, scaleLog } from "d3";
import type { StoryStep } from "../../explain/story/story.ts";
import { MICROSECOND, MILLISECOND } from "../../host/time.ts";
import type { PlottedOperation, RunOverview } from "../../report/hunt/shown-run.ts";
import { joinSpans } from "../timeline/overview-spans.ts";

export const PIN_RADIUS = 9;
export const LANE_HEIGHT = 16;
const DOTS_HEIGHT = 130;
/** The room for the labels of the axes. */
const MARGIN = { left: 64, right: 18 };
const LETTER_WIDTH = 6;
const TICK_DISTANCE = 90;

interface Dot {
  readonly operation: PlottedOperation;
  readonly x: number;
  readonly y: number;
}

/** The number of a step. It stands at `labelX`, and its line leads to the step's time. */
export interface Pin {
  readonly x: number;
  readonly labelX: number;
  readonly wrong: boolean;
  /** The operation that ends with the step. */
  readonly dot: Dot | undefined;
  /** Whether there is room for the name of that operation. */
  readonly isNamed: boolean;
}

export interface PlotLayout {
  readonly left: number;
  readonly right: number;
  /** The edges of the area of the dots. The lanes of the faults follow it, down to `axis`. */
  readonly top: number;
  readonly bottom: number;
  readonly axis: number;
  readonly times: readonly { readonly x: number; readonly time: number }[];
  readonly latencies: readonly { readonly y: number; readonly time: number }[];
  readonly dots: readonly Dot[];
  /** The number of operations that begin after the plot ends. */
  readonly laterOperations: number;
  readonly lanes: readonly {
    readonly name: string;
    readonly y: number;
    readonly spans: ReturnType<typeof joinSpans>;
  }[];
  readonly pins: readonly Pin[];
}

export function layOutPlot(overview: RunOverview, steps: readonly StoryStep[], width: number): PlotLayout {
  const { start, end } = choosePeriod(overview, steps);
  const operations = overview.operations.filter(({ from }) => from <= end);
  const faults = groups(
    overview.faults.filter(({ from }) => from <= end),
    ({ name }) => name,
  );
  const left = Math.max(MARGIN.left, ...faults.map(([name]) => (name.length + 1) * LETTER_WIDTH));
  const right = width - MARGIN.right;
  const top = steps.length === 0 ? 10 : 4 * PIN_RADIUS;
  const bottom = top + (operations.length === 0 ? 0 : DOTS_HEIGHT);
  const x = scaleLinear([start, end], [left, right]).clamp(true);
  const decades = listDecades(operations.map(latencyOf));
  const y = scaleLog([decades[0] ?? 1, decades.at(-1) ?? 1], [bottom, top]);
  const dots = operations.map((operation) => ({ x: x(operation.from), y: y(latencyOf(operation)), operation }));
  const lanes = faults.map(([name, spans], row) => ({
    name,
    y: bottom + (row + 1.25) * LANE_HEIGHT,
    spans: joinSpans(spans, x),
  }));
  const pinned = steps.map((step) => findDot(step, dots, overview));
  const labels = spreadLabels(
    steps.map(({ time }) => x(time)),
    width,
  );
  return {
    left,
    right,
    top,
    bottom,
    axis: (lanes.at(-1)?.y ?? bottom) + LANE_HEIGHT / 2,
    times: x.ticks(Math.max(2, (right - left) / TICK_DISTANCE)).map((time) => ({ x: x(time), time })),
    latencies: decades.map((time) => ({ y: y(time), time })),
    dots: thinOut(dots),
    laterOperations: overview.operations.length - operations.length,
    lanes,
    pins: steps.map(({ time, wrong }, at) => {
      const dot = pinned[at];
      const isNamed = dot !== undefined && !pinned.slice(at + 1).some((later) => later && isNear(dot, later));
      return { x: x(time), labelX: labels[at] ?? 0, wrong, dot, isNamed };
    }),
  };
}

/** Leaves out the start of a slow server, and most of what follows a story, which would squeeze its steps into a corner. */
function choosePeriod(
  { operations, faults }: RunOverview,
  steps: readonly StoryStep[],
): { start: number; end: number } {
  const moments = [...operations, ...faults].map(({ from }) => from).concat(steps.map(({ time }) => time));
  const first = min(moments) ?? 0;
  const told = (steps.at(-1)?.time ?? Infinity) - first;
  const length = Math.max(MILLISECOND, Math.min((max(moments) ?? 0) - first, 1.25 * told));
  const padding = length / 40;
  return { start: Math.max(0, first - padding), end: first + length + padding };
}

function findDot(
  { time, hosts: [host = ""] }: StoryStep,
  dots: readonly Dot[],
  { machines }: RunOverview,
): Dot | undefined {
  // A fault that aims at an answer has the time of that answer too.
  if (!machines.clients.includes(host)) return undefined;
  const ending = dots.filter(({ operation }) => operation.to === time);
  return ending.length === 1 ? ending[0] : undefined;
}

function isNear(one: Dot, other: Dot): boolean {
  const letters = Math.max(one.operation.name.length, other.operation.name.length) + 1;
  return Math.abs(one.x - other.x) < letters * LETTER_WIDTH && Math.abs(one.y - other.y) < 2 * LANE_HEIGHT;
}

/** A long run has many operations on each pixel, and one of each outcome is enough there. */
function thinOut(dots: readonly Dot[]): Dot[] {
  const keyOf = ({ x, y, operation }: Dot): string => [Math.round(x), Math.round(y), operation.outcome].join();
  return [...new Map(dots.map((dot) => [keyOf(dot), dot])).values()];
}

/** A logarithmic axis has no place for an operation that was refused at once. */
function latencyOf({ from, to }: PlottedOperation): number {
  return Math.max(MICROSECOND, to - from);
}

/** Returns the powers of ten that enclose some values. */
function listDecades(values: readonly number[]): number[] {
  if (values.length === 0) return [];
  const first = Math.floor(Math.log10(min(values) ?? 1));
  const last = Math.floor(Math.log10(max(values) ?? 1)) + 1;
  return Array.from({ length: last - first + 1 }, (_, step) => 10 ** (first + step));
}

/** Moves labels apart, in their order, until none covers another or leaves the plot. */
function spreadLabels(wanted: readonly number[], width: number): number[] {
  const edge = PIN_RADIUS + 1;
  const distance = Math.min(2 * edge + 1, (width - 2 * edge) / wanted.length);
  let previous = -Infinity;
  return wanted.map((x, place) => {
    const limit = width - edge - (wanted.length - 1 - place) * distance;
    previous = Math.min(limit, Math.max(x, previous + distance));
    return previous;
  });
}
