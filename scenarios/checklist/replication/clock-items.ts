/** The item in which the wall clocks of the nodes disagree. */

import { toleratesKind } from "../../../topologies/definition/fault-model.ts";
import type { Item, Subject } from "../item.ts";
import { LONG_OUTAGE } from "./cluster-plan.ts";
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
    const { builder, watchers, replicas, subject } = cluster;
    const createRival = watchers.changes.createRivals();
    const takeTurns = (): void => {
      // Each node follows each other one, if there are three.
      watchers.takeTurns(builder.now, [...replicas, ...replicas.toReversed().slice(1)], createRival);
      builder.now += cluster.failovers(0.5) + 4 * replicas.length * builder.period;
    };
    const node = cluster.chooseLeader();
    cluster.beginRound();
    takeTurns();
    cluster.builder.inject(builder.now, cluster.failovers(1 + LONG_OUTAGE), node, { kind: "clock-skew", microseconds });
    builder.now += cluster.hop;
    takeTurns();
    chooseAbsence(subject)?.inject(cluster, node, cluster.failovers(LONG_OUTAGE));
    builder.now += cluster.failovers(LONG_OUTAGE - 1);
    takeTurns();
    cluster.endRound();
  };
}
