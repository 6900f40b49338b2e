import type { Message } from "../../host/text/message.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { planOfSession } from "../playground/session-plan.ts";
import type { Session } from "../playground/session.ts";
import type { ChallengeId } from "./challenge.ts";

/**
 * How long an attempt keeps running after the user's last action. This is ample time to answer a request or finish an
 * election.
 */
const AFTERMATH: Duration = 5 * SECOND;

/** What a reader has done to win a challenge. */
export interface Attempt {
  readonly challenge: ChallengeId;
  readonly plan: Plan;
}

/** What came of an attempt. */
export interface Ruling {
  readonly isWon: boolean;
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

/** Returns the attempt that consists of a session's acts, and nothing more. */
export function attemptOf(challenge: ChallengeId, session: Omit<Session, "until">): Attempt {
  const until = (session.acts.at(-1)?.at ?? 0) + AFTERMATH;
  const { healing, ...plan } = planOfSession({ ...session, until });
  // The final check is not an action of the user, so its reads must not win a challenge. It runs only for "lose-write",
  // because nothing else can prove that a write is lost.
  return { challenge, plan: { ...plan, ...(challenge === "lose-write" && healing ? { healing } : {}) } };
}
