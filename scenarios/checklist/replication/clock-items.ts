/** The item in which the wall clocks of the nodes disagree. */

import { toleratesKind } from "../../../topologies/definition/fault-model.ts";
import type { Item, Subject } from "../item.ts";
import { LONG_OUTAGE } from "./cluster-course.ts";
import { chooseAbsence } from "./failures.ts";
import { packRounds, type Round } from "./rounds.ts";

/** This exceeds the length of a round, so that no later change gets a later time. */
const SKEW_IN_MICROSECONDS = 60_000_000;

export function listClockItems(subject: Subject): Item[] {
  if (!toleratesKind(subject.design.faultModel, "clock-skew")) return [];
  return packRounds(subject, [SKEW_IN_MICROSECONDS, -SKEW_IN_MICROSECONDS].map(skewClock), { size: 2, ranks: [0] });
}

/** One key is changed at every node: before one clock is wrong, while it is, and after that node has failed. */
function skewClock(microseconds: number): Round {
  return (cluster) => {
    const { course, watchers, replicas, subject } = cluster;
    const createRival = watchers.changes.createRivals();
    const takeTurns = (): void => {
      // Each node follows each other one, if there are three.
      watchers.takeTurns(course.now, [...replicas, ...replicas.toReversed().slice(1)], createRival);
      course.now += cluster.failovers(0.5) + 4 * replicas.length * course.period;
    };
    const node = cluster.chooseLeader();
    cluster.beginRound();
    takeTurns();
    cluster.course.inject(course.now, cluster.failovers(1 + LONG_OUTAGE), node, { kind: "clock-skew", microseconds });
    course.now += cluster.hop;
    takeTurns();
    chooseAbsence(subject)?.strike(cluster, node, cluster.failovers(LONG_OUTAGE));
    course.now += cluster.failovers(LONG_OUTAGE - 1);
    takeTurns();
    cluster.endRound();
  };
}
