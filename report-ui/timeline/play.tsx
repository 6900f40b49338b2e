import { Player } from "../shell/player.tsx";
import { lengthOf } from "./range.ts";
import type { RunView } from "./run-view.ts";

/** How long the visible part of the run takes, in seconds. */
const PACES = [10, 30, 60, 120];

/** Plays the visible part of a run: what has not happened yet is covered. */
export function Play({ view }: { readonly view: RunView }) {
  const advance = (share: number): boolean => {
    const { from, to } = view.range.peek();
    const before = view.playhead.peek();
    // Continue from the cursor, and at the end start again.
    const start = before ?? (view.place > from && view.place < to - lengthOf({ from, to }) * 0.05 ? view.place : from);
    const place = start + share * lengthOf({ from, to });
    view.playTo(Math.min(place, to));
    return place < to;
  };
  return (
    <Player
      say={view.say.bind(view)}
      paces={PACES}
      advance={advance}
      onStop={() => (view.playhead.value = undefined)}
    />
  );
}
