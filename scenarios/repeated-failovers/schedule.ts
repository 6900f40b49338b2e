import { drawPercent } from "../definition/plan-builder.ts";
import { MILLISECOND, type Duration, type RandomStream } from "../kit.ts";

/** One failover: when the primary fails, when it returns, and when the next one fails. */
export type Round = Readonly<Record<"at" | "back" | "end", Duration>>;

/** What the faults and the clients of a run must agree on. */
export interface Schedule {
  /** The time that the design needs for a failover. */
  readonly pace: Duration;
  readonly replicas: number;
  readonly rounds: readonly Round[];
  readonly end: Duration;
}

export function drawSchedule(random: RandomStream, pace: Duration): Schedule {
  const rounds: Round[] = [];
  let at = random.between(200, 300) * MILLISECOND + random.pick([0, 0, drawPercent(random, pace, 100, 200)]);
  for (let left = random.pick([1, 2, 2, 2, 3, 3, 5]); left > 0; left--) {
    const back = at + drawPercent(random, pace, 120, random.pick([200, 300]));
    // A primary that returns just after its successor has failed takes part in an election with all its old entries.
    const end = left > 1 && random.chance(2, 5) ? back - 5 * MILLISECOND : back + drawPercent(random, pace, 10, 180);
    rounds.push({ at, back, end });
    at = end;
  }
  return { pace, replicas: random.chance(1, 5) ? 4 : 2, rounds, end: at };
}
