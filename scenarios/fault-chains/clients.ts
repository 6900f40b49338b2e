/**
 * Draws what clients do in scenario `fault-chains`. A run costs what its messages cost, and its end reads every key, so a
 * round has few operations, mostly on one shared key. That key shows changes that overtake each other, and stale reads. A
 * key of its own shows the loss of a change that a later one would hide.
 */

import type { WatchedChange } from "../checklist/replication/changes.ts";
import type { ClusterPlan } from "../checklist/replication/cluster-plan.ts";
import type { Duration } from "../kit.ts";

/** The first changes of a round begin up to this many messages before its fault, which meets each at another step. */
const HOPS_BEFORE_FAULT = 5;
/** Many changes of unknown outcome would make the check of one key's history slow. */
const CHANGES_PER_KEY = 24;
/** The end of a run reads every key, but at one node only. This many keys are read at every node. */
const COMPARED_KEYS = 10;

export class ChainClients {
  private readonly cluster: ClusterPlan;
  /** Of eight changes, this many have a key of their own. */
  private readonly ownInEight: number;
  /** Of four successors, this many get a change at once. Some mistakes need a leader that has written nothing. */
  private readonly changedInFour: number;
  private readonly changesInFlight: number;
  private readonly isCumulative: boolean;
  private createRival: () => WatchedChange;
  /** The first change of each shared key. */
  private readonly shared: WatchedChange[] = [];
  private readonly own: WatchedChange[] = [];
  private changesLeft = 0;

  constructor(cluster: ClusterPlan) {
    const { random } = cluster.builder;
    this.cluster = cluster;
    this.ownInEight = random.pick([0, 1, 2, 4]);
    this.changedInFour = random.pick([1, 3, 4]);
    this.changesInFlight = random.pick([1, 1, 3]);
    this.isCumulative = random.chance(1, 2);
    this.createRival = () => cluster.watchers.changes.createNext();
  }

  /** Plans the clients of a round that begins at the present time of the schedule. */
  watchRound(length: Duration): void {
    const { cluster } = this;
    const { builder, watchers, replicas, hop } = cluster;
    const { random, now: from } = builder;
    const earlier = watchers.planned.slice(-2);
    if (this.changesLeft <= 0) this.beginKey();
    const drawStart = (): Duration => from - random.below(HOPS_BEFORE_FAULT * hop);
    const inFlight = Array.from({ length: this.changesInFlight }, () =>
      watchers.change(drawStart(), random.pick(replicas), this.createChange()),
    );
    if (cluster.seesTakeovers) this.watchTakeover(from, from + length, random.pick(inFlight));
    else this.compete(drawStart(), from + Math.floor(length / 2));
    const late = from + length - random.between(Math.floor(length / 5), Math.floor((2 * length) / 5));
    if (random.chance(3, 4)) watchers.changeAndRead(late, random.pick(replicas), this.createChange());
    watchers.readBack(from + random.below(length), [random.pick(replicas)], [random.pick([...inFlight, ...earlier])]);
  }

  compareReplicas(): void {
    const { cluster } = this;
    const { random } = cluster.builder;
    const half = random.shuffle(this.shared).slice(0, COMPARED_KEYS / 2);
    cluster.readBack(cluster.replicas, [...half, ...random.shuffle(this.own)].slice(0, COMPARED_KEYS));
  }

  private watchTakeover(from: Duration, until: Duration, latest: WatchedChange): void {
    const { builder, watchers, hop } = this.cluster;
    const { random } = builder;
    const asked = random.chance(1, 4) ? latest : undefined;
    if (random.chance(1, 2)) watchers.askLeader(from + random.below(hop), until, this.createChange(), asked);
    watchers.readAtSuccessor(from, until, latest);
    if (random.chance(this.changedInFour, 4))
      watchers.changeAtSuccessor(from, until, 4 * hop, () => this.createShared());
  }

  /** Without a leader, only the protocol orders the changes and the reads that different nodes get at once. */
  private compete(from: Duration, until: Duration): void {
    const { builder, watchers, replicas, hop } = this.cluster;
    const { random } = builder;
    for (const member of random.shuffle(replicas).slice(0, 2)) {
      const rival = watchers.change(from + random.below(2 * hop), member, this.createShared());
      watchers.readBack(random.between(from, until), random.shuffle(replicas).slice(0, 3), [rival]);
    }
  }

  private beginKey(): void {
    const { changes } = this.cluster.watchers;
    this.createRival = changes.createRivals(this.isCumulative ? changes.chooseCumulative() : undefined);
    this.shared.push(this.createRival());
    this.changesLeft = CHANGES_PER_KEY;
  }

  private createShared(): WatchedChange {
    this.changesLeft--;
    return this.createRival();
  }

  private createChange(): WatchedChange {
    const { builder, watchers } = this.cluster;
    if (!builder.random.chance(this.ownInEight, 8)) return this.createShared();
    const change = builder.random.chance(1, 3) ? watchers.changes.createUnrepeatable() : watchers.changes.createNext();
    this.own.push(change);
    return change;
  }
}
