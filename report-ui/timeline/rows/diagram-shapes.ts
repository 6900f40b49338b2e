import type { LifetimeBar, RowPosition, RowTone, Sequence, SequenceArrow } from "../../../explain/timeline/sequence.ts";
import { LabelPlacer, type DiagramLabel, type DiagramPoint } from "./label-placer.ts";
import type { LanePositions } from "./lane-positions.ts";
import type { RowPositions } from "./row-positions.ts";

/** The rows to draw: from `first` up to, but without, `end`. */
export interface DiagramWindow {
  readonly sequence: Pick<Sequence, "rows" | "arrows" | "bars">;
  readonly lanes: LanePositions;
  readonly positions: RowPositions;
  readonly first: number;
  readonly end: number;
  /** Whether each row has a mark with the numbers of its steps, even if it has an arrow. Default false. */
  readonly isNumbered?: boolean;
}

export const NUMBER_RADIUS = 9;

export interface DiagramTexts {
  readonly lost: string;
  readonly deleted: string;
  ofRecord(record: number): string;
  ofBar(bar: LifetimeBar): string;
}

export interface BarShape {
  readonly bar: LifetimeBar;
  readonly x: number;
  readonly top: number;
  readonly bottom: number;
  /** If a file is asked for after its deletion, the place of the last message about it. */
  readonly askedUntil: number | undefined;
  readonly width: number;
}

export interface ArrowShape {
  readonly arrow: SequenceArrow;
  readonly from: DiagramPoint;
  readonly to: DiagramPoint;
  readonly length: number;
  /** In degrees, clockwise from the direction to the right. */
  readonly angle: number;
}

interface MarkShape extends DiagramPoint {
  readonly record: number;
  readonly steps: readonly number[];
  readonly tone: RowTone;
  /** Whether an arrow begins or ends in its row, and has the label. */
  readonly hasArrow: boolean;
}

/** Coordinates are pixels from the top left corner of the window's diagram. */
interface DiagramShapes {
  readonly height: number;
  readonly bars: readonly BarShape[];
  readonly arrows: readonly ArrowShape[];
  readonly marks: readonly MarkShape[];
  readonly labels: readonly DiagramLabel[];
}

const BARS: Readonly<Record<LifetimeBar["kind"], { readonly width: number; readonly tone: RowTone }>> = {
  down: { width: 14, tone: "fault" },
  paused: { width: 12, tone: "fault" },
  cut: { width: 12, tone: "fault" },
  primary: { width: 3.5, tone: "plain" },
  copy: { width: 6, tone: "followed" },
  file: { width: 12, tone: "followed" },
};

/** The bar of a copy stands this far to the left of its node's line, so that an outage does not cover it. */
const COPY_SHIFT = 16;
/** Arrows lie this far below the middle of their row, so that their labels fit into the same row. */
const DROP = 4;
/** A bar is named in one of its first rows, so that its label does not wander as the reader scrolls. */
const LABEL_ROWS = 4;

/** Computes the shapes that reach into a window of rows. */
export function layOutDiagram(shown: DiagramWindow, texts: DiagramTexts): DiagramShapes {
  const { sequence, lanes, positions, first, end } = shown;
  const isInView = (each: SequenceArrow): boolean => each.start < end && each.end > first - 1;
  const height = positions.top(end) - positions.top(first);
  const bars = sequence.bars.flatMap((bar) => shapeBar(bar, shown) ?? []);
  const arrows = sequence.arrows.filter(isInView).flatMap((arrow) => shapeArrow(arrow, shown) ?? []);
  const marks = sequence.rows.slice(first, end).flatMap((row, place): MarkShape[] => {
    const index = first + place;
    const hasArrow = arrows.some(({ arrow }) => arrow.start === index || arrow.end === index);
    if (row.kind === "gap" || (hasArrow && shown.isNumbered !== true)) return [];
    const { host, record, steps, tone } = row;
    const lane = lanes.find(host);
    return lane === undefined ? [] : [{ x: lane.x, y: yOf(index, shown), record, steps, tone, hasArrow }];
  });
  const labels = lanes.isCompact ? [] : placeLabels({ bars, arrows, marks }, shown, texts);
  return { height, bars, arrows, marks, labels };
}

