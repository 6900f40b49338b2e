/** Draws the restarts, pauses and wrong clocks of scenario `competing-operations`. */

import type { Step } from "../../runs/faults/trigger.ts";
import { toleratesKind, type FaultModel } from "../../topologies/definition/fault-model.ts";
import type { DesignSurvey } from "../survey/design-survey.ts";
import { ALL_NODES, drawFaultOf, type Fault, type FaultSubject, type PlannedFault, type RandomStream } from "../kit.ts";
import { ALL, pickTolerated, strike } from "../schedules/schedule.ts";
import { nodeAt, type CompetingCourse, type Contest } from "./course.ts";
import { sortMessages, type MessageKinds } from "./message-kinds.ts";

const CRASHES: readonly Fault[] = [
  { kind: "kill" },
  { kind: "power-loss" },
  { kind: "power-loss", keepsNothing: true },
];
const CLIENTS: FaultSubject = { role: "client", choice: 0, count: ALL };
/** Each step at which an acceptor restarts is a fault of its own, so that shrinking can remove it. */
const MAX_ACCEPTOR_STEPS = 4;
const STALLS: readonly Fault[] = [{ kind: "pause" }, { kind: "disk-stall" }];
const SYNCS: readonly Step[] = [
  { call: "fsync", edge: "begins" },
  { call: "fsync", edge: "ends" },
];

export class ContestMachineFaults {
  private readonly random: RandomStream;
  private readonly survey: DesignSurvey;
  private readonly kinds: MessageKinds;
  private readonly model: FaultModel;
  private readonly course: CompetingCourse;

  constructor(random: RandomStream, survey: DesignSurvey, model: FaultModel, course: CompetingCourse) {
    this.random = random;
    this.survey = survey;
    this.kinds = sortMessages(survey);
    this.model = model;
    this.course = course;
  }

  draw(): PlannedFault[] {
    const { random, course } = this;
    const wrongClocksInFour = random.pick([0, 0, 3]);
    return course.contests.flatMap((contest) => [
      ...(contest.followsRestart ? this.restartAllBefore(contest) : []),
      ...(random.chance(wrongClocksInFour, 4) ? this.setClock(contest) : []),
      ...this.interrupt(contest).map((fault) => ({ ...fault, until: contest.at + contest.lasts })),
    ]);
  }

  private interrupt(contest: Contest): PlannedFault[] {
    switch (contest.interruption) {
      case "any-messages":
      case "lost-phase":
      case "diverted-phases":
        return [];
      case "acceptor-restart":
        return this.restartAcceptor(contest);
      case "coordinator-restart":
        return this.restartCoordinator(contest);
      case "restart-after-answer":
        return this.restartAfterAnswer(contest);
      case "stall":
        return this.stall(contest);
    }
  }

  private restartAllBefore({ at }: Contest): PlannedFault[] {
    const { survey, course } = this;
    return this.oneOf(CRASHES).map((fault) => strike(at - course.hop, survey.storage.downtime, ALL_NODES, fault));
  }

  /** The node restarts after each of several kinds of replies, and returns before the next phases of the rivals. */
  private restartAcceptor({ at, nodes }: Contest): PlannedFault[] {
    const { random, survey } = this;
    const on = nodeAt(nodes, random.chance(7, 8) ? 2 : 1);
    // After its second answer, the node has heard both rivals.
    const nth = random.pick([1, 2, 2]);
    const replies = random.shuffle(this.kinds.replies).slice(0, MAX_ACCEPTOR_STEPS);
    const steps = replies.map((message): Step => ({ message, edge: "sent" }));
    return this.oneOf(CRASHES).flatMap((fault) =>
      steps.map((step) => ({ ...strike(at, survey.storage.downtime, on, fault), trigger: { step, nth } })),
    );
  }

  /** The coordinator's requests are still on their way when it returns. */
  private restartCoordinator({ at, nodes }: Contest): PlannedFault[] {
    const { random, survey, course } = this;
    const lasts = survey.storage.downtime + random.pick([0, 0, 0, 0, 8]) * course.hop;
    const on = nodeAt(nodes, 0);
    if (random.chance(1, 3))
      return this.oneOf(CRASHES).map((fault) =>
        strike(at + random.between(course.hop, 2 * course.hop), lasts, on, fault),
      );
    const step = this.drawStep();
    const trigger = { step, nth: "call" in step ? random.between(1, 2) : 1 };
    return this.oneOf(CRASHES).map((fault) => ({ ...strike(at, lasts, on, fault), trigger }));
  }

  /** The nodes must have stored all that the answer rests on. */
  private restartAfterAnswer({ at, nodes }: Contest): PlannedFault[] {
    const minority = Math.max(1, Math.floor(nodes.length / 2));
    const on = this.random.chance(3, 4) ? ALL_NODES : { ...nodeAt(nodes, 0), count: minority };
    const trigger = { step: { event: "client-answered" }, nth: 1, by: CLIENTS };
    return this.oneOf(CRASHES).map((fault) => ({ ...strike(at, this.survey.storage.downtime, on, fault), trigger }));
  }

  /** The rivals can complete their operations in the meantime. */
  private stall({ at, nodes }: Contest): PlannedFault[] {
    const { random, course } = this;
    const on = nodeAt(nodes, random.below(2));
    const lasts = random.between(3, 12) * course.hop;
    const trigger = { step: this.drawStep(), nth: 1 };
    return this.oneOf(STALLS).map((fault) => ({ ...strike(at, lasts, on, fault), trigger }));
  }

  /** The clock of a rival's node is wrong for the contest or for good. It may change between two of its operations. */
  private setClock({ at, lasts, nodes }: Contest): PlannedFault[] {
    const { random, course } = this;
    const kinds = (["clock-skew", "clock-step"] as const).filter((kind) => toleratesKind(this.model, kind));
    if (kinds.length === 0) return [];
    const delay = random.pick([0, 4]) * random.below(course.hop);
    return [strike(at + delay, lasts - delay, nodeAt(nodes, random.below(2)), drawFaultOf(random, random.pick(kinds)))];
  }

  /** Draws a step between an operation's phases. Syncs tell its phases apart even if its messages have no names. */
  private drawStep(): Step {
    const { random, survey } = this;
    const hasSyncs = survey.storage.working.some(({ call }) => call === "fsync");
    if (hasSyncs && random.chance(1, 4)) return random.pick(SYNCS);
    const { requests, replies } = this.kinds;
    if (random.chance(2, 3)) return { message: random.pick(requests), edge: "sent" };
    return { message: random.pick(replies), edge: "delivered" };
  }

  /** Returns one of the faults that the design tolerates, or none. */
  private oneOf(faults: readonly Fault[]): Fault[] {
    const fault = pickTolerated(this.random, this.model, faults);
    return fault === undefined ? [] : [fault];
  }
}
