import type { Message } from "../../host/text/message.ts";
import type { Duration } from "../../host/time.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Session } from "../playground/session.ts";
import type { ChallengeId } from "./challenge.ts";

/** What a reader has done to win a challenge. */
export interface Attempt {
  readonly challenge: ChallengeId;
  readonly session: Session;
}

/** What came of an attempt. */
export interface Ruling {
  readonly isWon: boolean;
  /** The plan of the run that shows it. */
  readonly plan: Plan;
  /**
   * The time by which everything in `sentences` has happened, except the final check. It has the same origin as the
   * times of the user's actions.
   */
  readonly since: Duration;
  /** What the run shows, the most important first. */
  readonly sentences: readonly Message[];
  /** The node that led first; in a sharded cluster, one of several. */
  readonly firstLeader: string | undefined;
}
