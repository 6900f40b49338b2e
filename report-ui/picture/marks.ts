import type { Box, Card } from "./shapes.ts";

/** Something in a picture. A thing that is not drawn at the moment is represented by its machine. */
export type Target =
  | { readonly host: string }
  | {
      readonly host: string;
      readonly part: "memory" | "page-cache" | "log" | "tables" | "files" | "role" | "manifest" | "timer";
    }
  /** The key's value in memory. */
  | { readonly host: string; readonly key: string; readonly group?: number }
  | { readonly host: string; readonly entry: number; readonly group?: number }
  | { readonly host: string; readonly table: number }
  /** A path on the shared disk. */
  | { readonly host: string; readonly file: string }
  /** The range that begins with this key. */
  | { readonly range: string }
  /** The request in the log entry with this index. */
  | { readonly request: number };

/** Highlights an element of the picture. */
export interface Mark {
  readonly on: Target;
  /** The default is "look". */
  readonly tone?: "look" | "wrong" | "good";
  /** A few words, in the reader's language. */
  readonly caption?: string | undefined;
}

/** Returns where a target is on the stage, and its card; undefined if its machine is not in the picture. */
export function locateTarget(
  target: Target,
  cards: readonly Card[],
): { readonly box: Box; readonly card: Card } | undefined {
  const row = "request" in target ? "requests" : "ranges";
  const card = cards.find(({ id, kind }) => ("host" in target ? id === target.host : kind === row));
  if (card === undefined) return undefined;
  const id = idOf(target);
  const shape = card.shapes.find((each) => each.id === id);
  return { card, box: shape === undefined ? card : { ...shape, x: card.x + shape.x, y: card.y + shape.y } };
}

/** In an enlarged card, returns the position for a caption to the right of `box`, if the rest of that row is empty. */
export function besideOf(box: Box, card: Card, width: number): Pick<Box, "x" | "y"> | undefined {
  if (box === card || !card.look.includes("opened")) return undefined;
  const middle = box.y + box.height / 2 - card.y;
  const row = card.shapes.filter(({ look, y, height }) => look.startsWith("chip") && y < middle && middle < y + height);
  const end = card.x + Math.max(0, ...row.map((shape) => shape.x + shape.width));
  const isFree = row.length > 0 && end <= box.x + box.width + 1 && end + 10 + width < card.x + card.width;
  return isFree ? { x: end + 10, y: card.y + middle - 10 } : undefined;
}

/**
 * Returns the segments of a vertical line from `box` down to `end` that cross no text. A continuous line would cross
 * through the cells below.
 */
export function gapsBelow(box: Box, card: Card, end: number): (readonly [from: number, to: number])[] {
  const centre = box.x + box.width / 2 - card.x;
  let from = box.y + box.height + 3;
  const crossed = card.shapes
    .filter(({ text, x, y, width }) => Boolean(text) && x <= centre && centre <= x + width && card.y + y >= from)
    .sort((one, other) => one.y - other.y);
  const gaps: [number, number][] = [];
  for (const { y, height } of crossed) {
    gaps.push([from, Math.min(end, card.y + y)]);
    from = card.y + y + height;
  }
  gaps.push([from, end]);
  return gaps.filter(([top, bottom]) => top < bottom);
}

function idOf(target: Target): string | undefined {
  const group = "group" in target ? ` of ${target.group}` : "";
  if ("range" in target) return `range ${target.range}`;
  if ("request" in target) return `request ${target.request}`;
  if ("part" in target) return target.part;
  if ("key" in target) return `key${group} ${target.key}`;
  if ("entry" in target) return `entry ${target.entry}${group}`;
  if ("table" in target) return `table ${target.table}`;
  return "file" in target ? `file ${target.file}` : undefined;
}
