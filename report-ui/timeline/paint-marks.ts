import { GLYPH_KINDS, Weight, type GlyphKind } from "../../explain/timeline/glyph.ts";
import { drawGlyph, shapeOf } from "./glyph.ts";
import { rowTop, type LaneBox } from "./layout.ts";
import type { Palette } from "./palette.ts";
import type { Strip } from "./strips.ts";
import { Flag } from "./timeline-model.ts";
import { pixelsPerUnit, toPixel, type View } from "./view.ts";

/** Marks closer than this many pixels are drawn as one. */
const COARSE = 2;
/** The minimum width at which a mark is drawn as a bar instead of a shape. */
const BAR = 5;
/** The space that a shape needs. With less space, a stroke is drawn. */
const GLYPH_ROOM = 7;
/** The minimum width of a bar, and the minimum height of its row, for a label. */
const LABELLED = 30;
const LETTERS = 13;
const DIMMED = 0.22;
/** The opacity of the label on a dimmed mark. */
const LABEL_OF_DIMMED = 0.6;
/** The height of the line that shows a relation to the selection. */
const FLAG = 1.5;
/** The height of the frame around a search result. */
const FOUND = 13;

/** The canvas, the window and the styles that marks are drawn with. */
export interface Painter {
  readonly context: CanvasRenderingContext2D;
  readonly palette: Palette;
  readonly view: View;
  /** Whether something is selected or searched for, so that all other marks are dimmed. */
  readonly focused: boolean;
  /** Returns a hatched pattern in a colour, for lasting states and failures. */
  hatch(colour: string): CanvasPattern | string;
  /** Returns the label of a mark, or "". */
  label(lane: number, mark: number): string;
}

const OUTLINED: ReadonlySet<GlyphKind> = new Set(["read"]);
const HATCHED: ReadonlySet<GlyphKind> = new Set(["fault", "down", "paused", "stall"]);

/** Draws one strip of a lane. */
export function paintStrip(painter: Painter, box: LaneBox, strip: Strip): void {
  const { view, focused, context } = painter;
  const { marks } = box.lane;
  const scale = pixelsPerUnit(view);
  const top = rowTop(box, strip.row);
  const strokes = new Strokes(painter, box, top);
  const flagged = new Flagged(painter, box, top);
  // Delay each shape until the distance to the next mark is known.
  let waiting: { readonly x: number; readonly mark: number; readonly flags: number } | undefined;
  let free = -Infinity;
  const settle = (next: number): void => {
    if (waiting === undefined) return;
    const { x, mark, flags } = waiting;
    waiting = undefined;
    const kind = GLYPH_KINDS[marks.kind[mark] as number] as GlyphKind;
    const weight = marks.weight[mark] as number;
    const alpha = focused && flags === 0 ? DIMMED : 1;
    if (x - free >= GLYPH_ROOM / 2 && next - x >= GLYPH_ROOM / 2) {
      context.globalAlpha = alpha;
      paintShape(painter, box, top, kind, x, weight);
    } else {
      strokes.add(colourOf(painter, kind, weight), alpha, x, COARSE / 2, 1);
    }
    flagged.add(x - 3, 6, flags);
    free = x;
  };
  const coarse = COARSE / scale;
  strip.trees[view.scale].walk(view.range.from, view.range.to, coarse, (first, last, count, found, flags) => {
    const mark = strip.marks[found] as number;
    const x = toPixel(view, first);
    const width = (last - first) * scale;
    settle(x);
    if (count === 1 && width < BAR) {
      waiting = { x: x + width / 2, mark, flags };
      return;
    }
    const kind = GLYPH_KINDS[marks.kind[mark] as number] as GlyphKind;
    const weight = marks.weight[mark] as number;
    const alpha = focused && flags === 0 ? DIMMED : 1;
    if (count > 1) {
      strokes.add(colourOf(painter, kind, weight), alpha, x, Math.max(COARSE, width), count);
    } else {
      context.globalAlpha = alpha;
      paintBar(painter, box, top, { mark, kind, weight, start: x, length: width });
    }
    flagged.add(x, Math.max(COARSE, width), flags);
    free = x + width;
  });
  settle(Infinity);
  strokes.end();
  flagged.end();
  context.globalAlpha = 1;
}

