import { useEffect, useState } from "preact/hooks";

/** How many milliseconds a step stays, which is enough to glance at four panels. */
const STEP_TIME = 2_600;

/** Where a film stands. */
export interface Player {
  /** Counted from 0. Undefined while the film rests, and each panel shows its own outcome. */
  readonly step: number | undefined;
  readonly isPlaying: boolean;
  /** Pauses, plays on, or plays from the start if the film rests. */
  readonly toggle: () => void;
  readonly goTo: (step: number) => void;
  /** Begins a film. For a reader who prefers reduced motion, it lets the film rest instead. */
  readonly restart: () => void;
}

type PlayerState = Pick<Player, "step" | "isPlaying">;

const AT_REST: PlayerState = { step: undefined, isPlaying: false };

/** A film opens at rest, so that the outcome shows at once, and comes to rest after its last step. */
export function usePlayer(steps: number): Player {
  const [state, setState] = useState(AT_REST);
  // An address can change the film to a shorter one.
  const { step, isPlaying } = (state.step ?? steps) < steps ? state : AT_REST;
  useEffect(() => {
    if (!isPlaying || step === undefined) return undefined;
    const next = step + 1 < steps ? { step: step + 1, isPlaying } : AT_REST;
    const timer = setTimeout(() => setState(next), STEP_TIME);
    return () => clearTimeout(timer);
  }, [state, isPlaying]);
  return {
    step,
    isPlaying,
    toggle: () => setState({ step: step ?? 0, isPlaying: !isPlaying }),
    goTo: (wanted) => setState({ step: wanted, isPlaying: false }),
    restart: () =>
      setState(matchMedia("(prefers-reduced-motion: reduce)").matches ? AT_REST : { step: 0, isPlaying: true }),
  };
}
