/** The items in which something goes wrong at each kind of message that the profile saw between the nodes. */

import { toleratesKind, type FaultKind } from "../../../topologies/definition/fault-model.ts";
import type { Duration, Fault, FaultSubject } from "../../kit.ts";
import { ALL, ALWAYS, FROM_NODES, KILL, POWER_LOSS, PRIMARY, RESET } from "../../schedules/schedule.ts";
import type { Item, Subject } from "../item.ts";
import { SHORT_OUTAGE, type ClusterPlan } from "./cluster-plan.ts";
import { chooseAbsence, CUT_OFF, CUT_OFF_THEN_KILLED, keepTolerated, KILLED, measureRestart } from "./failures.ts";
import type { MessagePoint } from "./message-points.ts";
import { packRounds, type Round } from "./rounds.ts";

/** The time in which the messages of a phase are expected. */
interface Window {
  readonly from: Duration;
  readonly until: Duration;
  /** The nodes that may take the step. */
  readonly by: FaultSubject;
}

/** What goes wrong at a message. */
interface Mishap {
  readonly edge: MessagePoint["edge"];
  readonly kinds: readonly FaultKind[];
  readonly inject: (cluster: ClusterPlan, point: MessagePoint, window: Window) => void;
}

const ROUNDS_PER_ITEM = 5;
/** A fault aims at one of the first messages of its phase, which differ most from each other. */
const MAX_NTH = 3;
const HALF = 500_000;
const FAILURES_OF_PHASES = { takeover: KILLED, return: CUT_OFF_THEN_KILLED, healing: CUT_OFF };

/** In the order in which they run. */
const MISHAPS: readonly Mishap[] = [
  // The sender must remember what it has said.
  failAtStep("sent", KILL, measureRestart),
  // The sender gets no answer, and repeats the message on a new connection.
  failAtStep("delivered", RESET, () => 0),
  // The message is overtaken by those of other operations, or comes after a timeout.
  disturb(["unreliable-messages"], (cluster) => ({ late: HALF, maxDelay: cluster.approach })),
  disturb(["unreliable-messages"], (cluster) => ({ late: HALF, maxDelay: cluster.failovers(SHORT_OUTAGE) })),
  failAtStep("sent", FROM_NODES, (cluster) => cluster.failovers(SHORT_OUTAGE)),
  failAtStep("delivered", KILL, (cluster) => cluster.failovers(SHORT_OUTAGE)),
  // A lost message breaks its connection, and only a datagram can arrive twice.
  disturb(["unreliable-messages", "connection-reset"], (cluster) => ({
    lost: HALF,
    repeated: ALWAYS,
    maxDelay: cluster.failovers(SHORT_OUTAGE),
  })),
];
/** The sender must have synced what it has said. */
const POWER_LOST = failAtStep("sent", POWER_LOSS, measureRestart);

/** The kinds without which a fault repeats no message. */
const DUPLICATION: readonly FaultKind[] = ["unreliable-messages", "reordering", "duplication"];
/** A copy arrives among the messages of the same operation, or of the next ones, or long after them. */
const REPEATS: readonly Round[] = [
  repeatDatagrams(({ hop }) => 2 * hop),
  repeatDatagrams(({ approach }) => approach),
  repeatDatagrams((cluster) => cluster.failovers(SHORT_OUTAGE)),
];

export function listMessageItems(subject: Subject): Item[] {
  const { messagePoints = [] } = subject;
  const points = chooseAbsence(subject) ? messagePoints : messagePoints.filter(({ phase }) => phase === "work");
  const first = keepNew(points);
  const listRounds = (mishaps: readonly Mishap[]): Round[] =>
    mishaps
      .filter(({ kinds }) => kinds.every((kind) => toleratesKind(subject.design.faultModel, kind)))
      .flatMap((mishap) => first.filter(({ edge }) => edge === mishap.edge).map((point) => meet(point, mishap)));
  const size = ROUNDS_PER_ITEM;
  const meetsDuplicates =
    points.some(({ isDatagram = false }) => isDatagram) &&
    DUPLICATION.every((kind) => toleratesKind(subject.design.faultModel, kind));
  return [
    ...packRounds(subject, meetsDuplicates ? REPEATS : [], { size, ranks: [0] }),
    ...packRounds(subject, listRounds(MISHAPS), { size, ranks: [0, 1, 1, 1, 1, 1], further: 2 }),
    ...packRounds(subject, listRounds([POWER_LOST]), { size, ranks: [1], further: 2, needs: "power-loss" }),
  ];
}

/**
 * Returns the first point of each name and edge. A name that is the only one of its role and phase says
 * nothing about its messages, so each of its points counts as new.
 */
