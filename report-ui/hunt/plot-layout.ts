/** Places the marks of the plot of a run, in pixels. */
import { groups, max, min, scaleLinear, scaleLog } from "d3";
import type { StoryStep } from "../../explain/story/story.ts";
import { MICROSECOND, MILLISECOND } from "../../host/time.ts";
import type { PlottedOperation, RunOverview } from "../../report/hunt/shown-run.ts";
import { joinSpans } from "../timeline/overview-spans.ts";

export const PIN_RADIUS = 9;
export const LANE_HEIGHT = 16;
const DOTS_HEIGHT = 130;
/** The room for the names of faults, and for the last label of the time axis. */
const MARGIN = { left: 104, right: 18 };
const TICK_DISTANCE = 90;

interface Point {
  readonly x: number;
  readonly y: number;
}

/** The number of a step. It stands at `labelX`, and its line leads to the step's time. */
export interface Pin {
  readonly x: number;
  readonly labelX: number;
  readonly wrong: boolean;
  /** The operation that ends with the step. */
  readonly dot: Point | undefined;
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
  readonly dots: readonly (Point & { readonly operation: PlottedOperation })[];
  readonly lanes: readonly {
    readonly name: string;
    readonly y: number;
    readonly spans: ReturnType<typeof joinSpans>;
  }[];
  readonly pins: readonly Pin[];
}

export function layOutPlot(
  { operations, faults, machines }: RunOverview,
  steps: readonly StoryStep[],
  width: number,
): PlotLayout {
  const { left } = MARGIN;
  const right = width - MARGIN.right;
  const top = steps.length === 0 ? 10 : 4 * PIN_RADIUS;
  const bottom = top + (operations.length === 0 ? 0 : DOTS_HEIGHT);
  // A run may go on for a long time after the last thing that the plot shows.
  const moments = [...operations, ...faults].map(({ from }) => from).concat(steps.map(({ time }) => time));
  const end = Math.max(MILLISECOND, max(moments) ?? 0) * 1.02;
  const x = scaleLinear([0, end], [left, right]).clamp(true);
  const decades = listDecades(operations.map(latencyOf));
  const y = scaleLog([decades[0] ?? 1, decades.at(-1) ?? 1], [bottom, top]);
  const place = (operation: PlottedOperation): Point => ({ x: x(operation.from), y: y(latencyOf(operation)) });
  const dots = operations.map((operation) => ({ ...place(operation), operation }));
  const lanes = groups(faults, ({ name }) => name).map(([name, spans], row) => ({
    name,
    y: bottom + (row + 1.25) * LANE_HEIGHT,
    spans: joinSpans(spans, x),
  }));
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
    // A long run has many operations on each pixel, and one of each outcome is enough there.
    dots: [
      ...new Map(
        dots.map((dot) => [[Math.round(dot.x), Math.round(dot.y), dot.operation.outcome].join(), dot]),
      ).values(),
    ],
    lanes,
    pins: steps.map(({ time, wrong, hosts: [host = ""] }, at) => {
      // A fault that aims at an answer has the time of that answer too.
      const [operation, other] = machines.clients.includes(host) ? operations.filter(({ to }) => to === time) : [];
      return { x: x(time), labelX: labels[at] ?? 0, wrong, dot: operation && !other ? place(operation) : undefined };
    }),
  };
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
