/**
 * The items in which an election is interrupted. If the adapter reports leaders, they wait for a node to take over.
 * Otherwise they take each change for an election, because without a leader it must win a quorum of its own.
 */

import type { Step } from "../../../runs/faults/trigger.ts";
import { toleratesKind } from "../../../topologies/definition/fault-model.ts";
import type { Duration, Fault } from "../../kit.ts";
import { BETWEEN, FROM_NODES, PRIMARY } from "../../schedules/schedule.ts";
import { toleratesOnAll } from "../item-plan.ts";
import type { Timing } from "../../definition/plan-builder.ts";
import type { Item, Subject } from "../item.ts";
import { LONG_OUTAGE, SHORT_OUTAGE, type ClusterPlan } from "./cluster-plan.ts";
import { measureRestart } from "./failures.ts";
import { KILL, POWER_LOSS } from "../../schedules/schedule.ts";
import { findLeadership, findTakeover, listMembers, type Member } from "./members.ts";
import { relyOn } from "./reliance.ts";
import { packRounds, type Round } from "./rounds.ts";

/** With three successors, the first leader can return, lead again, and meet the entries of the second. */
const SUCCESSORS = 3;
/**
 * The times, in failovers, at which the leader fails in any case. A former leader that returns may lead on without an
 * election, and the later successors would then never come.
 */
const FAILURES_OF_LEADERS = [0, 5, 7.5];
/** A successor fails before its first message, or before the answers to it. */
const HOPS_UNTIL_FAILURE = [0, 1.5];

export function listElectionItems(subject: Subject): Item[] {
  const promotion = findTakeover(subject);
  if (findLeadership(subject) === "fixed") return [];
  const { design } = subject;
  const { servers, replicas } = listMembers(subject);
  const canSplit = servers.length > 2 && replicas.length > 1 && toleratesKind(design.faultModel, "partition");
  const listVotes = (crash: Fault): Round[] =>
    canSplit && toleratesOnAll(design, crash.kind)
      ? servers.map((_, voter) =>
          promotion ? restartVoter(promotion, voter, crash) : restartBetweenRivals(voter, crash),
        )
      : [];
  const interruptions = [FROM_NODES, KILL]
    .filter(({ kind }) => toleratesKind(design.faultModel, kind))
    .flatMap((fault) =>
      promotion ? HOPS_UNTIL_FAILURE.map((hops) => interruptSuccessors(promotion, fault, hops)) : [],
    );
  return [
    ...packRounds(subject, listVotes(KILL), { size: 3, ranks: [0] }),
    ...packRounds(subject, interruptions, { size: 2, ranks: [1, 1] }),
    ...packRounds(subject, listVotes(POWER_LOSS), { size: 3, ranks: [1], needs: "power-loss" }),
  ];
}

function awaitTakeover({ builder }: ClusterPlan, step: Step, nth: number, until: Duration, delay = 0): Timing {
  return { trigger: { step, nth, by: builder.stores, there: true, ...(delay > 0 && { delay }) }, until };
}

/**
 * All nodes restart, and the candidates reach only one voter. It restarts again as soon as one of them has won, who is
 * then cut off. The voter must remember what it has promised when the next candidate asks.
 */
function restartVoter(promotion: Step, place: number, crash: Fault): Round {
  return (cluster) => {
    const { builder, watchers, servers } = cluster;
    const voter = servers[place] as Member;
    const candidates = cluster.listOthers(voter);
    const lasts = cluster.failovers(LONG_OUTAGE + 1);
    cluster.beginRound();
    const [from, until] = [builder.now, builder.now + lasts];
    separate(cluster, candidates, lasts);
    for (const { subject } of candidates) cluster.builder.inject(from, measureRestart(cluster), subject, crash);
    // The voter starts last, so that it is not the first to stand itself.
    cluster.builder.inject(from, cluster.failovers(0.5), voter.subject, crash);
    cluster.slowLinks(from, until);
    const takeover = awaitTakeover(cluster, promotion, 1, until);
    cluster.builder.inject(from, cluster.failovers(1), PRIMARY, FROM_NODES, takeover);
    cluster.builder.inject(from, measureRestart(cluster), voter.subject, crash, { afterPrevious: true, until });
    watchers.meetSuccessors(from, until, 2);
    watchers.probe(from + cluster.failovers(LONG_OUTAGE));
    builder.now = until;
    cluster.endRound();
    relyOnAny(cluster, candidates);
  };
}

