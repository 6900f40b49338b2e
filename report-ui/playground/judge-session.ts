/** Chooses the run by which a session is judged. Free play and the challenges both rely on it, so they cannot disagree. */

import { outcomeOf } from "../../explain/recording/record-run.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import type { Drain } from "../../host/drain.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { FoundHarm } from "../../runs/judge/data-outcome.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { planOfSession } from "./session-plan.ts";
import { isRequest, type Act, type Session } from "./session.ts";

/** How long a judged run goes on after the last act. This is ample time to answer a request or finish an election. */
const SETTLING_TIME: Duration = 5 * SECOND;

/** The earlier parts of sessions that have lost nothing. Each act of the reader would otherwise repeat all their runs. */
const cleared = new Set<string>();

/** Returns the plan by which a session is judged. */
export function planToJudge(session: Session): Plan {
  return planOfSession({ ...session, until: Math.max(session.until, (session.acts.at(-1)?.at ?? 0) + SETTLING_TIME) });
}

/** Returns the outcome of one run: that of the session, or of an earlier part if a later write has hidden a loss. */
export async function judgeSession(session: Session, drain: Drain, build: string): Promise<RunOutcome> {
  const plan = planToJudge(session);
  const whole = { plan, report: await runPlan(plan, { drain }) };
  const judged = (await findOverwrittenLoss(session, whole.report, drain)) ?? whole;
  return outcomeOf(judged.report, { build, plan: judged.plan, elapsed: 0, recording: undefined });
}

/**
 * The final check sees only the last value of a key. So this repeats the session up to each write that may have hidden a
 * loss, and has everything read back instead of that write.
 *
 * @param report the run of the whole session; if it shows a loss itself, no other is searched for
 */
export async function findOverwrittenLoss(
  session: Session,
  { operations, faultsFrom, data }: RunReport,
  drain: Drain,
): Promise<{ readonly plan: Plan; readonly report: RunReport } | undefined> {
  if (faultsFrom === undefined || data.harms.some(isLoss)) return undefined;
  for (const { act, write } of listOverwrites(session.acts, operations)) {
    const part = partBefore(session, act, write.outcome === "ok" ? write.completed - faultsFrom : act.at);
    const name = JSON.stringify([part, write.key]);
    if (cleared.has(name)) continue;
    const plan = planOfSession(part);
    const report = await runPlan(plan, { drain });
    if (report.data.harms.some((harm) => isLoss(harm) && harm.evidence.key === write.key)) return { plan, report };
    cleared.add(name);
  }
  return undefined;
}

function isLoss({ harm }: FoundHarm): boolean {
  return harm === "lost-writes";
}

/**
 * Returns the reader's writes that took effect on a key whose last value may have been gone. That value was still there
 * if the same node acknowledged both writes, and nothing was done to the cluster between them.
 */
function listOverwrites(
  acts: readonly Act[],
  operations: readonly RecordedOperation[],
): { readonly act: Act; readonly write: RecordedOperation }[] {
  const faults = acts.filter((act) => !isRequest(act));
  const effective = acts
    .flatMap((act) => (act.kind === "write" ? [act] : []))
    .flatMap((act, place) => {
      // The reader's writes have the values 1, 2, 3 and so on.
      const [write, ...reads] = operations.filter(({ key, value }) => key === act.key && value === String(place + 1));
      return write !== undefined && (write.outcome === "ok" || reads.length > 0) ? [{ act, write }] : [];
    });
  return effective.filter(({ act, write }, place) => {
    const last = effective.slice(0, place).findLast((each) => each.act.key === act.key);
    if (last === undefined) return false;
    return last.write.node !== write.node || faults.some(({ at }) => at > last.act.at && at < act.at);
  });
}

/**
 * Returns a session without a write and the requests after it. It keeps the faults up to the write's answer, and ends
 * before the next one, because that fault may have prevented the loss.
 */
function partBefore(session: Session, write: Act, answered: Duration): Session {
  const acts = session.acts.filter((act) => act.at < (isRequest(act) ? write.at : answered));
  const next = session.acts.find((act) => !isRequest(act) && act.at >= answered);
  return { ...session, acts, until: Math.min(answered + SETTLING_TIME, next?.at ?? Infinity) };
}
