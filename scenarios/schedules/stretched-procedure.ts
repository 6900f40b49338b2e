import type { TraceKind } from "../../runs/events.ts";
import { ALL_NODES, MILLISECOND, SECOND, type Duration, type PlannedFault, type RandomStream } from "../kit.ts";
import { begin, inject, type Schedule, type ScheduleContext } from "./schedule.ts";

/** About how many messages in a row the driver of a procedure sends and awaits. */
const MESSAGES = 24;
/** The time allowed for replacing a paused coordinator, which is longer than an election takes. */
const REPLACEMENT: Duration = 900 * MILLISECOND;

/** A procedure whose driver is slow. */
export interface Stretched {
  readonly actions: readonly string[];
  /** About how long it takes. */
  readonly lasts: Duration;
  readonly faults: readonly PlannedFault[];
  /** Returns a fault that slows the links of the machine that drives the procedure at the time `at`. */
  readonly slow: (at: Duration) => PlannedFault;
}

/** Begins a procedure, and slows down the links of its driver alone, though too little for any timeout. */
export function stretch(random: RandomStream, { procedures, driver }: ScheduleContext, at: Duration): Stretched {
  const actions = random.pick(procedures);
  const latency = random.pick([10, 30, 60]) * MILLISECOND;
  const lasts = MESSAGES * latency;
  const slow = (from: Duration): PlannedFault =>
    inject(from, 2 * lasts, { role: driver, choice: 0, count: 2 }, { kind: "slow-link", latency });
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
    const stops = random.chance(2, 3);
    if (stops && stage.driver === "operator") {
      const from = at + random.below(lasts);
      at = from + MILLISECOND;
      faults.push(
        inject(from, MILLISECOND + random.below(lasts), { role: "operator", choice: 0 }, { kind: "clog" }),
        ...begin(random, at, actions),
        slow(at),
      );
    } else if (stops) {
      // These faults wait for a trace event, because we cannot know when a coordinator begins or resumes a procedure.
      const takenUp = (nth: number, delay: Duration): Partial<PlannedFault> => ({
        on: ALL_NODES,
        trigger: { step: { event: "shard-change-began" satisfies TraceKind }, nth, delay, there: true },
      });
      const stopped = REPLACEMENT + random.below(lasts / 4);
      faults.push(
        { ...inject(at, stopped, ALL_NODES, { kind: "pause" }), ...takenUp(1, random.below(lasts / 2)) },
        { ...slow(at), ...takenUp(2, 0) },
      );
      at += REPLACEMENT + lasts / 2;
    }
    at += lasts;
  }
  return { span: at + SECOND / 2, faults };
};
