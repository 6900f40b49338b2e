import type { Scene } from "../../explain/picture/scene.ts";
import type { Box } from "./shapes.ts";
import type { Stage } from "./stage.ts";

/** A timer on the stage. */
export interface TimerRing extends Box {
  readonly id: string;
  readonly look: string;
  /** The nanoseconds that are left, and their share of the whole time. */
  readonly left: number;
  readonly share: number;
}

/** Returns the timers for which the cards have a place. @param now the true time */
export function ringsOf({ timers }: Scene, { cards }: Stage, now: number): TimerRing[] {
  return timers.flatMap(({ host, group, kind, ends, length }) => {
    const card = cards.find(({ id }) => id === host);
    const place = card?.shapes.find(({ id }) => id === (group === undefined ? "timer" : `timer of ${group}`));
    if (card === undefined || place === undefined) return [];
    const left = Math.max(0, ends - now);
    const box = { x: card.x + place.x, y: card.y + place.y, width: place.width, height: place.height };
    return [{ ...box, id: `${host} ${place.id}`, look: `timer ${kind}`, left, share: Math.min(1, left / length) }];
  });
}
