import type { NamedMessage } from "../../explain/timeline/message-name.ts";
import type { Painter } from "./paint-marks.ts";
import { Flag } from "./timeline-model.ts";

/** A message as it was drawn, in pixels. */
export interface DrawnArrow {
  /** The index of the record in which it was sent. */
  readonly sent: number;
  readonly flags: number;
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
}

const HEIGHT = 12;
/** The space between an arrow and its name, and between two names. */
const GAP = 3;
/** How far a name is from either end of its arrow, so that it does not cover the marks there. */
const CLEAR = 16;
/** The space before the same name is repeated in a row. */
const REPEAT = 120;

/**
 * Writes the names of messages beside their arrows. Where names would overlap, those related to the selection come
 * first, and heartbeats last.
 */
export function paintNames(
  { context, palette, view, focused }: Painter,
  arrows: readonly DrawnArrow[],
  nameOf: (sent: number) => NamedMessage,
): void {
  const named = arrows.map((arrow) => {
    const { name, routine } = nameOf(arrow.sent);
    const rank = (arrow.flags & Flag.SELECTED) !== 0 ? 0 : routine ? 3 : arrow.flags !== 0 ? 1 : 2;
    return { ...arrow, name, rank };
  });
  const taken: { readonly name: string; readonly left: number; readonly right: number; readonly y: number }[] = [];
  context.strokeStyle = palette.surface;
  context.lineWidth = 3;
  context.lineJoin = "round";
  for (const { name, flags, from, to } of named.sort((one, other) => one.rank - other.rank)) {
    const width = context.measureText(name).width;
    const near = Math.min(0.5, CLEAR / Math.abs(to[1] - from[1]));
    const place = [1 - near, near, 0.5]
      .map((share) => {
        const x = from[0] + (to[0] - from[0]) * share;
        const left = x + width + 2 * GAP <= view.width ? x + GAP : x - width - GAP;
        return { left, right: left + width + GAP, y: from[1] + (to[1] - from[1]) * share };
      })
      .find(
        ({ left, right, y }) =>
          left >= 0 &&
          right <= view.width &&
          taken.every(
            (other) =>
              Math.abs(other.y - y) >= HEIGHT ||
              Math.max(left - other.right, other.left - right) >= (other.name === name ? REPEAT : 0),
          ),
      );
    if (place === undefined) continue;
    taken.push({ ...place, name });
    context.fillStyle = focused && flags === 0 ? palette.faint : palette.ink;
    context.strokeText(name, place.left, place.y);
    context.fillText(name, place.left, place.y);
  }
}
