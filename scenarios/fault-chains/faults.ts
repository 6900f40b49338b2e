/** Draws the faults and actions of scenario `fault-chains`. */

import { ANY_MESSAGE, type Step, type Trigger } from "../../runs/faults/trigger.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import { drawAddedFault, listAddedKinds } from "../checklist/added-fault-items.ts";
import type { Timing } from "../checklist/course.ts";
import type { ClusterCourse } from "../checklist/replication/cluster-course.ts";
import { KILL, measureRestart, POWER_LOSS, RESET, slowSyncs } from "../checklist/replication/failures.ts";
import { findTakeover, type Member } from "../checklist/replication/members.ts";
import type { Duration, Fault, FaultSubject, RandomStream } from "../kit.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { ALWAYS, anyOf, BETWEEN, FROM_NODES, PRIMARY } from "../schedules/schedule.ts";

/** A kill after which the node is back before the others can notice. */
const RESTART: Fault = { kind: "kill" };
const SENT: Step = { message: ANY_MESSAGE, edge: "sent" };
/** A sync after a long pause shows an unusual step also in a protocol whose messages have no names. */
const AWAITED_STEPS: readonly Step[] = [
  SENT,
  SENT,
  SENT,
  { message: ANY_MESSAGE, edge: "delivered" },
  { call: "fsync", edge: "ends" },
];
/** A kind of step is rare until the cluster has taken it this often in a run. */
const RARE_COUNT = 8;

export class ChainFaults {
  private readonly cluster: ClusterCourse;
  private readonly random: RandomStream;
  private readonly length: Duration;
  /** Each run has only a few kinds, so that the same ones meet each other in many orders. */
  private readonly faults: readonly Fault[];
  private readonly actions: readonly string[];
  /** The faults with which a chain may end. */
  private readonly endings: readonly Fault[];
  /** The node that the faults of the present chain prefer to strike, or to spare. */
  private focus: Member;

  constructor(cluster: ClusterCourse, length: Duration) {
    const { random, design } = cluster.course;
    this.cluster = cluster;
    this.random = random;
    this.length = length;
    this.focus = cluster.chooseReplica();
    this.faults = random.shuffle(this.keepTolerated(this.listFaults())).slice(0, random.between(2, 5));
    this.actions = random.chance(1, 2) ? listSafeActions(design) : [];
    // What a follower lacks harms a client only once the leader has failed. Without a leader, any quorum may show it.
    this.endings = cluster.leadership === "none" && random.chance(1, 2) ? [] : this.keepTolerated([KILL, FROM_NODES]);
  }

  /** Begins now with some faults and actions. Further faults, and the leader's failure, wait for what those cause. */
  addChain(): void {
    const { cluster, random, length, faults, endings } = this;
    const { now: from } = cluster.course;
    const until = from + length;
    this.focus = cluster.chooseReplica();
    const drawSome = (min: number, max: number): Fault[] =>
      faults.length === 0 ? [] : Array.from({ length: random.between(min, max) }, () => random.pick(faults));
    for (const fault of drawSome(1, 3)) this.addFault(fault, from + (random.chance(1, 4) ? this.drawLength() : 0));
    this.addActions(from);
    for (const fault of drawSome(0, 2))
      this.addFault(fault, from + random.pick([0, random.below(length)]), { trigger: this.drawTrigger(), until });
    if (endings.length === 0) return;
    const [at, lasts] = [from + random.below(Math.floor(length / 2)), Math.floor((2 * length) / 3)];
    const timing = { trigger: this.drawTrigger(), until: until + lasts };
    cluster.strike(at, lasts, cluster.chooseLeader(), random.pick(endings), timing);
  }

  /** Slow links give each step of a protocol its own moment. A late message arrives in a later round than its own. */
  delayMessagesSince(from: Duration): void {
    const { cluster, random } = this;
    const { course } = cluster;
    cluster.slowLinks(from, course.now);
    const rates = random.pick([
      { late: ALWAYS / 4, maxDelay: cluster.failovers(0.15) },
      { late: ALWAYS / 10, maxDelay: cluster.failovers(0.4) },
      { late: ALWAYS / 25, maxDelay: cluster.failovers(1) },
    ]);
    // In a cluster with a leader, long delays mostly cause elections, which the other faults cause too.
    const isCalm = cluster.leadership !== "none" && random.chance(2, 3);
    for (const fault of isCalm ? [] : this.keepTolerated([{ kind: "unreliable-messages", ...rates }]))
      cluster.strike(from, course.now - from, course.stores, fault);
  }