function colourOf({ palette }: Painter, kind: GlyphKind, weight: number): string {
  return weight >= Weight.WRONG ? palette.wrong : palette.marks[kind];
}

/** Returns the height of a stroke as a share of its row. It increases with the number of marks. */
function relativeHeight(count: number): number {
  return count === 1 ? 0.45 : count < 5 ? 0.6 : count < 20 ? 0.75 : 0.9;
}

/** Draws marks that are too close together for shapes. Adjacent strokes of the same style are merged. */
class Strokes {
  private readonly painter: Painter;
  private readonly box: LaneBox;
  private readonly top: number;
  private colour = "";
  private alpha = 1;
  private height = 0;
  private from = 0;
  private to = -Infinity;

  constructor(painter: Painter, box: LaneBox, top: number) {
    this.painter = painter;
    this.box = box;
    this.top = top;
  }

  add(colour: string, alpha: number, x: number, width: number, count: number): void {
    const height = this.box.row * relativeHeight(count);
    const same = colour === this.colour && alpha === this.alpha && height === this.height;
    if (!same || x > this.to + 1) {
      this.end();
      this.colour = colour;
      this.alpha = alpha;
      this.height = height;
      this.from = x;
    }
    this.to = Math.max(this.to, x + width);
  }

  /** Draws the pending stroke. */
  end(): void {
    if (this.to > this.from) {
      const { context } = this.painter;
      context.globalAlpha = this.alpha;
      context.fillStyle = this.colour;
      context.fillRect(this.from, this.top + (this.box.row - this.height) / 2, this.to - this.from, this.height);
    }
    this.to = -Infinity;
  }
}

function paintShape(
  { context, palette }: Painter,
  box: LaneBox,
  top: number,
  kind: GlyphKind,
  x: number,
  weight: number,
): void {
  const wrong = weight >= Weight.WRONG;
  const colour = wrong ? palette.wrong : palette.marks[kind];
  const radius = Math.min(weight >= Weight.NOTABLE ? 4.5 : 3.5, box.row / 2 - 1.5);
  const y = top + box.row / 2;
  context.fillStyle = colour;
  context.strokeStyle = colour;
  context.lineWidth = wrong ? 2 : 1.5;
  drawGlyph(context, wrong ? "cross" : shapeOf(kind), x, y, radius);
  if (weight < Weight.VIOLATION) return;
  context.beginPath();
  context.arc(x, y, radius + 4, 0, 2 * Math.PI);
  context.stroke();
}

/** A mark that has a duration. Its start and length are in pixels. */
interface Bar {
  readonly mark: number;
  readonly kind: GlyphKind;
  readonly weight: number;
  readonly start: number;
  readonly length: number;
}

function paintBar(painter: Painter, box: LaneBox, top: number, { mark, kind, weight, start, length }: Bar): void {
  const { context, palette, view } = painter;
  const colour = weight >= Weight.WRONG && kind !== "down" ? palette.wrong : palette.marks[kind];
  // Clip the bar to the window: patterns and outlines that are millions of pixels long are slow and imprecise.
  const x = Math.max(start, -20);
  const width = Math.min(start + length, view.width + 20) - x;
  if (kind === "leads") {
    context.fillStyle = colour;
    context.fillRect(x, top + box.row - 2, width, 2);
    return;
  }
  const y = top + 1.5;
  const height = box.row - 3;
  if (HATCHED.has(kind)) {
    context.fillStyle = painter.hatch(colour);
    context.fillRect(x, y, width, height);
    context.strokeStyle = colour;
    context.lineWidth = 1;
    context.strokeRect(x + 0.5, y + 0.5, Math.max(0, width - 1), height - 1);
  } else if (OUTLINED.has(kind) || weight >= Weight.WRONG) {
    context.fillStyle = palette.surface;
    context.fillRect(x, y, width, height);
    context.strokeStyle = colour;
    context.lineWidth = 1.5;
    context.strokeRect(x + 0.75, y + 0.75, Math.max(0, width - 1.5), height - 1.5);
  } else {
    context.fillStyle = colour;
    context.fillRect(x, y, width, height);
  }
  const ending = weight >= Weight.WRONG && kind !== "down" && width > 14;
  if (ending) {
    context.strokeStyle = colour;
    context.lineWidth = 1.75;
    drawGlyph(context, "cross", x + width - 6, y + height / 2, 2.75);
  }
  if (width >= LABELLED && box.row >= LETTERS) {
    const light = HATCHED.has(kind) || OUTLINED.has(kind) || weight >= Weight.WRONG;
    paintLabel(painter, box.index, mark, Math.max(x, 0), width - (ending ? 12 : 0), y + height / 2, light);
  }
}

