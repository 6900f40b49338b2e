import type { RowTone } from "../../../explain/timeline/sequence.ts";
import { fitLabel, labelWidth } from "./fit-label.ts";

export interface DiagramPoint {
  readonly x: number;
  readonly y: number;
}

/** A text that is centred on its point, and turned by `angle` degrees. */
export interface DiagramLabel extends DiagramPoint {
  readonly text: string;
  readonly tone: RowTone;
  readonly angle: number;
}

/** A rectangle that is centred on its point. */
interface TakenArea extends DiagramPoint {
  readonly width: number;
  readonly height: number;
}

const TEXT_HEIGHT = 12;
const MAX_WIDTH = 170;
/** The distance from a line to the middle of its label. */
const LIFT = 10;
/** The distance from a point to the edge of its label. */
const MARGIN = 12;
/** The label of an arrow that is steeper than this many degrees stays level, beside the arrow's start. */
const MAX_ANGLE = 35;
/** The distance between the places along an arrow that are tried for its label. */
const STRIDE = 12;

/**
 * Places labels so that none covers another one or leaves the diagram. A label without room is left out, because the
 * sentence of its row says the same. Labels cover a bar only if they have no other place.
 */
export class LabelPlacer {
  readonly labels: DiagramLabel[] = [];
  private readonly taken: TakenArea[] = [];
  private readonly bars: TakenArea[] = [];
  private readonly width: number;

  constructor(width: number) {
    this.width = width;
  }

  avoidBar(x: number, top: number, bottom: number, width: number): void {
    this.bars.push({ x, y: (top + bottom) / 2, width, height: bottom - top });
  }

  /** Keeps labels off a level line, or off a mark if both points are the same. */
  avoidLine(from: DiagramPoint, to: DiagramPoint): void {
    this.taken.push({ x: (from.x + to.x) / 2, y: from.y, width: Math.abs(to.x - from.x) + 10, height: 6 });
  }

  /** Places a label above an arrow, as near to its start as possible. */
  placeAlong(whole: string, tone: RowTone, from: DiagramPoint, to: DiagramPoint): void {
    const slope = (to.y - from.y) / (to.x - from.x);
    const angle = (Math.atan(slope) * 180) / Math.PI;
    if (Math.abs(angle) > MAX_ANGLE) {
      this.placeBeside(whole, tone, { x: from.x, y: from.y - 4 });
      return;
    }
    const span = Math.abs(to.x - from.x);
    const direction = Math.sign(to.x - from.x);
    const text = fitLabel(whole, Math.max(MAX_WIDTH, span - 2 * MARGIN));
    const half = labelWidth(text) / 2;
    const above = (distance: number): DiagramLabel => {
      const x = Math.max(half, Math.min(from.x + direction * distance, this.width - half));
      return { text, tone, angle, x, y: from.y + (x - from.x) * slope - LIFT };
    };
    const choices: DiagramLabel[] = [];
    for (let distance = half + MARGIN; distance + half + MARGIN < span; distance += STRIDE)
      choices.push(above(distance));
    const behind = { text, tone, angle: 0, x: from.x - direction * (half + MARGIN), y: from.y };
    this.placeFirst([...choices, above(span / 2), behind]);
  }

  /**
   * Places a label beside a point, and returns whether there was room.
   *
   * @param sides 1 for the right and -1 for the left, the better one first
   */
  placeBeside(whole: string, tone: RowTone, { x, y }: DiagramPoint, sides = [1, -1]): boolean {
    const text = fitLabel(whole, MAX_WIDTH);
    const distance = labelWidth(text) / 2 + MARGIN;
    return this.placeFirst(sides.map((side) => ({ text, tone, angle: 0, x: x + side * distance, y })));
  }

  private placeFirst(choices: readonly DiagramLabel[]): boolean {
    const free = choices
      .map((label) => ({ label, area: areaOf(label) }))
      .filter(({ area: { x, width } }) => width > 0 && x >= width / 2 && x + width / 2 <= this.width)
      .filter(({ area }) => !this.taken.some((other) => overlap(area, other)));
    const best = free.find(({ area }) => !this.bars.some((bar) => overlap(area, bar))) ?? free[0];
    if (best === undefined) return false;
    this.labels.push(best.label);
    this.taken.push(best.area);
    return true;
  }
}

function areaOf({ text, x, y, angle }: DiagramLabel): TakenArea {
  const width = labelWidth(text);
  return { x, y, width, height: TEXT_HEIGHT + (width / 2) * Math.abs(Math.sin((angle * Math.PI) / 180)) };
}

function overlap(one: TakenArea, other: TakenArea): boolean {
  return (
    2 * Math.abs(one.x - other.x) < one.width + other.width && 2 * Math.abs(one.y - other.y) < one.height + other.height
  );
}
