/** Draws the restarts, pauses and wrong clocks of scenario `competing-operations`. */

import type { Step, Trigger } from "../../runs/faults/trigger.ts";
import type { PlanBuilder } from "../definition/plan-builder.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { ALL_NODES, drawFaultOf, type Fault, type FaultSubject, type Duration, type RandomStream } from "../kit.ts";
import { ALL, CRASHES, SYNCS } from "../schedules/schedule.ts";
import { nodeAt, type CompetingSchedule, type Contest } from "./schedule.ts";
import { sortMessages, type MessageKinds } from "./message-kinds.ts";

const CLIENTS: FaultSubject = { role: "client", choice: 0, count: ALL };
/** Each step at which an acceptor restarts is a fault of its own, so that shrinking can remove it. */
const MAX_ACCEPTOR_STEPS = 4;
const STALLS: readonly Fault[] = [{ kind: "pause" }, { kind: "disk-stall" }];

export class ContestMachineFaults {
  private readonly random: RandomStream;
  private readonly profile: DesignProfile;
  private readonly kinds: MessageKinds;
  private readonly plan: PlanBuilder;
  private readonly schedule: CompetingSchedule;

  constructor(plan: PlanBuilder, random: RandomStream, profile: DesignProfile, schedule: CompetingSchedule) {
    this.random = random;
    this.profile = profile;
    this.kinds = sortMessages(profile);
    this.plan = plan;
    this.schedule = schedule;
  }

  draw(): void {
    const { plan, random, schedule, profile } = this;
    const wrongClocksInFour = random.pick([0, 0, 3]);
    for (const contest of schedule.contests) {
      if (contest.followsRestart)
        plan.inject(contest.at - schedule.hop, profile.storage.downtime, ALL_NODES, plan.pickFault(random, CRASHES));
      if (random.chance(wrongClocksInFour, 4)) this.setClock(contest);
      if (contest.interruption === "acceptor-restart") this.restartAcceptor(contest);
      else if (contest.interruption === "coordinator-restart") this.restartCoordinator(contest);
      else if (contest.interruption === "restart-after-answer") this.restartAfterAnswer(contest);
      else if (contest.interruption === "stall") this.stall(contest);
    }
  }

  /** The node restarts after each of several kinds of replies, and returns before the next phases of the rivals. */
  private restartAcceptor(contest: Contest): void {
    const { plan, random, profile } = this;
    const on = nodeAt(contest.nodes, random.chance(7, 8) ? 2 : 1);
    // After its second answer, the node has heard both rivals.
    const nth = random.pick([1, 2, 2]);
    const replies = random.shuffle(this.kinds.replies).slice(0, MAX_ACCEPTOR_STEPS);
    const crash = [plan.pickFault(random, CRASHES)];
    for (const message of replies)
      this.interrupt(contest, profile.storage.downtime, on, crash, { step: { message, edge: "sent" }, nth });
  }

  /** The coordinator's requests are still on their way when it returns. */
  private restartCoordinator(contest: Contest): void {
    const { random, profile, schedule } = this;
    const lasts = profile.storage.downtime + random.pick([0, 0, 0, 0, 8]) * schedule.hop;
    const on = nodeAt(contest.nodes, 0);
    if (random.chance(1, 3))
      return this.interrupt(contest, lasts, on, CRASHES, random.between(schedule.hop, 2 * schedule.hop));
    const step = this.drawStep();
    this.interrupt(contest, lasts, on, CRASHES, { step, nth: "call" in step ? random.between(1, 2) : 1 });
  }

  /** The nodes must have stored all that the answer rests on. */
  private restartAfterAnswer(contest: Contest): void {
    const minority = Math.max(1, Math.floor(contest.nodes.length / 2));
    const on = this.random.chance(3, 4) ? ALL_NODES : { ...nodeAt(contest.nodes, 0), count: minority };
    const trigger = { step: { event: "client-answered" }, nth: 1, by: CLIENTS };
    this.interrupt(contest, this.profile.storage.downtime, on, CRASHES, trigger);
  }

  /** The rivals can complete their operations in the meantime. */
  private stall(contest: Contest): void {
    const { random, schedule } = this;
    const on = nodeAt(contest.nodes, random.below(2));
    this.interrupt(contest, random.between(3, 12) * schedule.hop, on, STALLS, { step: this.drawStep(), nth: 1 });
  }

  /** Injects one of some faults, after a delay or at a step. It is over when its contest is. */
  private interrupt(
    contest: Contest,
    lasts: Duration,
    on: FaultSubject,
    faults: readonly Fault[],
    when: Duration | Trigger,
  ): void {
    const { plan, random } = this;
    const [delay, timing] = typeof when === "number" ? [when, {}] : [0, { trigger: when }];
    plan.inject(contest.at + delay, lasts, on, plan.pickFault(random, faults), {
      ...timing,
      until: contest.at + contest.lasts,
    });
  }

  /** The clock of a rival's node is wrong for the contest or for good. It may change between two of its operations. */
  private setClock({ at, lasts, nodes }: Contest): void {
    const { plan, random, schedule } = this;
    const kinds = (["clock-skew", "clock-step"] as const).filter((kind) => plan.tolerates({ kind }));
    if (kinds.length === 0) return;
    const delay = random.pick([0, 4]) * random.below(schedule.hop);
    plan.inject(at + delay, lasts - delay, nodeAt(nodes, random.below(2)), drawFaultOf(random, random.pick(kinds)));
  }

  /** Draws a step between an operation's phases. Syncs tell its phases apart even if its messages have no names. */
  private drawStep(): Step {
    const { random, profile } = this;
    const hasSyncs = profile.storage.working.some(({ call }) => call === "fsync");
    if (hasSyncs && random.chance(1, 4)) return random.pick(SYNCS);
    const { requests, replies } = this.kinds;
    if (random.chance(2, 3)) return { message: random.pick(requests), edge: "sent" };
    return { message: random.pick(replies), edge: "delivered" };
  }
}
