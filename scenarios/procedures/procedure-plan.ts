/** Builds the tiny plan that brings a cluster into a state and begins one procedure there. */

import type { DrawnPlan } from "../../runs/scenario.ts";
import { limitedCluster, PlanBuilder } from "../definition/plan-builder.ts";
import { ALL_NODES, machines } from "../kit.ts";
import type { ClusterConfig, Duration, FaultSubject, RandomStream } from "../kit.ts";
import { FROM_NODES, KILL, POWER_LOSS, PRIMARY, RESET } from "../schedules/schedule.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { measureMoment, paceOfFailover } from "../profile/pace.ts";
import { ProcedureClients, type Probers } from "./clients.ts";
import type { Occasion, Situation } from "./procedure.ts";

/** After an outage of this many failovers, the other nodes have acted on it. */
export const OUTAGE = 2;
/** After this many, a successor has mostly just taken over. */
const JUST_REPLACED = 1.25;
/** A primary may keep its log for a replica until it has noticed the absence, which takes this many failovers. */
const LONG_ABSENCE = 4;
/** The nodes beyond this number wait to be added, in a design whose members can change. */
const FOUNDERS = 3;
/** All runs share their chances, so that each begins with the same primary as the run in which its step was learnt. */
const CHANCE_SEED = 1;

export function nodeAt(place: number): FaultSubject {
  return { role: "node", choice: place };
}

export class ProcedurePlan extends PlanBuilder {
  readonly situation: Situation;
  readonly users: ProcedureClients;
  readonly moment: Duration;
  /** The places of the nodes that belong to the cluster from the start. */
  readonly members: readonly number[];
  /** The place of the node that waits to be added, if the design has one. */
  readonly spare: number | undefined;
  /** When the procedure begins. */
  readonly begins: Duration;
  /** When the node returns that the state has taken away. A procedure may wait for it. */
  readonly whole: Duration;
  /** The time of the next event, counted from when the cluster is ready. */
  now: Duration;
  private readonly cluster: ClusterConfig;

  /** @param random decides what clients do */
  constructor(
    design: ProfiledDesign,
    profile: DesignProfile,
    situation: Situation,
    random: RandomStream,
    probers: Probers,
  ) {
    super(design, paceOfFailover(profile));
    const hasSpare = design.actions?.some(({ members }) => members !== undefined) === true;
    this.situation = situation;
    this.cluster = { replicas: hasSpare ? FOUNDERS : 2, engine: {}, settings: hasSpare ? { founders: FOUNDERS } : {} };
    const nodes = design.place?.(this.cluster).nodes.length ?? profile.nodes;
    this.spare = nodes > profile.nodes ? nodes - 1 : undefined;
    this.members = Array.from({ length: Math.min(nodes, profile.nodes) }, (_, place) => place);
    this.moment = measureMoment(profile.storage);
    this.users = new ProcedureClients(this, this.moment, random, probers);
    this.now = this.users.warmUp();
    const from = this.now;
    const absent = this.enterState();
    this.begin(situation.occasion);
    this.begins = this.now;
    const lags = situation.state === "subject-lags";
    this.whole = this.begins + (absent === undefined ? 0 : lags ? this.moment : this.failovers(OUTAGE));
    if (absent !== undefined && lags) this.disconnect(from, this.whole - from, nodeAt(absent));
    else if (absent !== undefined) this.takeAway(from, this.whole - from, nodeAt(absent));
  }

  /** Returns the members besides some, beginning with the replicas. */
  listOthers(...places: readonly number[]): number[] {
    const { primary } = this.situation;
    const others = this.members.filter((place) => !places.includes(place));
    return [...others.filter((place) => place !== primary), ...others.filter((place) => place === primary)];
  }

  /** Takes a node away, so that it receives nothing of what was sent meanwhile. */
  takeAway(at: Duration, lasts: Duration, on: FaultSubject): void {
    if (this.tolerates(KILL)) this.inject(at, lasts, on, KILL);
    else this.disconnect(at, lasts, on);
  }

  /** Like {@link takeAway}, but the node keeps its memory and its clients. */
  disconnect(at: Duration, lasts: Duration, on: FaultSubject): void {
    this.inject(at, lasts, on, FROM_NODES);
    this.inject(at + lasts - 1, 0, on, RESET);
  }

  /** Plans what leads to a procedure, and leaves the schedule at the time at which that procedure begins. */
  begin(occasion: Occasion): void {
    const { now, moment, users } = this;
    const subject = nodeAt(occasion.subject);
    switch (occasion.kind) {
      case "change":
        return users.changeEachKind(now);
      case "action":
        users.changeInFlight(now);
        return this.act(occasion.action, occasion.subject);
      case "failover":
        users.changeInFlight(now);
        return this.takeAway(now, this.failovers(OUTAGE + 1), PRIMARY);
      case "restart":
        users.changeInFlight(now);
        this.now += moment;
        return this.inject(now, moment, ALL_NODES, this.tolerates(POWER_LOSS) ? POWER_LOSS : KILL);
      case "catch-up":
        this.now += occasion.hasSmallLimits ? this.failovers(LONG_ABSENCE) : 2 * moment;
        users.changeData(now + moment);
        if (occasion.hasSmallLimits) users.changeData(this.now - this.pace);
        return this.takeAway(now, this.now - now, subject);
      case "rejoin":
        return this.diverge(occasion);
    }
  }

  act(action: string, subject: number): void {
    this.inject(this.now, 0, nodeAt(subject), { kind: "operator", action });
  }

  /** @param core chooses the nodes that must make progress in the end */
  finish(core: number, rest: boolean): DrawnPlan {
    this.users.finish(this.now);
    return this.build({
      ...machines("nvme"),
      ...limitedCluster(this.design, this.cluster, this.situation.occasion.hasSmallLimits),
      healing: { notBefore: this.now, after: this.now + this.failovers(10), core, rest },
      chanceSeed: CHANCE_SEED,
    });
  }

  /** Returns the node that must be away from the present time of the schedule on, if the state needs one. */
  private enterState(): number | undefined {
    const { now, moment } = this;
    const { state, occasion } = this.situation;
    if (state === "healthy") return undefined;
    if (state === "after-failover") {
      this.takeAway(now, this.failovers(JUST_REPLACED), PRIMARY);
      this.now += this.failovers(JUST_REPLACED) + moment;
      return undefined;
    }
    this.users.changeData(now + moment);
    this.now += 2 * moment;
    return state === "bare-quorum" ? this.listOthers(occasion.subject)[0] : occasion.subject;
  }

  /** The primary takes changes that reach no other node. It returns when its successor has taken others. */
  private diverge({ subject, hasSmallLimits }: Occasion): void {
    const { now, moment, users } = this;
    const away = this.failovers(OUTAGE + 1);
    // A machine still sends what a dead process has left in its sockets, so the node is cut off before its kill.
    this.disconnect(now, away, nodeAt(subject));
    if (!hasSmallLimits) this.inject(now + moment, away - moment, nodeAt(subject), KILL);
    users.changeAtOnce(now + 1);
    users.changeData(now + this.failovers(OUTAGE));
    this.now += away;
  }
}