/**
 * Two nodes change one key, and reach only one voter. It restarts when it has answered both, while they wait for their own
 * disks. It must remember what it has promised to the second when the first goes on.
 */
function restartBetweenRivals(place: number, crash: Fault): Round {
  return (cluster) => {
    const { builder, watchers, hop, approach, subject } = cluster;
    const voter = cluster.servers[place] as Member;
    const others = builder.random.shuffle(cluster.listOthers(voter));
    const createRival = watchers.changes.createRivals(watchers.changes.chooseCumulative());
    const lasts = cluster.failovers(1);
    cluster.beginRound();
    const from = builder.now;
    // The connections between the nodes must be open before the links become slow.
    for (const member of others) watchers.change(from - approach, member);
    separate(cluster, others, lasts);
    cluster.slowLinks(from, from + lasts);
    // A node that the voter has refused at first has asked again by then.
    cluster.builder.inject(from + approach, measureRestart(cluster), voter.subject, crash);
    const wait = approach + measureRestart(cluster) + subject.storage.restartTime + 2 * hop;
    for (const [turn, rival] of [others[0] as Member, others.at(-1) as Member].entries()) {
      watchers.change(from + 1 + turn * hop, rival, createRival());
      if (toleratesOnAll(subject.design, "disk-stall"))
        cluster.builder.inject(from, wait + Math.floor((turn * approach) / 2), rival.subject, { kind: "disk-stall" });
    }
    builder.now += lasts;
    cluster.endRound();
  };
}

/** Cuts the links between two halves of the candidates. Of five nodes, each needs a second vote from its own half. */
function separate(cluster: ClusterPlan, candidates: readonly Member[], lasts: Duration): void {
  const half = Math.ceil(candidates.length / 2);
  for (const { subject: one } of candidates.slice(0, half))
    for (const { subject: and } of candidates.slice(half))
      cluster.builder.inject(cluster.builder.now, lasts, { ...one, and }, BETWEEN);
}

/** Each leader takes a change and fails, and its predecessor returns in time for the next election. */
function interruptSuccessors(promotion: Step, fault: Fault, hops: number): Round {
  return (cluster) => {
    const { builder, watchers, hop } = cluster;
    const lasts = cluster.failovers(SHORT_OUTAGE);
    cluster.beginRound();
    const [from, until] = [builder.now, builder.now + (SUCCESSORS + 2) * cluster.failovers(2)];
    cluster.slowLinks(from - cluster.approach, until);
    watchers.changeUntil(from, hop);
    for (const time of FAILURES_OF_LEADERS)
      cluster.builder.inject(from + cluster.failovers(time), lasts, PRIMARY, fault);
    for (let nth = 1; nth <= SUCCESSORS; nth++)
      cluster.builder.inject(
        from,
        lasts,
        PRIMARY,
        fault,
        awaitTakeover(cluster, promotion, nth, until, Math.floor(hops * hop)),
      );
    watchers.meetSuccessors(from, until, SUCCESSORS + 1);
    builder.now = until;
    cluster.endRound();
    relyOnAny(cluster, cluster.replicas);
  };
}

function relyOnAny(cluster: ClusterPlan, members: readonly Member[]): void {
  const member = cluster.builder.random.pick(members);
  relyOn(cluster, member, () => cluster.readBack([member], cluster.changesOfRound));
}
