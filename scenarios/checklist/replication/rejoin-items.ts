/**
 * The items in which the nodes fail in turn, each at the moment at which the one before returns. This needs no roles: the
 * only node that has stayed through two outages has all data, so it must lead, and it is the next to fail. Each node thus
 * returns with changes that nobody has acknowledged, catches up, and leads one outage later. In a cluster without a
 * leader, each quorum answers for the writes of the one before.
 */

import type { Item, Subject } from "../item.ts";
import { LONG_OUTAGE } from "./cluster-plan.ts";
import {
  CUT_OFF,
  CUT_OFF_THEN_KILLED,
  DISCONNECTED,
  keepTolerated,
  KILLED,
  needOfFailures,
  PAUSED,
  POWER_LOST_BEFORE_SYNC,
  type Failure,
} from "./failures.ts";
import { pickInTurn } from "./members.ts";
import { packRounds, type Round } from "./rounds.ts";

/** The third outage is the first that is certain to hit the leader, which leads again in the fifth. */
const OUTAGES = 5;
/** A change is read during this many outages, in each of which another node must answer for it. */
const READS_PER_CHANGE = 3;
/** The later failures only stand in for those that a design does not tolerate. */
const MAX_FAILURES = 4;

export function listRejoinItems(subject: Subject): Item[] {
  const wanted = [CUT_OFF_THEN_KILLED, DISCONNECTED, KILLED, POWER_LOST_BEFORE_SYNC, CUT_OFF, PAUSED];
  const failures = keepTolerated(subject, wanted).slice(0, MAX_FAILURES);
  const listInTurn = (some: readonly Failure[], hasSmallLimits: boolean): Item[] =>
    some.flatMap((failure, place) => {
      const ranks = [place === 0 && !hasSmallLimits ? 0 : 1] as const;
      return packRounds(subject, [failInTurn(failure)], {
        size: 1,
        ranks,
        needs: needOfFailures([failure]),
        hasSmallLimits,
      });
    });
  const dwindling = keepTolerated(subject, [KILLED, DISCONNECTED]).flatMap((failure) => [
    dwindle(failure, 1),
    dwindle(failure, Infinity),
  ]);
  return [
    ...listInTurn(failures, false),
    ...listInTurn(failures.slice(0, MAX_FAILURES / 2), true),
    ...packRounds(subject, dwindling, { size: 2, ranks: [1] }),
  ];
}

/**
 * The nodes leave one after the other, and the last takes changes alone if it may. It leaves when the first ones return,
 * which must not serve without what they have missed.
 *
 * @param returning how many return before the last node does
 */
function dwindle(failure: Failure, returning: number): Round {
  return (cluster) => {
    const { builder, watchers } = cluster;
    const order = builder.random.shuffle(cluster.replicas);
    const last = pickInTurn(order, order.length - 1);
    const lasts = cluster.failovers(LONG_OUTAGE);
    cluster.beginRound();
    const handover = builder.now + (order.length - 1) * lasts;
    for (const [place, member] of order.entries()) {
      const isBackEarly = member !== last && place < returning;
      failure.inject(cluster, member.subject, handover + (isBackEarly ? -1 : lasts) - builder.now);
      const staying = member === last ? pickInTurn(order, 0) : last;
      watchers.change(builder.now + cluster.hop, staying);
      if (member === last) watchers.readBack(builder.now + cluster.failovers(2), [staying], cluster.changesOfRound);
      watchers.changeEachKind(builder.now + cluster.failovers(2), staying);
      builder.now += lasts;
    }
    cluster.endRound();
  };
}

function failInTurn(failure: Failure): Round {
  return (cluster) => {
    const { builder, watchers } = cluster;
    const order = builder.random.shuffle(cluster.replicas);
    const minority = Math.max(1, Math.floor((order.length - 1) / 2));
    const lasts = cluster.failovers(LONG_OUTAGE);
    const firstChanges: number[] = [];
    cluster.beginRound();
    for (let turn = 0; turn < OUTAGES; turn++) {
      const from = builder.now;
      for (let place = 0; place < minority; place++)
        failure.inject(cluster, pickInTurn(order, turn * minority + place).subject, lasts);
      firstChanges.push(watchers.planned.length);
      watchers.changeUntil(from, cluster.hop);
      cluster.slowLinks(from - cluster.approach, from + cluster.failovers(1));
      const [leaving, staying] = [pickInTurn(order, turn * minority), pickInTurn(order, (turn + 1) * minority)];
      watchers.change(from + cluster.hop, leaving);
      watchers.change(from + cluster.failovers(2), staying);
      const recent = watchers.planned.slice(firstChanges.at(-READS_PER_CHANGE - 1) ?? 0);
      watchers.readBack(from + cluster.failovers(2.25), [staying], recent);
      // The next outage begins only after this one, because a fault model may allow just one at a time.
      builder.now = from + lasts + 1;
    }
    builder.now += cluster.failovers(1);
  };
}
