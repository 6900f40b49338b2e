/** Builds the plan of an item of replication from rounds, because one start of a cluster can serve several questions. */

import { chooseSmallestSettings } from "../../../runs/plans/drawn-settings.ts";
import { toleratesKind } from "../../../topologies/definition/fault-model.ts";
import { SECOND, type Duration, type FaultSubject } from "../../kit.ts";
import { PRIMARY } from "../../schedules/schedule.ts";
import type { ItemPlan, KeyRead } from "../item-plan.ts";
import type { Timing } from "../../definition/plan-builder.ts";
import type { Subject } from "../item.ts";
import type { WatchedChange } from "./changes.ts";
import {
  findLeadership,
  findTakeover,
  listMembers,
  pickInTurn,
  type Leadership,
  type Member,
  type Members,
} from "./members.ts";
import { Watchers } from "./watchers.ts";

/** After an outage of this many failovers, the other nodes have acted on it. */
export const LONG_OUTAGE = 3;
/** After this many, a successor has mostly taken over, and the former leader has not given up its clients yet. */
export const SHORT_OUTAGE = 1.5;
/** Clients outlast the longest outage, and the time that connections then need to recover. */
const CLIENT_TIMEOUT = LONG_OUTAGE + 2;
/** Slow links give each step of a protocol its own moment. They stay far below the timeouts that a failover shows. */
const HOPS_PER_FAILOVER = 100;
/** Within this many hops before a fault, a change can be acknowledged, and then be read. */
const HOPS_OF_APPROACH = 12;
/** A round begins with up to this many writes of old values. */
const PREPARATIONS = 24;

export class ClusterPlan implements Members {
  readonly builder: ItemPlan;
  readonly subject: Subject;
  readonly replicas: readonly Member[];
  readonly servers: readonly Member[];
  readonly leadership: Leadership;
  readonly watchers: Watchers;
  /** The time that a message takes while the links are slow. */
  readonly hop: Duration;
  /** The time before a fault in which clients begin the operations that it meets. */
  readonly approach: Duration;
  /** The time that the cluster needs to get over the loss of a node. */
  private readonly pace: Duration;
  private firstChangeOfRound = 0;
  private turn: number;

  constructor(builder: ItemPlan, subject: Subject) {
    const { replicas, servers } = listMembers(subject);
    this.builder = builder;
    this.subject = subject;
    this.replicas = replicas;
    this.servers = servers;
    this.leadership = findLeadership(subject);
    this.watchers = new Watchers(builder, replicas);
    // Unless the profile has seen a takeover, it may have measured no failover. The default timeout of a call stands in.
    this.pace = this.seesTakeovers ? builder.pace : Math.max(builder.pace, SECOND);
    this.hop = Math.max(builder.period, Math.floor(this.pace / HOPS_PER_FAILOVER));
    this.approach = HOPS_OF_APPROACH * this.hop;
    this.turn = builder.random.below(replicas.length);
  }

  /** Call this before the first step. Clients then wait for longer than any outage lasts. */
  useWatchers(): void {
    const { builder } = this;
    builder.timeout = Math.max(builder.timeout, this.failovers(CLIENT_TIMEOUT));
    builder.sharesMachine = true;
  }

  /** The changes that were planned since the round began. */
  get changesOfRound(): readonly WatchedChange[] {
    return this.watchers.planned.slice(this.firstChangeOfRound);
  }

  /** Whether a run can tell when a node takes over. */
  get seesTakeovers(): boolean {
    return findTakeover(this.subject) !== undefined;
  }

  /** Returns the time of so many failovers. */
  failovers(count: number): Duration {
    return Math.floor(count * this.pace);
  }

  /** Small limits let logs be trimmed and snapshots be sent within a few writes. */
  useSmallestSettings(): void {
    const settings = chooseSmallestSettings(this.subject.design);
    if (settings.drawn.length > 0) this.builder.settings = settings;
  }

  /** Returns each replica in turn. */
  chooseReplica(): Member {
    return pickInTurn(this.replicas, this.turn++);
  }

  /** Returns the leader, or each replica in turn if the cluster has none. */
  chooseLeader(): FaultSubject {
    return this.leadership === "none" ? this.chooseReplica().subject : PRIMARY;
  }

  listOthers(member: Member): Member[] {
    return this.replicas.filter((other) => other !== member);
  }

  /** Returns whether the design tolerates slow links. */
  slowLinks(from: Duration, until: Duration, timing?: Timing): boolean {
    if (!toleratesKind(this.subject.design.faultModel, "slow-link")) return false;
    this.builder.inject(
      from,
      until - from,
      this.builder.stores,
      { kind: "slow-link", latency: this.hop, to: "servers" },
      timing,
    );
    return true;
  }

  /** Leaves time to write the old values of the round's changes, and for the changes that begin before its first fault. */
  beginRound(): void {
    const { builder, watchers } = this;
    this.firstChangeOfRound = watchers.planned.length;
    watchers.prepareAt(builder.now);
    builder.now += PREPARATIONS * builder.period + this.approach;
  }

  /** Waits until the cluster has settled, and reads the round's changes at every node. */
  endRound(members = this.replicas): void {
    const { builder, changesOfRound } = this;
    builder.awaitChange(this.failovers(SHORT_OUTAGE));
    this.readBack(members, changesOfRound);
  }

  readBack(members: readonly Member[], changes: readonly KeyRead[]): void {
    const { builder } = this;
    this.watchers.readBack(builder.now, members, changes);
    builder.now += members.length * changes.length * builder.period;
  }

  /**
   * Watches every node through an outage that begins now: with changes under way, at its beginning, at the first moment
   * of a successor, and at its end. Leaves the schedule at that end.
   */
  watchOutage(lasts: Duration): void {
    const { builder, watchers, hop } = this;
    const [from, until] = [builder.now, builder.now + lasts];
    this.slowLinks(from - this.approach, until - this.approach);
    const exposed = watchers.expose(from - this.approach + 1, hop);
    const inFlight = watchers.changeUntil(from, hop);
    watchers.probe(from + hop);
    if (this.seesTakeovers) watchers.meetSuccessor(from, until, inFlight.slice(0, Math.ceil(inFlight.length / 2)));
    if (!this.seesTakeovers) watchers.compete(from + this.failovers(0.25), hop);
    // The failed node may have the only copy of a change, and would hide that once it is back.
    for (const watched of [...exposed, ...inFlight])
      watchers.readBack(from + Math.floor((2 * lasts) / 3), [this.chooseReplica()], [watched]);
    // By now, a leader that has lost its replicas may have gone on without them.
    if (!this.seesTakeovers || lasts > this.failovers(2)) watchers.probe(from + Math.floor((3 * lasts) / 4));
    builder.now = until;
  }
}
