/**
 * Decides which hints of a cluster's runs are followed up; see `runs/copies/`. It must get the runs in their order, and it
 * counts events instead of time, so that its choices are the same on every machine and with any number of workers.
 */
import type { HintKind } from "../runs/copies/hints.ts";
import type { KnownFindings } from "./known-findings.ts";
import type { PlanRunner } from "./plan-runner.ts";
import type { Attempt } from "./search.ts";

/** No follow-up begins while the earlier ones have more than this part of all events. */
const MAX_SHARE = 1 / 4;
/**
 * After this many follow-ups of a kind without a new finding, that kind has half of the share. A correct server may have
 * too few copies by design, and its other kinds of hints must still get their turn.
 */
const HALVING_COUNT = 4;

export class FollowUps {
  private readonly run: PlanRunner;
  private readonly known: KnownFindings;
  private readonly events = { all: 0, ofFollowUps: 0 };
  private readonly inVain = new Map<HintKind, number>();

  constructor(run: PlanRunner, known: KnownFindings) {
    this.run = run;
    this.known = known;
  }

  /** Returns the follow-up of a run in that run's place if it has failed, and otherwise the run itself. */
  async follow(attempt: Attempt): Promise<Attempt> {
    const { events, inVain } = this;
    const { followUps, verdict } = attempt.run;
    if (followUps === undefined) return attempt;
    events.all += attempt.run.events ?? 0;
    const countVain = (hint: HintKind): number => inVain.get(hint) ?? 0;
    const [chosen] = followUps.toSorted((a, b) => countVain(a.hint) - countVain(b.hint));
    if (chosen === undefined || verdict !== "holds" || attempt.otherFingerprint !== undefined) return attempt;
    const { hint, plan } = chosen;
    if (events.ofFollowUps > (events.all * MAX_SHARE * HALVING_COUNT) / (HALVING_COUNT + countVain(hint)))
      return attempt;
    const run = await this.run(plan);
    if (run === undefined) return attempt;
    events.all += run.events ?? 0;
    events.ofFollowUps += run.events ?? 0;
    inVain.set(hint, this.known.findNew(run) === undefined ? countVain(hint) + 1 : 0);
    return run.verdict === "violated" || run.verdict === "failed"
      ? { ...attempt, plan, run, followsUp: hint }
      : attempt;
  }
}
