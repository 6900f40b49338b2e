import { word } from "../../explain/story/words/word.ts";
import type { Drain } from "../../host/drain.ts";
import { checkedMessage } from "../../messages/english.ts";
import { storyOfRun, toldRunOf } from "../../explain/story/story-of-run.ts";
import { tellProtection } from "../../explain/story/tell-protection.ts";
import type { Fact as StoryFact } from "../../explain/story/fact.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { runPlan, topologyOf } from "../../scenarios/definition/run-plan.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { findOverwrittenLoss, planToJudge } from "../playground/judge-session.ts";
import type { Attempt, Ruling } from "./attempt.ts";
import { WINNING_HARM, type ChallengeId } from "./challenge.ts";
import { LeaderWatch, overlapsOf } from "./leader-watch.ts";
import { excessFacts, harmFact, missFacts, overlapFacts, type Fact } from "./run-facts.ts";

/** For each challenge, says whether what has protected the data of a run has prevented the challenge's harm. */
const PROTECTIONS: Readonly<Record<ChallengeId, (why: StoryFact) => boolean>> = {
  "lose-write": ({ kind }) => kind === "write-held-back",
  "stale-read": ({ kind }) => kind === "read-held-back",
  "two-leaders": (why) => why.kind === "write-held-back" || (why.kind === "read-held-back" && why.isDeposed),
  "failed-read": (why) => why.kind === "table-kept" && why.by === "read",
};

interface WatchedRun {
  readonly plan: Plan;
  readonly report: RunReport;
  readonly trace: RetainedTrace;
  readonly leaders: LeaderWatch;
}

/** Runs an attempt, and tells from the run alone whether it wins, and why. */
export async function judgeAttempt(attempt: Attempt, drain: Drain): Promise<Ruling> {
  const { challenge } = attempt;
  const { plan, report, trace, leaders } = await runAttempt(attempt, drain);
  // The last client operation ends the session. Everything later belongs to the final check, which the user does not
  // see.
  const end = report.operations.findLast(({ by }) => by === "client")?.invoked ?? 0;
  const tenures = leaders.tenures.filter(({ from }) => from < end);
  const start = report.faultsFrom ?? 0;
  const ruling = (isWon: boolean, facts: readonly Fact[]): Ruling => ({
    isWon,
    plan,
    since: Math.max(start, ...facts.map(({ time = 0 }) => (time < end ? time : 0))) - start,
    sentences: facts.map(({ message }) => message),
    firstLeader: tenures.find(({ to }) => to > start)?.host,
  });
  const traced = { topology: topologyOf(plan), plan, report, trace };

  const harm = report.data.harms.find((each) => each.harm === WINNING_HARM[challenge]);
  const overlap = overlapsOf(tenures).find(({ from }) => from >= start);
  if (challenge === "two-leaders" && overlap !== undefined)
    return ruling(true, [...overlapFacts(overlap, report), ...excessFacts(report, overlap.from)]);
  if (harm !== undefined) {
    const story = await storyOfRun(traced, harm.evidence.finding, { drain, searchEvents: 0 });
    const time = story?.steps.findLast((step) => step.time < end)?.time;
    const why = story?.explained === true ? [{ message: word(story.why) }] : [];
    const excess = excessFacts(report, harm.since);
    const promise = { message: checkedMessage(harm.allowed ? "challenge-allowed" : "challenge-broken") };
    const facts = [{ ...harmFact(harm, report), time }, ...why, ...(excess.length > 0 ? excess : [promise])];
    return ruling(true, facts);
  }
  // Test for "no harm" and not for "safe". A run whose only read was refused counts as untested, but that refusal is
  // the protection to explain.
  const story = report.data.harms.length === 0 ? await tellProtection(toldRunOf(traced, { drain })) : undefined;
  const protection =
    story !== undefined && PROTECTIONS[challenge](story.why) && story.steps.every(({ time }) => time < end)
      ? [{ message: word(story.why), time: story.steps.at(-1)?.time }]
      : [];
  const missed = missFacts(challenge, report, tenures, start);
  // A write that one node has held back may be acknowledged by the next, so the order of these sentences matters.
  const isResent = protection.length > 0 && missed.some(({ message }) => message.id === "challenge-kept");
  const resent = { message: checkedMessage("challenge-resent") };
  return ruling(false, isResent ? [...protection, resent, ...missed] : [...missed, ...protection]);
}

/** Returns the run that decides an attempt: that of its session, or of an earlier part that has lost a write. */
async function runAttempt({ challenge, session }: Attempt, drain: Drain): Promise<WatchedRun> {
  // Only the acts count, however long the reader has let the cluster run since.
  const plan = planToJudge({ ...session, until: 0 });
  // The final check is not an action of the user, so its reads must not win a challenge. It runs only for "lose-write",
  // because nothing else can prove that a write is lost.
  const { healing: _, ...unchecked } = plan;
  if (challenge !== "lose-write") return watchRun(unchecked, drain);
  const whole = await watchRun(plan, drain);
  const loss = await findOverwrittenLoss(session, whole.report, drain);
  return loss === undefined ? whole : watchRun(loss.plan, drain);
}

async function watchRun(plan: Plan, drain: Drain): Promise<WatchedRun> {
  const trace = new RetainedTrace();
  const leaders = new LeaderWatch();
  const report = await runPlan(plan, { drain, trace, onStep: (inspect, now) => leaders.sample(inspect(), now) });
  if (report.failure !== undefined) throw new Error(report.failure.message);
  return { plan, report, trace, leaders };
}
