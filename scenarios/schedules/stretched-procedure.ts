import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import { begin, strike, type Schedule, type Stage } from "./schedule.ts";

/** About how many messages in a row the driver of a procedure sends and awaits. */
const MESSAGES = 24;
/** Longer than an election takes. */
const REPLACEMENT: Duration = 900 * MILLISECOND;

/** A procedure whose driver is slow. */
export interface Stretched {
  readonly actions: readonly string[];
  /** About how long it takes. */
  readonly lasts: Duration;
  readonly faults: readonly PlannedFault[];
  /** Slows down whoever drives at a time. */
  readonly slow: (at: Duration) => PlannedFault;
}

/** Begins a procedure, and slows down the links of its driver alone, though too little for any timeout. */
export function stretch(random: RandomStream, { procedures, driver }: Stage, at: Duration): Stretched {
  const actions = random.pick(procedures);
  const latency = random.pick([10, 30, 60]) * MILLISECOND;
  const lasts = MESSAGES * latency;
  const slow = (from: Duration): PlannedFault =>
    strike(from, 2 * lasts, { role: driver, choice: 0, count: 2 }, { kind: "slow-link", latency });
  return { actions, lasts, slow, faults: [...begin(random, at, actions), slow(at)] };
}

/**
 * Procedures take so long that clients meet every state between two steps. Often the driver stops at some step. Another one
 * takes the procedure up, and meanwhile the first continues where it was.
 */
export const stretchedProcedure: Schedule = (random, stage) => {
  const faults: PlannedFault[] = [];
  let at = 200 * MILLISECOND;
  for (let round = 0; round < 2; round++) {
    const { actions, lasts, slow, faults: begun } = stretch(random, stage, at);
    faults.push(...begun);
    if (random.chance(2, 3)) {
      const stops = at + random.below(lasts);
      const isOperator = stage.driver === "operator";
      at = stops + (isOperator ? MILLISECOND : REPLACEMENT);
      const stopped = at - stops + random.below(lasts);
      faults.push(
        strike(stops, stopped, { role: stage.driver, choice: 0 }, { kind: isOperator ? "clog" : "pause" }),
        ...(isOperator ? begin(random, at, actions) : []),
        slow(at),
      );
    }
    at += lasts;
  }
  return { span: at + SECOND / 2, faults };
};