/** The approximate width of a character in a bar's label, in CSS pixels. */
const LETTER = 5.6;
const WIDE_LETTER = 10;

function paintLabel(
  painter: Painter,
  lane: number,
  mark: number,
  x: number,
  width: number,
  y: number,
  light: boolean,
): void {
  const { context, palette } = painter;
  const text = cut(painter.label(lane, mark), width - 8);
  if (text === "") return;
  const { globalAlpha } = context;
  const steppedBack = globalAlpha < 1;
  // Omit light labels on dimmed bars, where they would be unreadable.
  if (steppedBack && !light) return;
  if (steppedBack) context.globalAlpha = LABEL_OF_DIMMED;
  if (light) {
    context.fillStyle = palette.surface;
    context.fillRect(x + 2, y - 5, Math.min(width - 4, roomOf(text) + 4), 10);
  }
  context.fillStyle = light ? palette.ink : palette.surface;
  context.fillText(text, x + 4, y + 0.5);
  context.globalAlpha = globalAlpha;
}

/** Estimates the width of a text in pixels. */
function roomOf(text: string): number {
  let room = 0;
  for (const letter of text) room += letter > "⺀" ? WIDE_LETTER : LETTER;
  return room;
}

/** Cuts a text to the available width. */
function cut(text: string, room: number): string {
  let kept = "";
  let left = room;
  for (const letter of text) {
    left -= letter > "⺀" ? WIDE_LETTER : LETTER;
    if (left < 0) return kept.length > 1 ? `${kept.slice(0, -1)}…` : "";
    kept += letter;
  }
  return kept;
}

/**
 * Draws the flags of marks: a line below for the past, a line above for the future, a frame for a search result. Lines
 * that touch are drawn as one, because a selected event can have thousands of others in its past.
 */
class Flagged {
  private readonly painter: Painter;
  private readonly box: LaneBox;
  private readonly top: number;
  private readonly past: Line;
  private readonly future: Line;

  constructor(painter: Painter, box: LaneBox, top: number) {
    const { palette } = painter;
    this.painter = painter;
    this.box = box;
    this.top = top;
    this.past = { colour: palette.past, y: top + box.row - FLAG, from: 0, to: -Infinity };
    this.future = { colour: palette.future, y: top, from: 0, to: -Infinity };
  }

  add(x: number, width: number, flags: number): void {
    if (flags === 0) return;
    const { context, palette, view } = this.painter;
    const left = Math.max(x, -20);
    const room = Math.max(3, Math.min(x + width, view.width + 20) - left);
    if ((flags & Flag.PAST) !== 0) this.extend(this.past, left, room);
    if ((flags & Flag.FUTURE) !== 0) this.extend(this.future, left, room);
    if ((flags & Flag.FOUND) !== 0) {
      const height = Math.min(this.box.row - 1, FOUND);
      context.globalAlpha = 1;
      context.strokeStyle = palette.found;
      context.lineWidth = 1.25;
      context.strokeRect(left - 2, this.top + (this.box.row - height) / 2, room + 4, height);
    }
  }

  /** Draws the pending lines. */
  end(): void {
    this.draw(this.past);
    this.draw(this.future);
  }

  private extend(line: Line, x: number, width: number): void {
    if (x > line.to + 1) {
      this.draw(line);
      line.from = x;
    }
    line.to = Math.max(line.to, x + width);
  }

  private draw(line: Line): void {
    const { context } = this.painter;
    if (line.to > line.from) {
      context.globalAlpha = 1;
      context.fillStyle = line.colour;
      context.fillRect(line.from, line.y, line.to - line.from, FLAG);
    }
    line.to = -Infinity;
  }
}

/** A horizontal line that grows to the right. */
interface Line {
  readonly colour: string;
  readonly y: number;
  from: number;
  to: number;
}
