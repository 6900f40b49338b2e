import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { SECOND, type Duration } from "../../../host/time.ts";
import type { ChallengeId } from "../../../report-ui/challenges/challenge.ts";
import { judgeAttempt } from "../../../report-ui/challenges/judge-attempt.ts";
import type { SolutionStep } from "../../../report-ui/challenges/prospects.ts";
import { startOf } from "../../../report-ui/playground/session-plan.ts";
import { newSession, type Act, type Session } from "../../../report-ui/playground/session.ts";
import { render } from "../../../messages/render.ts";

/** Returns the session of a reader who takes steps at an even pace. */
export function played(design: string, steps: readonly SolutionStep[], pause: Duration = SECOND): Session {
  const acts: Act[] = [];
  let at = startOf(design);
  for (const step of steps) {
    if (step.kind === "wait") at += step.seconds * SECOND;
    else acts.push({ ...step, at: (at += pause) });
  }
  return { ...newSession(design), acts };
}

export async function judged(challenge: ChallengeId, session: Session) {
  const ruling = await judgeAttempt({ challenge, session }, new NodeDrain());
  const { sentences } = ruling;
  return { ...ruling, ids: sentences.map(({ id }) => id), text: sentences.map((each) => render(each)).join(" ") };
}
