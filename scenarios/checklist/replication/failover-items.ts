/** The items in which the leader of a whole cluster fails, while clients watch every node. Without a leader, each node does. */

import { findStopTimeout } from "../../../runs/faults/graceful-stop.ts";
import type { Item, Subject } from "../item.ts";
import { LONG_OUTAGE, SHORT_OUTAGE } from "./cluster-plan.ts";
import {
  ANSWERED_LATE,
  CONNECTIONS_BREAK,
  CUT_OFF,
  CUT_OFF_THEN_KILLED,
  CUT_OFF_WITH_CLOCK_BACK,
  cutLinkTo,
  DEAF,
  DISCONNECTED,
  DISK_STALLED,
  HEARD_LATE,
  IN_MINORITY,
  keepTolerated,
  KILLED,
  killWithOthers,
  needOfFailures,
  PAUSED,
  POWER_LOST_BEFORE_SYNC,
  RESTARTED,
  RESTARTED_BEFORE_SYNC,
  RESTARTED_WHILE_CUT_OFF,
  STOPPED,
  UNHEARD,
  type Failure,
} from "./failures.ts";
import { listMembers, pickInTurn } from "./members.ts";
import { packRounds, type Round } from "./rounds.ts";

const ROUNDS_PER_ITEM = 3;
/** From this size on, a minority of a cluster can have two nodes. */
export const LARGE_CLUSTER = 5;

/** The leader still runs, and does not know that it is replaced. Its successor lacks what it acknowledges or shows. */
export function listWatchedIsolations(subject: Subject): Item[] {
  const { servers } = listMembers(subject);
  const failures = [
    ...(servers.length >= LARGE_CLUSTER ? [IN_MINORITY] : []),
    CUT_OFF,
    CUT_OFF_WITH_CLOCK_BACK,
    PAUSED,
    DISCONNECTED,
    RESTARTED_WHILE_CUT_OFF,
    HEARD_LATE,
    ...servers.map((server) => cutLinkTo(server.subject)),
    DISK_STALLED,
    UNHEARD,
    DEAF,
    CONNECTIONS_BREAK,
  ];
  const quiet = keepTolerated(subject, [CUT_OFF, ANSWERED_LATE, DISCONNECTED, PAUSED, ANSWERED_LATE, CUT_OFF]);
  return [
    ...listItems(subject, failures, [0, 1, 1]),
    ...packRounds(
      subject,
      quiet.map((failure, place) => failLeaderQuietly(failure, place < ROUNDS_PER_ITEM)),
      { size: ROUNDS_PER_ITEM, ranks: [0, 1] },
    ),
  ];
}

export function listFailoverItems(subject: Subject): Item[] {
  const stops = keepTolerated(subject, findStopTimeout(subject.design) === undefined ? [] : [STOPPED]);
  const ofStops = stops.flatMap((stop) => [failLeader(stop, SHORT_OUTAGE), failLeader(stop, LONG_OUTAGE)]);
  return [
    ...packRounds(subject, ofStops, { size: ROUNDS_PER_ITEM, ranks: [0] }).map((item) => ({
      ...item,
      isDeclared: true,
    })),
    ...listItems(subject, [KILLED, RESTARTED, killWithOthers(RESTARTED), CUT_OFF_THEN_KILLED, KILLED, KILLED], [0, 1]),
    ...listItems(subject, [RESTARTED_BEFORE_SYNC, killWithOthers(RESTARTED_BEFORE_SYNC), POWER_LOST_BEFORE_SYNC], [1]),
  ];
}

/** Short and long outages take turns. A later item gives the first failures the other length, and the server small limits. */
function listItems(subject: Subject, wanted: readonly Failure[], ranks: readonly Item["rank"][]): Item[] {
  const failures = keepTolerated(subject, wanted);
  const listRounds = (lengths: readonly number[]): Round[] =>
    failures.map((failure, place) => failLeader(failure, pickInTurn(lengths, place)));
  const packing = { size: ROUNDS_PER_ITEM, needs: needOfFailures(failures) };
  return [
    ...packRounds(subject, listRounds([SHORT_OUTAGE, LONG_OUTAGE]), { ...packing, ranks, further: 2 }),
    ...packRounds(subject, listRounds([LONG_OUTAGE, SHORT_OUTAGE]), { ...packing, ranks: [1], hasSmallLimits: true }),
  ];
}

/** @param length that of the outage, in failovers */
function failLeader(failure: Failure, length: number): Round {
  return (cluster) => {
    const lasts = cluster.failovers(length);
    cluster.beginRound();
    failure.inject(cluster, cluster.chooseLeader(), lasts);
    cluster.watchOutage(lasts);
    cluster.watchers.probe(cluster.builder.now + cluster.hop);
    cluster.endRound();
  };
}

/**
 * Clients make so few changes that the successor mostly compacts nothing. The former leader then replaces its entries one
 * by one, where a snapshot would replace them together with all that waits for them.
 *
 * @param isBrief whether the outage ends soon after the quickest takeover, before the leader may resign by itself
 */
function failLeaderQuietly(failure: Failure, isBrief: boolean): Round {
  return (cluster) => {
    const { builder, watchers, hop, subject } = cluster;
    const takeover = isBrief ? subject.quickestTakeover : undefined;
    const lasts = takeover ? Math.floor(SHORT_OUTAGE * takeover) + cluster.approach : cluster.failovers(SHORT_OUTAGE);
    cluster.beginRound();
    const from = builder.now;
    watchers.change(from - cluster.approach + hop, cluster.chooseReplica());
    failure.inject(cluster, cluster.chooseLeader(), lasts);
    for (const member of cluster.replicas) watchers.change(from + hop, member);
    if (cluster.seesTakeovers) watchers.meetSuccessor(from, from + lasts, []);
    else watchers.probe(from + Math.floor((3 * lasts) / 4));
    builder.now += lasts;
    cluster.endRound();
  };
}
