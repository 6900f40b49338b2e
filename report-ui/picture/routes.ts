import { pairs, path, range, sum } from "d3";
import { distanceOf, findDetour, marginOf, touches, type Point, type Turn } from "./detour.ts";
import type { Box, Card } from "./shapes.ts";
import type { Stage } from "./stage.ts";

/** A cubic Bézier curve. */
type Curve = readonly [Point, Point, Point, Point];

/** Curves, each of which begins where the one before it ends. */
export type Route = readonly Curve[];

/** The number of straight lines that stand in for a curve when it is compared with the cards. */
const CHORDS = 24;

/**
 * Returns the route from one machine to another. It leaves each card towards the gap between the columns of nodes, and
 * is the same in both directions, so that messages travel on their link.
 */
export function routeOf(from: Card, to: Card, stage: Stage): Route {
  if (stage.cards.indexOf(from) > stage.cards.indexOf(to)) return reverse(routeOf(to, from, stage));
  const [start, leaving] = portOf(from, to, stage);
  const [end, arriving] = portOf(to, from, stage);
  return avoidCards([start, leaving, arriving, end], from, to, stage);
}

/** Returns the route from a node to a file on the card of a disk. */
export function readingRouteOf(reader: Card, disk: Card, file: Box, stage: Stage): Route {
  const [start, leaving] = portOf(reader, disk, stage);
  const arriving: Point = [leaving[0], disk.y - 10];
  return avoidCards([start, leaving, arriving, [file.x + file.width / 2, file.y]], reader, disk, stage);
}

/** Keeps a curve unless it touches a third card, which would then seem to send or to answer. */
function avoidCards(curve: Curve, from: Card, to: Card, { cards }: Stage): Route {
  const others = cards.filter((card) => card !== from && card !== to);
  const chords = pairs(range(CHORDS + 1).map((step) => pointOnCurve(curve, step / CHORDS)));
  if (!chords.some((chord) => others.some((card) => touches(...chord, card)))) return [curve];
  const [start, , , end] = curve;
  const turns = findDetour(turnOutside(from, start), turnOutside(to, end), cards);
  return turns === undefined ? [curve] : roundTurns(start, turns, end);
}

/** Returns the first turn of a way that leaves a card at a right angle. From within a card, the way leaves upwards. */
function turnOutside(card: Card, [x, y]: Point): Turn {
  const margin = marginOf(card);
  if (x < card.x + 1) return { point: [x - margin, y], margin };
  if (x > card.x + card.width - 1) return { point: [x + margin, y], margin };
  return { point: [x, y > card.y + card.height - 1 ? y + margin : card.y - margin], margin };
}

/** Joins turns by straight lines. An arc that begins two margins before its turn keeps half a margin from the card. */
function roundTurns(start: Point, turns: readonly Turn[], end: Point): Route {
  const curves: Curve[] = [];
  let reached = start;
  for (const [at, { point, margin }] of turns.entries()) {
    const towards = (other: Point): Point =>
      between(point, other, Math.min(0.5, (2 * margin) / distanceOf(point, other)));
    const before = towards(turns[at - 1]?.point ?? start);
    const after = towards(turns[at + 1]?.point ?? end);
    curves.push(lineOf(reached, before), [before, between(before, point, 2 / 3), between(after, point, 2 / 3), after]);
    reached = after;
  }
  return [...curves, lineOf(reached, end)];
}

function lineOf(start: Point, end: Point): Curve {
  return [start, between(start, end, 1 / 3), between(start, end, 2 / 3), end];
}

function between([x0, y0]: Point, [x1, y1]: Point, share: number): Point {
  return [x0 + (x1 - x0) * share, y0 + (y1 - y0) * share];
}

function reverse(route: Route): Route {
  return route.map(([start, leaving, arriving, end]): Curve => [end, arriving, leaving, start]).reverse();
}

