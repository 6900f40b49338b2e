import type { ScreenSettings } from "../shell/route.ts";
import type { Slide } from "./slides.ts";

/** Returns the index of the slide that a URL names. */
export function placeIn(slides: readonly Slide[], { step }: ScreenSettings): number {
  if (step === "last") return slides.length - 1;
  return Math.max(
    0,
    slides.findIndex(({ id }) => id === step),
  );
}
