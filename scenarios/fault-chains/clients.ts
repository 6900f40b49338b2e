/**
 * Draws what clients do during the chains of scenario `fault-chains`. A key of its own shows the loss of each change, and
 * lets Faultline follow its value on the disks. A shared key shows changes that overtake each other, and stale reads.
 */

import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { WatchedChange } from "../checklist/replication/changes.ts";
import type { ClusterCourse } from "../checklist/replication/cluster-course.ts";
import type { Duration } from "../kit.ts";

/** The first changes of a chain begin up to this many messages before its first fault, which meets each at another step. */
const HOPS_BEFORE_FAULT = 4;
/** The end of a run reads every key, but at one node only. These keys are read at every node. */
const COMPARED_KEYS = 8;

export class ChainClients {
  private readonly cluster: ClusterCourse;
  private readonly length: Duration;
  /** The time between two changes. */
  private readonly pause: Duration;
  /** Of two changes, this many go to the key that all clients of a chain share. */
  private readonly sharedInTwo: number;
  /** The changes of the previous chain, for which other nodes must now answer. */
  private earlier: readonly WatchedChange[] = [];

  constructor(cluster: ClusterCourse, length: Duration) {
    const { random } = cluster.course;
    this.cluster = cluster;
    this.length = length;
    // Each operation that waits takes a process of a client program.
    const isCostly = realProgramOf(cluster.subject.design)?.hasClientProgram === true;
    this.pause = Math.floor(length / (isCostly ? 3 : random.pick([6, 12, 24])));
    // Without a leader, only the protocol orders the changes of one key, so most mistakes are there.
    this.sharedInTwo = random.pick(cluster.leadership === "none" ? [0, 1, 2, 2] : [0, 1, 1, 2]);
  }

  /** Plans the clients of a chain that begins at the present time of the course. */
  watchChain(): void {
    const { cluster, length, pause } = this;
    const { course, watchers, replicas, hop } = cluster;
    const { random, now: from } = course;
    const { changes, planned } = watchers;
    const first = planned.length;
    const createRival = changes.createRivals(random.chance(2, 3) ? changes.chooseCumulative() : undefined);
    const isShared = (): boolean => random.chance(this.sharedInTwo, 2);
    const createChange = (): WatchedChange => (isShared() ? createRival() : changes.createNext());
    for (let left = random.pick([3, 6, 9]); left > 0; left--) {
      const change = random.chance(1, 2) ? createChange() : changes.createUnrepeatable();
      watchers.change(from + random.between(-HOPS_BEFORE_FAULT * hop, hop), cluster.chooseReplica(), change);
    }
    const inFlight = planned.slice(first);
    for (let at = from; at < from + length; at += pause) {
      const drawTime = (): Duration => at + random.below(pause);
      if (random.chance(1, 2)) watchers.change(drawTime(), random.pick(replicas), createChange());
      else watchers.changeAndRead(drawTime(), random.pick(replicas), createChange());
      const asked = isShared() ? createRival() : random.pick([...inFlight, ...this.earlier]);
      if (random.chance(1, 2)) watchers.readBack(drawTime(), [random.pick(replicas)], [asked]);
    }
    if (cluster.seesTakeovers) {
      watchers.meetSuccessor(from, from + length, inFlight.slice(0, replicas.length));
      watchers.meetSuccessors(from, from + length, 2);
    }
    this.earlier = planned.slice(first);
  }

  compareReplicas(): void {
    const { cluster } = this;
    const { course, replicas, watchers } = cluster;
    cluster.readBack(replicas, course.random.shuffle(watchers.planned).slice(0, COMPARED_KEYS));
  }
}