  private listFaults(): Fault[] {
    const { cluster, random, length } = this;
    const { messages, design } = cluster.subject;
    const ofKind = messages.length > 0 && random.chance(2, 3) && { message: random.pick(messages) };
    const unreliable = { kind: "unreliable-messages", ...ofKind, maxDelay: this.drawLength() } as const;
    return [
      KILL,
      RESTART,
      POWER_LOSS,
      FROM_NODES,
      BETWEEN,
      RESET,
      { kind: "partition", shape: random.pick(["incoming", "outgoing"] as const) },
      { kind: "pause" },
      { kind: "disk-stall" },
      slowSyncs(cluster.approach),
      { kind: "slow-link", latency: Math.floor(length / random.pick([2, 10, 10])), to: "servers" },
      { ...unreliable, late: ALWAYS / random.pick([1, 2]) },
      { ...unreliable, lost: ALWAYS / random.pick([1, 4]), repeated: ALWAYS / 2 },
      ...listAddedKinds(design).map((kind) => drawAddedFault(random, kind)),
    ];
  }

  private keepTolerated(faults: readonly Fault[]): Fault[] {
    return faults.filter(({ kind }) => toleratesKind(this.cluster.course.design.faultModel, kind));
  }

  private addFault(fault: Fault, at: Duration, { trigger, until }: Timing = {}): void {
    const { cluster, random } = this;
    const { approach } = cluster;
    const on = fault === BETWEEN ? { ...cluster.chooseLeader(), and: this.drawNode() } : this.drawSubject();
    const lasts = fault === RESTART || fault === POWER_LOSS ? measureRestart(cluster) : this.drawLength();
    if (trigger !== undefined && until !== undefined) {
      const there = fault !== BETWEEN && random.chance(1, 2);
      return cluster.strike(at, lasts, on, fault, { trigger: { ...trigger, there }, until });
    }
    // A power loss differs from a kill only if the disk is still syncing.
    for (const slow of fault === POWER_LOSS ? this.keepTolerated([slowSyncs(approach)]) : [])
      cluster.strike(at - approach, approach + 1, on, slow);
    cluster.strike(at, lasts, on, fault);
  }

  /** Several actions go to one node, because one action often undoes or needs another, as `add` needs `remove`. */
  private addActions(from: Duration): void {
    const { cluster, random, actions } = this;
    if (actions.length === 0) return;
    let at = from;
    for (const action of random.shuffle(actions).slice(0, random.between(1, actions.length))) {
      at += drawTime(random, cluster.hop, Math.floor(this.length / 5));
      cluster.strike(at, 0, this.focus.subject, { kind: "operator", action });
    }
  }

  private drawNode(): FaultSubject {
    return this.random.pick(this.cluster.servers).subject;
  }

  private drawSubject(): FaultSubject {
    const { cluster, random } = this;
    const { subject: focus } = this.focus;
    const count = cluster.servers.length - 1;
    const byPlace = [focus, focus, this.drawNode(), { ...focus, choice: focus.choice + 1, count }];
    const byRole: FaultSubject[] = [PRIMARY, PRIMARY, anyOf(random, "replica"), { role: "replica", choice: 0, count }];
    return random.pick(cluster.leadership === "none" ? [...byPlace, this.drawNode()] : [...byPlace, ...byRole]);
  }

  private drawLength(): Duration {
    return drawTime(this.random, Math.ceil(this.length / 25), Math.floor((2 * this.length) / 3));
  }

  private drawTrigger(): Trigger {
    const { cluster, random } = this;
    const { course, hop, subject } = cluster;
    const delay = random.pick([0, 1, 3, 6, 12]) * Math.floor(hop / 2);
    const timing = { nth: 1, by: course.stores, ...(delay > 0 && { delay }) };
    const takeover = findTakeover(subject);
    if (takeover !== undefined && random.chance(1, 8)) return { step: takeover, ...timing };
    const step = random.pick(AWAITED_STEPS);
    const kinds = "message" in step && random.pick([{ maxCount: RARE_COUNT, oneIn: 2 }, { oneIn: 4 }]);
    return { step, unusual: { quiet: Math.floor(this.length / 5), ...kinds, salt: random.below(1_000) }, ...timing };
  }
}

/** Short and long times are equally likely. */
function drawTime(random: RandomStream, least: Duration, most: Duration): Duration {
  const starts = [least];
  for (let start = 2 * least; start < most; start *= 2) starts.push(start);
  const start = random.pick(starts);
  return random.between(start, Math.max(start, Math.min(most, 2 * start)));
}
