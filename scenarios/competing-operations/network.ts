/** Draws what the network does during the contests of scenario `competing-operations`. */

import type { DesignProfile } from "../profile/design-profile.ts";
import { ALL_NODES, SECOND } from "../kit.ts";
import type { Fault, PlannedFault, RandomStream } from "../kit.ts";
import { BETWEEN, disturbMessages, inject, type MessageRates } from "../schedules/schedule.ts";
import { nodeAt, type CompetingSchedule, type Contest } from "./schedule.ts";
import { sortMessages, type MessageKinds } from "./message-kinds.ts";

/** A message that is this late arrives after most operations have given up. */
const BEYOND_TIMEOUTS = 2 * SECOND;
/** With more kinds of requests diverted at once, hardly any operation would succeed. */
const MAX_PHASES = 3;

export class ContestNetwork {
  private readonly random: RandomStream;
  private readonly kinds: MessageKinds;
  private readonly schedule: CompetingSchedule;
  private salt = 0;

  constructor(random: RandomStream, profile: DesignProfile, schedule: CompetingSchedule) {
    this.random = random;
    this.kinds = sortMessages(profile);
    this.schedule = schedule;
  }

  draw(): PlannedFault[] {
    return this.schedule.contests.flatMap((contest) => {
      // With random delays, any majority can be the first to answer.
      const slow = this.disturb({ late: 100, maxDelay: this.schedule.hop });
      // The earliest fault decides the fate of a message, so the one that hits all messages begins last.
      return [...this.drawFor(contest), inject(contest.at + 1, contest.lasts - 1, ALL_NODES, slow)];
    });
  }

  private drawFor(contest: Contest): PlannedFault[] {
    const { random } = this;
    const sometimes = (): PlannedFault[] => (random.chance(1, 4) ? this.drawAny(contest) : []);
    switch (contest.interruption) {
      case "any-messages":
        return [...this.drawAny(contest), ...sometimes()];
      case "lost-phase":
        return [...this.losePhase(contest), ...sometimes()];
      case "diverted-phases":
        return this.divertPhases(contest);
      case "acceptor-restart":
        // What an acceptor forgets matters only if no other node can make up for it.
        return random.chance(4, 5) ? this.separateRivals(contest) : this.drawAny(contest);
      case "coordinator-restart":
        return [...this.holdCoordinator(contest), ...sometimes()];
      case "restart-after-answer":
      case "stall":
        return sometimes();
    }
  }

  private drawAny(contest: Contest): PlannedFault[] {
    return this.random.pick([
      () => this.loseSome(contest),
      () => this.loseSome(contest),
      () => this.delayLong(contest),
      () => this.delayLong(contest),
      () => this.separateRivals(contest),
      () => this.excludeNode(contest),
    ])();
  }

  /** The requests of one phase are still on their way when their sender has restarted, or never arrive. */
  private holdCoordinator({ at, nodes }: Contest): PlannedFault[] {
    const { random, schedule } = this;
    const rates = { lost: random.pick([0, 50]), late: 100, maxDelay: random.pick([8, 16]) * schedule.hop };
    return [inject(at, 2 * schedule.hop, nodeAt(nodes, 0), this.disturb(rates, this.drawLaterRequest()))];
  }

  /** Each kind of request misses another node, so that the phases of an operation must use different majorities. */
  private divertPhases({ at, nodes }: Contest): PlannedFault[] {
    const { random, schedule } = this;
    const kinds = this.kinds.requests.slice(0, MAX_PHASES);
    // Mostly, the first phase misses a node without a rival, so that this node meets both in their second phases.
    const missed = random.chance(2, 3)
      ? [...nodes.slice(2, 3), ...random.shuffle(nodes.slice(0, 2))]
      : random.shuffle(nodes);
    const lasts = random.between(5, 8) * schedule.hop;
    return kinds.map((message, place) => {
      const rates = { lost: random.pick([50, place === 0 ? 100 : 30]), late: 100, maxDelay: 6 * schedule.hop };
      return inject(at, lasts, nodeAt(missed, place), this.disturb(rates, message));
    });
  }

  /** A message that is lost on one link and late on another lets the phases of an operation reach different majorities. */
  private loseSome({ at, lasts }: Contest): PlannedFault[] {
    const { random } = this;
    const message = random.chance(2, 3) ? this.drawKind() : undefined;
    const rates = message === undefined ? { lost: 15, late: 20 } : { lost: 35, late: 60 };
    return [inject(at, lasts, ALL_NODES, this.disturb({ ...rates, maxDelay: 5 * this.schedule.hop }, message))];
  }

  /** The first phase mostly gets through, because a change that stops there leaves little behind. */
  private losePhase({ at, nodes }: Contest): PlannedFault[] {
    const { random, schedule } = this;
    const on = random.chance(1, 3) ? nodeAt(nodes, 0) : ALL_NODES;
    const maxDelay = random.pick([30 * schedule.hop, BEYOND_TIMEOUTS]);
    // With five nodes, a minority may have more than the coordinator.
    const share = random.pick([nodes.length > 3 ? 70 : 100, 100, 70]);
    const rates = random.chance(2, 3) ? { lost: share } : { late: share, maxDelay };
    return [inject(at, random.between(4, 6) * schedule.hop, on, this.disturb(rates, this.drawLaterRequest()))];
  }

  /** Messages or their copies arrive during later operations, or after their sender has given up or restarted. */
  private delayLong({ at, lasts }: Contest): PlannedFault[] {
    const { random, schedule } = this;
    const maxDelay = random.pick([8 * schedule.hop, 2 * lasts, BEYOND_TIMEOUTS]);
    const rates = random.pick([{ late: 40 }, { late: 40, repeated: 100 }]);
    return [inject(at, lasts, ALL_NODES, this.disturb({ ...rates, maxDelay }, this.drawKind()))];
  }

  /** The first two rivals do not hear each other, so only the other nodes can tell them apart. */
  private separateRivals({ at, nodes }: Contest): PlannedFault[] {
    const lasts = this.random.between(6, 14) * this.schedule.hop;
    if (nodes.length > 3) return [inject(at, lasts, nodeAt(nodes, 2), { kind: "partition", shape: "bridge" })];
    return [inject(at, lasts, { ...nodeAt(nodes, 0), and: nodeAt(nodes, 1) }, BETWEEN)];
  }

  /** One node misses the contest, and keeps what it knew before. A partition would only delay what connections carry. */
  private excludeNode({ at, nodes }: Contest): PlannedFault[] {
    const { random, schedule } = this;
    const on = nodeAt(nodes, random.chance(2, 3) ? nodes.length - 1 : random.below(nodes.length));
    return [inject(at, random.between(4, 14) * schedule.hop, on, this.disturb({ lost: 100 }))];
  }

  /** Prefers requests, because they decide what the nodes store. */
  private drawKind(): string {
    const { random, kinds } = this;
    return random.pick(random.chance(4, 5) ? kinds.requests : kinds.replies);
  }

  private drawLaterRequest(): string {
    const { random, kinds } = this;
    return random.chance(2, 3) && kinds.requests.length > 1 ? random.pick(kinds.requests.slice(1)) : this.drawKind();
  }

  private disturb(rates: MessageRates, message?: string): Fault {
    return { ...disturbMessages(rates, message), salt: this.salt++ };
  }
}