function keepNew(points: readonly MessagePoint[]): MessagePoint[] {
  return points.filter((point) => {
    const { message, edge, phase, role } = point;
    const ofEdge = points.filter((other) => other.edge === edge);
    const isAlone = ofEdge.filter((other) => other.phase === phase && other.role === role).length === 1;
    return isAlone || ofEdge.find((other) => other.message === message) === point;
  });
}

function failAtStep(edge: Mishap["edge"], fault: Fault, measure: (cluster: ClusterPlan) => Duration): Mishap {
  return {
    edge,
    kinds: [fault.kind],
    inject(cluster, { message, count }, { from, until, by }) {
      const nth = cluster.builder.random.between(1, Math.min(MAX_NTH, Math.ceil(count / 2)));
      // A receiver that is still connected for a moment has acted on the message, but its answer has not arrived.
      const delay = fault === RESET && { delay: Math.floor(cluster.hop / 2) };
      const trigger = { step: { message, edge }, nth, by, there: true, ...delay };
      cluster.builder.inject(from, measure(cluster), by, fault, { trigger, until: until + measure(cluster) });
    },
  };
}

type Rates = Omit<Extract<Fault, { readonly kind: "unreliable-messages" }>, "kind">;

function disturb(kinds: readonly FaultKind[], chooseRates: (cluster: ClusterPlan) => Rates): Mishap {
  return {
    edge: "sent",
    kinds,
    inject(cluster, { message }, { from, until }) {
      const fault: Fault = { kind: "unreliable-messages", message, ...chooseRates(cluster) };
      cluster.builder.inject(from, until - from, cluster.builder.stores, fault);
    },
  };
}

/** Every datagram arrives twice. A change that is applied again counts twice, or undoes the next change of its key. */
function repeatDatagrams(measureDelay: (cluster: ClusterPlan) => Duration): Round {
  return (cluster) => {
    const { builder, watchers, hop, replicas } = cluster;
    cluster.beginRound();
    const from = builder.now;
    const lasts = cluster.failovers(1);
    const maxDelay = measureDelay(cluster);
    cluster.builder.inject(from, lasts, builder.stores, { kind: "unreliable-messages", repeated: ALWAYS, maxDelay });
    for (const member of replicas) watchers.change(from + 1, member, watchers.changes.createUnrepeatable());
    for (const part of [0, 0.2, 0.4]) watchers.compete(from + 1 + cluster.failovers(part), 2 * hop);
    builder.now = from + lasts + maxDelay;
    cluster.endRound();
  };
}

function meet(point: MessagePoint, mishap: Mishap): Round {
  return (cluster) => {
    const { builder, watchers, hop } = cluster;
    cluster.beginRound();
    const returning = enterPhase(cluster, point);
    const from = builder.now;
    const until = from + cluster.failovers(point.phase === "work" ? 1 : 2);
    cluster.slowLinks(from, until);
    mishap.inject(cluster, point, { from, until, by: returning ?? selectRole(cluster, point) });
    if (point.phase === "takeover" && cluster.seesTakeovers) watchers.meetSuccessors(from, until, 2);
    if (point.phase === "work") {
      for (const member of cluster.replicas) watchers.change(from + 1, member, watchers.changes.createUnrepeatable());
      for (const part of [0, 0.2, 0.4]) watchers.compete(from + 1 + cluster.failovers(part), 2 * hop);
    }
    watchers.probe(until - cluster.failovers(0.5));
    builder.now = until + cluster.failovers(1);
    cluster.endRound();
  };
}

/** Leaves the schedule at the beginning of a phase. Returns the node that is back from a crash then, if there is one. */
function enterPhase(cluster: ClusterPlan, { phase }: MessagePoint): FaultSubject | undefined {
  const { builder, watchers, subject, hop } = cluster;
  if (phase === "work") return undefined;
  const [failure = chooseAbsence(subject)] = keepTolerated(subject, [FAILURES_OF_PHASES[phase]]);
  const victim = phase === "return" ? cluster.chooseReplica().subject : cluster.chooseLeader();
  const lasts = cluster.failovers(2);
  for (const member of cluster.replicas)
    watchers.change(builder.now - hop, member, watchers.changes.createUnrepeatable());
  failure?.inject(cluster, victim, lasts);
  if (phase === "takeover") return undefined;
  // The node returns with changes that no other has, and lacks theirs.
  for (const member of cluster.replicas) watchers.change(builder.now + hop, member);
  watchers.changeEachKind(builder.now + cluster.failovers(SHORT_OUTAGE), builder.random.pick(cluster.replicas));
  builder.now += lasts;
  return phase === "return" ? victim : undefined;
}

function selectRole({ builder }: ClusterPlan, { role }: MessagePoint): FaultSubject {
  if (role === undefined) return builder.stores;
  return role === "primary" ? PRIMARY : { role, choice: 0, count: ALL };
}
