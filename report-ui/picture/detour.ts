/** Finds the shortest way around cards. Such a way only turns at their corners. */
import { least } from "d3";
import type { Box, Card } from "./shapes.ts";

export type Point = readonly [x: number, y: number];

/** A point at which a way turns. */
export interface Turn {
  readonly point: Point;
  /** Its distance from the card that the way goes around. */
  readonly margin: number;
}

/** A line that came closer to a card would seem to touch it. */
const CLEARANCE = 2;

/** Returns the distance that a way keeps from a card: half of the narrowest gap beside cards of its kind. */
export function marginOf({ kind }: Card): number {
  return kind === "client" ? 3 : 8;
}

/** Whether a straight line touches a box. */
export function touches([x0, y0]: Point, [x1, y1]: Point, box: Box): boolean {
  const left = box.x - CLEARANCE;
  const right = box.x + box.width + CLEARANCE;
  const top = box.y - CLEARANCE;
  const bottom = box.y + box.height + CLEARANCE;
  if (Math.max(x0, x1) < left || Math.min(x0, x1) > right) return false;
  if (Math.max(y0, y1) < top || Math.min(y0, y1) > bottom) return false;
  // The line misses the box if all four corners are on the same side of it.
  const side = (x: number, y: number): number => Math.sign((x1 - x0) * (y - y0) - (y1 - y0) * (x - x0));
  return Math.abs(side(left, top) + side(right, top) + side(left, bottom) + side(right, bottom)) < 4;
}

/** Returns the turns of the shortest way, including both ends, by Dijkstra's algorithm. Undefined if there is no way. */
export function findDetour(start: Turn, end: Turn, obstacles: readonly Card[]): readonly Turn[] | undefined {
  const turns = [start, end, ...obstacles.flatMap(cornersOf)];
  const open = new Set(turns.map((turn) => ({ turn, length: turn === start ? 0 : Infinity, way: [turn] })));
  for (;;) {
    const nearest = least(open, ({ length }) => length);
    if (nearest === undefined || nearest.length === Infinity) return undefined;
    if (nearest.turn === end) return nearest.way;
    open.delete(nearest);
    const from = nearest.turn.point;
    for (const next of open) {
      const length = nearest.length + distanceOf(from, next.turn.point);
      if (length >= next.length || obstacles.some((card) => touches(from, next.turn.point, card))) continue;
      next.length = length;
      next.way = [...nearest.way, next.turn];
    }
  }
}

export function distanceOf([x0, y0]: Point, [x1, y1]: Point): number {
  return Math.hypot(x1 - x0, y1 - y0);
}

function cornersOf(card: Card): Turn[] {
  const margin = marginOf(card);
  return [card.x - margin, card.x + card.width + margin].flatMap((x) =>
    [card.y - margin, card.y + card.height + margin].map((y): Turn => ({ point: [x, y], margin })),
  );
}