function placeLabels(
  { bars, arrows, marks }: Pick<DiagramShapes, "bars" | "arrows" | "marks">,
  shown: DiagramWindow,
  texts: DiagramTexts,
): DiagramShapes["labels"] {
  const { sequence, lanes, first, end } = shown;
  const placer = new LabelPlacer(lanes.width);
  for (const { x, top, bottom, width } of bars) placer.avoidBar(x, top, bottom, width);
  for (const mark of marks) placer.avoidLine(mark, mark);
  for (const { from, to } of arrows) if (from.y === to.y) placer.avoidLine(from, to);
  for (const [place, { arrow, from, to }] of arrows.entries()) {
    const text = texts.ofRecord(arrow.sent);
    const before = arrows[place - 1]?.arrow;
    // A message to several machines in a row is named once.
    const isBroadcast = before?.from === arrow.from && before.to !== arrow.to && before.start === arrow.start - 1;
    if (!isBroadcast || texts.ofRecord(before.sent) !== text) placer.placeAlong(text, arrow.tone, from, to);
  }
  for (const mark of marks) if (!mark.hasArrow) placer.placeBeside(texts.ofRecord(mark.record), mark.tone, mark);
  for (const { bar, x, bottom, askedUntil } of bars) {
    if (bar.isLost === true) placer.placeBeside(texts.lost, "harm", { x, y: bottom + 3 });
    if (askedUntil !== undefined) placer.placeBeside(texts.deleted, "harm", { x, y: bottom + 18 });
    // A file is named above its column, and an outage or a role by the event with which it begins.
    const isNamed = marks.some(({ record }) => record === bar.first && texts.ofRecord(record) !== "");
    if (bar.kind === "file" || (isNamed && bar.kind !== "copy")) continue;
    // All copies look alike, so only the first is named.
    if (bar.kind === "copy" && bar !== sequence.bars.find(({ kind }) => kind === "copy")) continue;
    const last = Math.min(end, bar.end, bar.start + LABEL_ROWS);
    for (let index = Math.max(first, Math.ceil(bar.start)); index < last; index++) {
      const row = sequence.rows[index];
      if (row?.kind !== "event") continue;
      if (row.host === bar.host && texts.ofRecord(row.record) === texts.ofBar(bar)) break;
      // Next to the event of another machine, the label would seem to be about that machine.
      const other = row.host === bar.host ? undefined : lanes.find(row.host);
      const sides = other === undefined ? [-1, 1] : [Math.sign(x - other.x)];
      if (placer.placeBeside(texts.ofBar(bar), BARS[bar.kind].tone, { x, y: yOf(index, shown) }, sides)) break;
    }
  }
  return placer.labels;
}

function yOf(position: RowPosition, { positions, first }: DiagramWindow): number {
  const y = Number.isInteger(position) ? positions.middle(position) + DROP : positions.top(Math.ceil(position));
  return y - positions.top(first);
}

function shapeBar(bar: LifetimeBar, shown: DiagramWindow): BarShape | undefined {
  const column = shown.lanes.find(bar.host, bar.file);
  if (column === undefined) return undefined;
  const asked = findLastCallAfter(bar, shown.sequence);
  if (bar.start >= shown.end || (asked ?? bar.end) <= shown.first - 1) return undefined;
  const clippedY = (position: RowPosition): number =>
    yOf(Math.max(shown.first - 1.5, Math.min(position, shown.end + 0.5)), shown);
  // A request between two rows must not seem to reach a node during an outage that ended between the same rows.
  const isBeforeRequest =
    shown.isNumbered === true &&
    bar.kind === "down" &&
    shown.sequence.arrows.some(({ start, sent }) => start === bar.end && sent > (bar.last ?? Infinity));
  return {
    bar,
    x: bar.kind === "copy" ? column.x - Math.min(COPY_SHIFT, column.width * 0.4) : column.x,
    top: clippedY(bar.start),
    bottom: clippedY(bar.end) - (isBeforeRequest ? 2 * DROP : 0),
    askedUntil: asked === undefined ? undefined : clippedY(asked),
    width: Math.min(BARS[bar.kind].width, column.width / (bar.kind === "copy" ? 5 : 3)),
  };
}

/** Returns where the disk last handles a call about a file that it has deleted for good; undefined if none arrives. */
function findLastCallAfter(
  { file, host, end }: LifetimeBar,
  { arrows, bars }: DiagramWindow["sequence"],
): RowPosition | undefined {
  if (file === undefined || bars.some((other) => other.file === file && other.host === host && other.end > end))
    return undefined;
  const request = arrows.findLast((arrow) => arrow.file === file && arrow.to === host);
  if (request === undefined || request.end <= end) return undefined;
  return Math.max(request.end, arrows.findLast((arrow) => arrow.file === file && arrow.from === host)?.start ?? 0);
}

function shapeArrow(arrow: SequenceArrow, shown: DiagramWindow): ArrowShape | undefined {
  const { lanes } = shown;
  const source = lanes.find(arrow.from, arrow.file) ?? lanes.find(arrow.from);
  const target = lanes.find(arrow.to, arrow.file) ?? lanes.find(arrow.to);
  // A message from a machine to itself has no direction, so its rows get marks.
  if (source === undefined || target === undefined || source === target) return undefined;
  // A lost message stops short of its target, but nearer to it than to any other lane.
  const loss = arrow.fate === "lost" ? Math.min(BARS.down.width, target.width / 6) : 0;
  const row = shown.sequence.rows[arrow.end];
  const endsAtNumber = shown.isNumbered === true && row?.kind === "event" && row.host === arrow.to;
  const shortfall = loss + (endsAtNumber ? NUMBER_RADIUS : 0);
  const edge = Math.sign(source.x - target.x) * (shortfall + (target.file === undefined ? 0 : BARS.file.width / 2));
  const from = { x: source.x, y: yOf(arrow.start, shown) };
  const to = { x: target.x + edge, y: yOf(arrow.end, shown) };
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  return { arrow, from, to, length, angle: (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI };
}
