/** A rectangle in the units of the drawing. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A box with a text, or a text alone. Its place is relative to its card. */
export interface Shape extends Box {
  /** Unique within its card and stable across scenes, so that the shape's movement can be animated. */
  readonly id: string;
  /** Its classes in picture.css. Without "chip" or "band", only the text is drawn. */
  readonly look: string;
  readonly text?: string;
  /** Further lines below the text. */
  readonly lines?: readonly { readonly text: string; readonly look?: string }[];
  /** The lines stand in this many columns. */
  readonly columns?: number;
  readonly align?: "start" | "end";
  /** The tooltip. */
  readonly title?: string;
}

/** A machine, the bar of key ranges, or the row of requests. */
export interface Card extends Box {
  readonly id: string;
  readonly kind: "node" | "client" | "disk" | "ranges" | "requests";
  readonly look: string;
  readonly shapes: readonly Shape[];
  /** Arrows between its shapes, by their ids. */
  readonly flows?: readonly (readonly [from: string, to: string])[];
}

export type Content = Pick<Card, "look" | "shapes" | "height" | "flows">;

/** The parts of a picture that can be hidden. */
export type Part =
  | "memory"
  | "page-cache"
  | "log"
  | "tables"
  | "files"
  | "ranges"
  | "clients"
  | "messages"
  | "votes"
  | "timers"
  | "manifest";

/** The parts that are drawn only on request: the ids in Raft's log, and messages refused for their term. */
export const EXTRA_PARTS = ["requests", "fenced"] as const;
export type ExtraPart = (typeof EXTRA_PARTS)[number];

/** The space between a card's edge and its content, and between two shapes. */
export const PAD = 10;
export const GAP = 4;

/** The advance of a Latin letter at the size of chips. Measuring each text in the browser would cost frames. */
const LETTER = 6.9;

/** The advance of a Latin letter in the small text of cells and tables. */
export const SMALL = 6.1;

/** Estimates the width of a text. Chinese characters are about twice as wide as Latin ones. */
export function widthOf(text: string, letter = LETTER): number {
  let width = 0;
  for (const character of text) width += character >= "\u2e80" ? 1.8 * letter : letter;
  return Math.ceil(width);
}

/** Shortens a text in the middle, because names and values differ at both ends. */
export function fitted(text: string, width: number, letter = LETTER): string {
  const letters = Array.from(text);
  let kept = letters.length;
  let short = text;
  while (kept > 2 && widthOf(short, letter) > width) {
    kept--;
    short = `${letters.slice(0, Math.ceil(kept / 2)).join("")}…${letters.slice(-Math.floor(kept / 2)).join("")}`;
  }
  return short;
}

export type Unplaced = Omit<Shape, "x" | "y" | "height">;

/**
 * Places chips in a row. The chips that do not fit are replaced by a count.
 *
 * @param chips the most important first
 * @param order sorts the chips that fit
 * @param more how many further items to include in the count
 */
export function rowOf<Chip extends Unplaced>(
  id: string,
  chips: readonly Chip[],
  { x, y, width, height }: Box,
  order: (one: Chip, other: Chip) => number = () => 0,
  more = 0,
): Shape[] {
  const kept: Chip[] = [];
  let used = 0;
  for (const chip of chips) {
    const rest = chips.length - kept.length - 1 + more;
    if (kept.length > 0 && used + chip.width + (rest > 0 ? widthOf(`+${rest}`) + GAP : 0) > width) break;
    kept.push(chip);
    used += chip.width + GAP;
  }
  let next = x;
  const shapes: Shape[] = kept.sort(order).map((chip) => {
    const shape = { ...chip, x: next, y, height };
    next += chip.width + GAP;
    return shape;
  });
  const text = `+${chips.length - kept.length + more}`;
  if (text === "+0" || next + widthOf(text) > x + width + PAD) return shapes;
  return [
    ...shapes,
    { id: `more ${id}`, look: "label", text, align: "start", x: next, y, width: widthOf(text), height },
  ];
}

export function label(id: string, text: string, x: number, y: number, look = "label", height = 22): Shape {
  return { id, look, text, align: "start", x, y, width: widthOf(text), height };
}
