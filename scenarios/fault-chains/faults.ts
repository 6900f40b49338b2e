/** Draws the faults and actions of scenario `fault-chains`. Each run has only a few kinds, so that those meet in many orders. */

import { ANY_MESSAGE, type Step, type Trigger } from "../../runs/faults/trigger.ts";
import { restartsCheaply } from "../../topologies/definition/real-program.ts";
import { drawAddedFault, listAddedKinds } from "../checklist/added-fault-items.ts";
import type { ClusterPlan } from "../checklist/replication/cluster-plan.ts";
import * as failures from "../checklist/replication/failures.ts";
import { measureRestart, slowSyncs, type Failure } from "../checklist/replication/failures.ts";
import { findTakeover } from "../checklist/replication/members.ts";
import type { Duration, Fault, FaultSubject, RandomStream } from "../kit.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { ALWAYS, anyOf, FROM_NODES, KILL, POWER_LOSS, RESET, SYNCED } from "../schedules/schedule.ts";

/** The lengths of a round, in failovers. Without a leader, no operation has to wait for an election. */
const LENGTHS = { withLeader: [1.25, 1.5, 2], withoutLeader: [0.25, 0.5, 1] } as const;
const MESSAGE_STEPS: readonly Step[] = [
  { message: ANY_MESSAGE, edge: "sent" },
  { message: ANY_MESSAGE, edge: "delivered" },
];

/** Who is away for a round. */
type Victim = "leader" | "follower" | "node" | "pair";
const VICTIMS: readonly Victim[] = ["leader", "leader", "leader", "follower", "node", "pair", "pair"];

export class ChainFaults {
  private readonly cluster: ClusterPlan;
  private readonly random: RandomStream;
  private readonly length: Duration;
  private readonly victims: readonly Victim[];
  private readonly absences: readonly Failure[];
  /** The faults that wait for a step. */
  private readonly interruptions: readonly Fault[];
  /** The faults that hit another node for a part of a round. */
  private readonly disturbances: readonly Fault[];
  private readonly actions: readonly string[];
  /** Of four rounds, so many have each of these. */
  private readonly inFour: Readonly<Record<"action" | "interruption" | "disturbance", number>>;

  constructor(cluster: ClusterPlan) {
    const { random, design } = cluster.builder;
    const drawSome = <Kind>(all: readonly Kind[], min: number, max: number): Kind[] =>
      random.shuffle(all).slice(0, random.between(min, max));
    this.cluster = cluster;
    this.random = random;
    this.length = cluster.failovers(
      random.pick(LENGTHS[cluster.leadership === "none" ? "withoutLeader" : "withLeader"]),
    );
    this.victims = drawSome(VICTIMS, 1, 3);
    this.absences = drawSome(failures.keepTolerated(cluster.subject, this.listAbsences()), 2, 3);
    this.interruptions = drawSome(this.keepTolerated([KILL, KILL, POWER_LOSS, FROM_NODES, FROM_NODES]), 2, 2);
    this.disturbances = drawSome(this.keepTolerated(this.listDisturbances()), 1, 2);
    this.actions = drawSome(listSafeActions(design), 1, Math.max(1, design.actions?.length ?? 0));
    this.inFour = {
      action: this.actions.length === 0 ? 0 : random.pick([0, 1, 2, 2]),
      interruption: this.interruptions.length === 0 ? 0 : random.pick([0, 2, 3, 4]),
      disturbance:
        this.disturbances.length === 0 ? 0 : random.pick(cluster.leadership === "none" ? [2, 4, 4] : [0, 0, 1, 2]),
    };
  }

  /** Plans a round that begins at the present time of the schedule, and returns its length. */
  addRound(): Duration {
    const { random, inFour } = this;
    const isInterrupted = random.chance(inFour.interruption, 4);
    const length = random.chance(inFour.action, 4) ? this.addAction(isInterrupted) : this.addAbsence(isInterrupted);
    if (random.chance(inFour.disturbance, 4)) this.disturb(length);
    return length;
  }

  /** Slow links give each step of a protocol its own moment. A late message arrives in a later round than its own. */
  delayMessagesSince(from: Duration): void {
    const { cluster, random } = this;
    const { builder } = cluster;
    cluster.slowLinks(from, builder.now);
    const rates = random.pick([
      { late: ALWAYS / 4, maxDelay: cluster.failovers(0.15) },
      { late: ALWAYS / 10, maxDelay: cluster.failovers(0.4) },
      { late: ALWAYS / 25, maxDelay: cluster.failovers(1) },
    ]);
    // In a cluster with a leader, long delays mostly cause elections, which the other faults cause too.
    const isFaultFree = cluster.leadership !== "none" && random.chance(5, 6);
    for (const fault of isFaultFree ? [] : this.keepTolerated([{ kind: "unreliable-messages", ...rates }]))
      cluster.builder.inject(from, builder.now - from, builder.stores, fault);
  }

  private listAbsences(): Failure[] {
    const { KILLED, CUT_OFF, DISCONNECTED, PAUSED, POWER_LOST_BEFORE_SYNC, CUT_OFF_THEN_KILLED } = failures;
    const { ANSWERED_LATE, UNHEARD, DEAF, RESTARTED, RESTARTED_BEFORE_SYNC, cutLinkTo } = failures;
    // Without a leader, quorums change with every operation, but only while all nodes are there.
    if (this.cluster.leadership === "none")
      return [
        RESTARTED,
        RESTARTED,
        RESTARTED_BEFORE_SYNC,
        RESTARTED_BEFORE_SYNC,
        KILLED,
        CUT_OFF,
        PAUSED,
        cutLinkTo(this.drawNode()),
      ];
    const kills = restartsCheaply(this.cluster.builder.design) ? [KILLED, KILLED, KILLED] : [KILLED];
    const usual = [...kills, CUT_OFF, CUT_OFF, DISCONNECTED, PAUSED, POWER_LOST_BEFORE_SYNC];
    return [
      ...usual,
      CUT_OFF_THEN_KILLED,
      ANSWERED_LATE,
      this.random.pick([UNHEARD, DEAF, cutLinkTo(this.drawNode())]),
    ];
  }

