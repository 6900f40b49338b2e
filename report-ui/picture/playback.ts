import { signal, type Signal } from "@preact/signals";
import type { Film } from "../../explain/picture/film.ts";

/** How many milliseconds one beat, which is one visible change in the run, takes at normal speed. */
const BEAT = 260;
/** When moving to a moment, only this many beats before it are played, which keeps transitions short. */
const MAX_APPROACH = 7;
/** Milliseconds for which a tour rests at each stop. */
const REST = 1_700;

/**
 * Animates the position in a recorded run. Pass `moment` to a picture, and call {@link pause} when the picture is
 * unmounted.
 */
export class Playback {
  readonly moment: Signal<number>;
  /** The moment that playback is moving to, or the current moment if it has no target. */
  readonly goal: Signal<number>;
  readonly playing = signal(false);
  /** The playback speed, as a multiple of the normal speed. */
  speed = 1;
  /** May be replaced by a film of a run that is the same up to now. */
  film: Film;
  private frame = 0;

  constructor(film: Film, moment = 0) {
    this.film = film;
    this.moment = signal(moment);
    this.goal = signal(moment);
  }

  /** Goes to a moment at once. */
  jumpTo(moment: number): void {
    this.pause();
    this.moment.value = moment;
    this.goal.value = moment;
  }

  /** Goes to a moment, and shows what leads up to it if it is ahead. */
  travelTo(moment: number): void {
    this.pause();
    this.approach(moment, () => undefined);
  }

  /** Plays each beat from here on, up to the end. */
  play(): void {
    this.pause();
    this.playing.value = true;
    this.goal.value = this.moment.peek();
    this.run(this.film.beatOf(this.moment.peek()), this.film.beats.at(-1) ?? 0, () => (this.playing.value = false));
  }

  /** Travels from one stop to the next, and rests at each. @param onLeave called with the stop that comes next */
  tour(stops: readonly number[], onLeave?: (stop: number) => void): void {
    this.pause();
    this.playing.value = true;
    const visit = (place: number): void => {
      onLeave?.(place);
      this.approach(stops[place] ?? 0, () => {
        if (place + 1 >= stops.length) this.playing.value = false;
        else
          this.animate(
            (passed) => passed < REST,
            () => visit(place + 1),
          );
      });
    };
    visit(0);
  }

  pause(): void {
    cancelAnimationFrame(this.frame);
    this.playing.value = false;
  }

  private approach(moment: number, onEnd: () => void): void {
    const { film } = this;
    this.goal.value = moment;
    if (moment <= this.moment.peek() || prefersStill()) {
      this.moment.value = moment;
      onEnd();
    } else this.run(Math.max(film.beatOf(this.moment.peek()), film.beatOf(moment) - MAX_APPROACH), moment, onEnd);
  }

  private run(from: number, until: number, onEnd: () => void): void {
    const isStill = prefersStill();
    this.animate((passed) => {
      const beat = from + passed / BEAT;
      const goesOn = beat < this.film.beatOf(until);
      this.moment.value = goesOn ? this.film.momentAt(isStill ? Math.floor(beat) : beat) : until;
      // Without a target, the goal follows the current moment. A goal that is still ahead stays unchanged.
      this.goal.value = Math.max(this.goal.peek(), this.moment.peek());
      return goesOn;
    }, onEnd);
  }

  /** Calls `draw` for each frame with the milliseconds of the film that have passed, until it returns false. */
  private animate(draw: (passed: number) => boolean, onEnd: () => void): void {
    let [before, passed] = [performance.now(), 0];
    const next = (now: number): void => {
      // Cap the time per frame. A background tab gets no frames, and would otherwise jump ahead when it is shown again.
      passed += Math.min(100, Math.max(0, now - before)) * this.speed;
      before = now;
      // Request the next frame before drawing, so that a listener that calls `pause` during `draw` cancels it.
      const frame = (this.frame = requestAnimationFrame(next));
      if (draw(passed)) return;
      cancelAnimationFrame(frame);
      onEnd();
    };
    this.frame = requestAnimationFrame(next);
  }
}

function prefersStill(): boolean {
  return matchMedia("(prefers-reduced-motion: reduce)").matches;
}