/** Returns where a link touches a card, and the point towards which it leaves. */
function portOf(card: Card, other: Card, stage: Stage): readonly [Point, Point] {
  const { cards, aisle = other.x + other.width / 2 } = stage;
  const centre = card.x + card.width / 2;
  const isOnTop = (node: Card): boolean =>
    !cards.some(({ kind, x, y }) => kind === "node" && x === node.x && y < node.y);
  if (card.kind === "client") {
    const bottom = card.y + card.height;
    return isOnTop(other)
      ? vertical(centre, bottom, 22)
      : [
          [centre, bottom],
          [aisle, bottom + 20],
        ];
  }
  if (other.kind === "client" && isOnTop(card)) {
    return vertical(
      Math.max(card.x + card.width / 2, Math.min(card.x + card.width - 30, other.x + other.width / 2)),
      card.y,
      // Keep the curve high, or it would pass behind a node of the other column.
      Math.min(-22, other.y + other.height - card.y),
    );
  }
  if (card.kind === "disk") return vertical(aisle + Math.sign(other.x + other.width / 2 - aisle) * 24, card.y, -40);
  if (stage.aisle === undefined) return vertical(centre, card.y + card.height, 16);
  const side = centre < aisle ? 1 : -1;
  const x = centre + (side * card.width) / 2;
  // Each link has its own point on the card's edge. Links within a column get the outermost points, so that few links
  // cross.
  const down = other.y - card.y;
  const isInColumn = other.kind === "node" && other.x === card.x;
  const offset = isInColumn ? Math.sign(down) * Math.max(4, card.height / 2 - Math.abs(down) / 10) : down / 12;
  const y = card.y + card.height / 2 + Math.max(8 - card.height / 2, Math.min(card.height / 2 - 8, offset));
  const reach = Math.min(Math.abs(aisle - x), isInColumn ? 12 + Math.abs(down) / 5 : Infinity);
  return [
    [x, y],
    [x + side * reach, y],
  ];
}

function vertical(x: number, y: number, reach: number): readonly [Point, Point] {
  return [
    [x, y],
    [x, y + reach],
  ];
}

/** Returns a curve from the lower edge of a box to the upper edge of another. */
export function dropOf(from: Box, to: Box): Route {
  const reach = Math.max(8, (to.y - from.y - from.height) / 2);
  const [start, leaving] = vertical(from.x + from.width / 2, from.y + from.height, reach);
  const [end, arriving] = vertical(to.x + to.width / 2, to.y, -reach);
  return [[start, leaving, arriving, end]];
}

export function pathOf(route: Route): string {
  const drawn = path();
  drawn.moveTo(...pointOn(route, 0));
  for (const [, first, second, end] of route) drawn.bezierCurveTo(...first, ...second, ...end);
  return drawn.toString();
}

/** Returns the point at a share of a route. */
export function pointOn(route: Route, share: number): Point {
  const lengthOf = ([start, , , end]: Curve): number => distanceOf(start, end);
  let rest = share * sum(route, lengthOf);
  for (const curve of route) {
    if (rest < lengthOf(curve)) return pointOnCurve(curve, rest / lengthOf(curve));
    rest -= lengthOf(curve);
  }
  return (route.at(-1) as Curve)[3];
}

function pointOnCurve([start, first, second, end]: Curve, share: number): Point {
  const rest = 1 - share;
  const along = (axis: 0 | 1): number =>
    rest ** 3 * start[axis] + 3 * rest * share * (rest * first[axis] + share * second[axis]) + share ** 3 * end[axis];
  return [along(0), along(1)];
}

/** Returns the direction of a route at a share of it, in degrees. */
export function angleOn(route: Route, share: number): number {
  const [[x0, y0], [x1, y1]] = [pointOn(route, share - 0.02), pointOn(route, share + 0.02)];
  return (Math.atan2(y1 - y0, x1 - x0) * 180) / Math.PI;
}