  private listDisturbances(): Fault[] {
    const { cluster, random, length } = this;
    const { messages, design } = cluster.subject;
    const ofKind = messages.length > 0 && random.chance(2, 3) && { message: random.pick(messages) };
    const unreliable = {
      kind: "unreliable-messages",
      ...ofKind,
      maxDelay: random.between(cluster.hop, length),
    } as const;
    return [
      KILL,
      FROM_NODES,
      RESET,
      { kind: "pause" },
      { kind: "disk-stall" },
      slowSyncs(cluster.approach),
      { kind: "slow-link", latency: Math.floor(length / random.pick([2, 10])), to: "servers" },
      { ...unreliable, late: ALWAYS / random.pick([1, 2]) },
      { ...unreliable, lost: ALWAYS / random.pick([1, 4]), repeated: ALWAYS / 2 },
      ...listAddedKinds(design).map((kind) => drawAddedFault(random, kind)),
    ];
  }

  private keepTolerated(faults: readonly Fault[]): Fault[] {
    return faults.filter((fault) => this.cluster.builder.tolerates(fault));
  }

  private addAbsence(isInterrupted: boolean): Duration {
    const { cluster, random, absences } = this;
    const { now } = cluster.builder;
    const victim = random.pick(this.victims);
    // Nobody has to take over from a follower, so a short absence lets it lag just as well.
    const length = Math.floor(this.length / (random.chance(victim === "follower" ? 3 : 1, 6) ? 3 : 1));
    if (absences.length > 0) random.pick(absences).inject(cluster, this.address(victim), length);
    if (isInterrupted) this.interrupt(now, now + length, this.drawStepOfRecovery());
    return length;
  }

  /** The nodes of the previous round get a moment to return, because most actions need them. */
  private addAction(isInterrupted: boolean): Duration {
    const { cluster, random } = this;
    const { now } = cluster.builder;
    const pause = cluster.failovers(0.25);
    const length = pause + (isInterrupted ? Math.floor(this.length / 2) : cluster.approach);
    const fault: Fault = { kind: "operator", action: random.pick(this.actions) };
    cluster.builder.inject(now + pause, 0, cluster.chooseReplica().subject, fault);
    if (isInterrupted) this.interrupt(now + pause, now + length, this.drawUnusualMessage());
    return length;
  }

  /** Hits the leader, or the node that takes a step, for the rest of the round or for a restart. */
  private interrupt(at: Duration, until: Duration, trigger: Trigger): void {
    const { cluster, random } = this;
    const isSync = "call" in trigger.step;
    const crashes = this.interruptions.filter((each) => each !== FROM_NODES);
    const fault = random.pick(isSync && crashes.length > 0 ? crashes : this.interruptions);
    const isBrief = fault !== FROM_NODES && random.chance(cluster.leadership === "none" ? 3 : 1, 4);
    const timing = { trigger: { ...trigger, there: random.chance(isSync ? 3 : 1, 4) }, until };
    cluster.builder.inject(at, isBrief ? measureRestart(cluster) : until - at, cluster.chooseLeader(), fault, timing);
  }

  /** The fault may outlast its round, so that two nodes lag by different amounts. */
  private disturb(length: Duration): void {
    const { cluster, random } = this;
    const lasts = random.between(cluster.hop, Math.floor(this.length * random.pick([0.1, 0.5, 2])) + cluster.hop);
    cluster.builder.inject(
      cluster.builder.now + random.pick([0, random.below(length)]),
      lasts,
      this.drawNode(),
      random.pick(this.disturbances),
    );
  }

  /** Counts steps instead of time, so that each of the first steps after a takeover or a return has the same chance. */
  private drawStepOfRecovery(): Trigger {
    const { cluster, random } = this;
    const takeover = findTakeover(cluster.subject);
    const after = takeover !== undefined && random.chance(3, 4) && { after: takeover };
    if (random.chance(1, 2)) return { ...this.drawUnusualMessage(), ...after };
    return { step: SYNCED, nth: random.pick([1, 1, 1, 2, 2, 3, 5]), by: cluster.builder.stores, ...after };
  }

  private drawUnusualMessage(): Trigger {
    const { cluster, random } = this;
    const unusual = { quiet: cluster.failovers(0.4) };
    return { step: random.pick(MESSAGE_STEPS), unusual, nth: random.between(1, 8), by: cluster.builder.stores };
  }

  private address(victim: Victim): FaultSubject {
    const { cluster, random } = this;
    if (victim === "leader") return cluster.chooseLeader();
    if (victim === "follower" && cluster.leadership !== "none") return anyOf(random, "replica");
    const [one, other] = random.shuffle(cluster.servers).map(({ subject }) => subject) as [FaultSubject, FaultSubject];
    return victim === "pair" && cluster.servers.length > 3 ? { ...one, and: other } : one;
  }

  private drawNode(): FaultSubject {
    return this.random.pick(this.cluster.servers).subject;
  }
}
