/** The items in which a replica has missed changes of every kind, and gets them from a log or from a snapshot. */

import { ANY_MESSAGE, type CallStep, type Step, type Trigger } from "../../../runs/faults/trigger.ts";
import { chooseSmallestSettings } from "../../../runs/plans/drawn-settings.ts";
import { toleratesKind } from "../../../topologies/definition/fault-model.ts";
import { SECOND, type Duration, type Fault, type FaultSubject } from "../../kit.ts";
import { KILL, POWER_LOSS, PRIMARY, RESET } from "../../schedules/schedule.ts";
import { toleratesOnAll } from "../item-plan.ts";
import type { Timing } from "../../definition/plan-builder.ts";
import type { Item, Subject } from "../item.ts";
import { LONG_OUTAGE, type ClusterPlan } from "./cluster-plan.ts";
import { chooseAbsence, KILLED, measureRestart, RESTARTED, slowSyncs, type Failure } from "./failures.ts";
import { findTakeover, listMembers, pickInTurn, type Member } from "./members.ts";
import { relyOn } from "./reliance.ts";
import { packRounds, type Round } from "./rounds.ts";

/** How far a replica falls behind, besides one change of each kind. */
interface Lag {
  readonly writes: number;
  /** Default: only as long as the cluster needs to go on without the replica. */
  readonly time?: Duration;
}

interface StoringPoint {
  readonly step: CallStep;
  readonly nth: number;
  /** Only the calls after this one count. */
  readonly after?: CallStep;
}

/** A fault that hits while a replica stores what it has missed. */
interface Interruption extends StoringPoint {
  readonly victim: "replica" | "source" | "others";
  readonly fault: Fault;
  /** Whether the replica's disk is so slow that the others have long noticed its return by then. Default false. */
  readonly isSlow?: boolean;
}

const WITHIN_LOG: Lag = { writes: 0 };
/** With its smallest limits, a server keeps no more than a few entries for a replica. */
const WRITES_PAST_SMALL_LIMITS = 40;
/** This passes the limits of most servers that have compacted in the profile, or would have soon after it. */
const WRITES_PAST_LIMITS = 140;
/** Servers in production keep a thousand entries or several thousand. */
const WRITES_PAST_LARGE_LIMITS = [1_100, 5_500];
/** Servers forget deleted keys, hints and absent members after some time. */
const LONG_ABSENCES = [12 * SECOND, 65 * SECOND];
const RENAME: CallStep = { call: "rename", edge: "ends" };
const SYNC: CallStep = { call: "fsync", edge: "ends" };
/**
 * A replica mostly renames a snapshot when it is complete, and then records that in its log. No profile is long enough to
 * see those calls in a server with large limits, and a count from the replica's start would end within its recovery.
 */
const INSTALLATION_POINTS: readonly StoringPoint[] = [
  { step: SYNC, nth: 1 },
  { step: RENAME, nth: 1 },
  { step: SYNC, nth: 1, after: RENAME },
  { step: SYNC, nth: 2, after: RENAME },
];
const FILLED_KEYS = 4;
/** Clients make this many changes while the replica catches up, which must join what it copies without a gap. */
const CHANGES_DURING_RETURN = 8;

export function listCatchUpItems(subject: Subject): Item[] {
  const absence = chooseAbsence(subject);
  if (absence === undefined) return [];
  const hasSmallLimits = chooseSmallestSettings(subject.design).drawn.length > 0;
  const pastLog: Lag = { writes: hasSmallLimits ? WRITES_PAST_SMALL_LIMITS : WRITES_PAST_LIMITS };
  const interruptions = listInterruptions(subject);
  const byKill = interruptions.filter(({ fault }) => fault !== POWER_LOSS);
  const byPowerLoss = interruptions.filter(({ fault }) => fault === POWER_LOSS);
  const listRounds = (lag: Lag, some: readonly (Interruption | undefined)[]): Round[] =>
    some.map((interruption) => catchUp(absence, lag, interruption));
  const listSingle = (rank: Item["rank"], lag: Lag, interruption?: Interruption): Item[] =>
    packRounds(subject, listRounds(lag, [interruption]), { size: 1, ranks: [rank] });
  const ofInstallations = toleratesKind(subject.design.faultModel, "kill")
    ? INSTALLATION_POINTS.map((point): Interruption => ({ ...point, victim: "replica", fault: KILL }))
    : [];
  const ofSnapshots = { size: 2, hasSmallLimits };
  return [
    ...packRounds(subject, listRounds(pastLog, [undefined, ...byKill]), { ...ofSnapshots, ranks: [0, 1, 1] }),
    ...packRounds(subject, listRounds(pastLog, byPowerLoss), { ...ofSnapshots, ranks: [1], needs: "power-loss" }),
    ...packRounds(subject, listRounds(WITHIN_LOG, [undefined, ...byKill]), { size: 3, ranks: [1] }),
    ...packRounds(subject, listRoundsWithSuccessor(subject), { size: 2, ranks: [0, 1] }),
    ...LONG_ABSENCES.flatMap((time, place) => listSingle(place === 0 ? 1 : 3, { ...pastLog, time })),
    ...WRITES_PAST_LARGE_LIMITS.flatMap((writes) =>
      [undefined, ...ofInstallations].flatMap((each) => listSingle(4, { writes }, each)),
    ),
  ];
}

/** Returns the first calls with which a replica stores what it has missed. */
function listStoringPoints({ storage }: Subject): StoringPoint[] {
  const makes = (call: CallStep["call"]): boolean =>
    [...storage.working, ...storage.recovering].some((each) => each.call === call);
  const stores = makes("fsync") ? "fsync" : "pwrite";
  const points: StoringPoint[] = [
    { step: { call: stores, edge: "ends" }, nth: 1 },
    { step: RENAME, nth: 1 },
    { step: { call: stores, edge: "ends" }, nth: 2 },
    { step: { call: stores, edge: "ends" }, nth: 3 },
  ];
  return points.filter(({ step }) => makes(step.call));
}

/** The first interruptions differ in both their fault and their step. */
function listInterruptions(subject: Subject): Interruption[] {
  const { design } = subject;
  const made = listStoringPoints(subject);
  const faults: Pick<Interruption, "victim" | "fault">[] = [
    { victim: "replica", fault: KILL },
    { victim: "source", fault: KILL },
    { victim: "replica", fault: RESET },
    { victim: "replica", fault: POWER_LOSS },
  ];
  const tolerated = faults.filter(({ fault }) => toleratesKind(design.faultModel, fault.kind));
  const pairs: Interruption[] = made.flatMap((_, row) =>
    tolerated.map((fault, column) => ({ ...fault, ...pickInTurn(made, row + column) })),
  );
  const stores = made.find(({ step }) => step.call !== "rename")?.step.call;
  if (stores === undefined || !toleratesOnAll(design, "kill") || !toleratesKind(design.faultModel, "disk-slow"))
    return pairs;
  // A replica that is back, and has not caught up yet, must not replace the others.
  return pairs.toSpliced(2, 0, {
    victim: "others",
    fault: KILL,
    step: { call: stores, edge: "begins" },
    nth: 1,
    isSlow: true,
  });
}

function catchUp(absence: Failure, lag: Lag, interruption: Interruption | undefined): Round {
  return (cluster) => {
    const { builder, watchers } = cluster;
    // A fixed primary is the first node. Any other leader is replaced before the changes begin.
    const isFixed = cluster.leadership === "fixed";
    const replica = isFixed ? builder.random.pick(cluster.replicas.slice(1)) : cluster.chooseReplica();
    const others = cluster.listOthers(replica);
    const source = others[0] as Member;
    cluster.beginRound();
    const from = builder.now;
    // The first change may have to wait until the cluster has given up on the replica.
    watchers.change(from + cluster.hop, source);
    builder.now += cluster.failovers(2);
    watchers.changeEachKind(builder.now, source);
    builder.now += cluster.failovers(0.5);
    fill(cluster, source, lag.writes);
    const until = builder.now + (lag.time ?? cluster.failovers(0.5));
    builder.now = from;
    absence.inject(cluster, replica.subject, until - from);
    builder.now = until;
    watchReturn(cluster, replica, source, interruption);
    cluster.endRound([...others, replica]);
    relyOn(cluster, replica, () => cluster.readBack([replica], cluster.changesOfRound));
  };
}

function listRoundsWithSuccessor(subject: Subject): Round[] {
  const takeover = findTakeover(subject);
  if (takeover === undefined || listMembers(subject).replicas.length < 3 || !toleratesOnAll(subject.design, "kill"))
    return [];
  return listStoringPoints(subject).map((point) => catchUpWithSuccessor(takeover, point));
}

/**
 * The replica helps to elect a successor, and both crash while it catches up. The replica then meets the nodes that have
 * missed this election, and must not prefer its unfinished copy to their whole ones.
 */
function catchUpWithSuccessor(takeover: Step, point: StoringPoint): Round {
  return (cluster) => {
    const { builder, watchers } = cluster;
    const replica = cluster.chooseReplica();
    const others = builder.random.shuffle(cluster.listOthers(replica));
    const half = Math.floor(others.length / 2);
    const [leaving, staying] = [others.slice(0, half), others.slice(half)];
    const lasts = cluster.failovers(LONG_OUTAGE);
    cluster.beginRound();
    KILLED.inject(cluster, replica.subject, lasts);
    watchers.changeEachKind(builder.now + cluster.failovers(2), pickInTurn(staying, 0));
    builder.now += lasts;
    const [from, until] = [builder.now, builder.now + lasts];
    for (const { subject } of leaving) KILLED.inject(cluster, subject, lasts);
    // One of these nodes may have led so far, and would go on without an election.
    for (const { subject } of staying) RESTARTED.inject(cluster, subject, lasts);
    const isElected = cluster.slowLinks(from, until, {
      trigger: { step: takeover, nth: 1, by: builder.stores },
      until,
    });
    const timing: Timing = { trigger: { ...point, by: replica.subject }, until, afterPrevious: isElected };
    cluster.builder.inject(from, measureRestart(cluster), replica.subject, KILL, timing);
    for (const { subject } of staying)
      cluster.builder.inject(from, 2 * lasts, subject, KILL, { until: until + lasts, afterPrevious: true });
    builder.now = until + cluster.failovers(2);
    cluster.readBack([replica], cluster.changesOfRound);
    builder.now = until + lasts;
    cluster.endRound();
  };
}

/** Overwrites a few keys. A cluster that takes no write without the replica gets the others when it is back. */
function fill({ builder }: ClusterPlan, { forChanges: target }: Member, writes: number): void {
  const keys = Array.from({ length: FILLED_KEYS }, () => builder.createKey());
  for (let place = 0; place < writes; place++) {
    const operation = builder.createChange(pickInTurn(keys, place));
    builder.addStep({ ...(place === 0 && { at: builder.now }), wait: 0, operation, target }, "filler");
  }
  builder.now += writes * builder.period;
}

function watchReturn(cluster: ClusterPlan, replica: Member, source: Member, interruption?: Interruption): void {
  const { builder, watchers } = cluster;
  const from = builder.now;
  const until = from + cluster.failovers(LONG_OUTAGE);
  const missed = cluster.changesOfRound;
  // Slow links make the copy take longer. They begin with the first message to the replica, after the calls of its
  // recovery. The kind of that message depends on how far the replica is behind, so the profile cannot tell it.
  const trigger: Trigger = { step: { message: ANY_MESSAGE, edge: "delivered" }, nth: 1, by: replica.subject };
  const isSlowed = cluster.slowLinks(from, until, { trigger, until });
  if (interruption !== undefined) {
    const { victim, fault, isSlow = false, ...point } = interruption;
    const lasts = victim === "replica" ? measureRestart(cluster) : cluster.failovers(2);
    const [first, ...further] = listVictims(cluster, victim, replica, source);
    // Slower syncs would look like a failure to the other nodes.
    const slowDisk = slowSyncs(cluster.failovers(0.1));
    if (isSlow)
      cluster.builder.inject(from, cluster.failovers(1), replica.subject, slowDisk, { until, afterPrevious: isSlowed });
    const delay = isSlow && { delay: cluster.failovers(0.4) };
    const timing: Timing = { trigger: { ...point, by: replica.subject, ...delay }, until, afterPrevious: isSlowed };
    cluster.builder.inject(from, lasts, first as FaultSubject, fault, timing);
    for (const on of further) cluster.builder.inject(from, lasts, on, fault, { until, afterPrevious: true });
    if (victim !== "replica") watchers.readBack(from + cluster.failovers(isSlow ? 2.5 : 1.75), [replica], missed);
  }
  // Most servers begin at once or with the next heartbeat, so the pauses grow.
  for (let place = 0, wait = cluster.hop; place < CHANGES_DURING_RETURN; place++, wait += Math.ceil(0.8 * wait)) {
    watchers.change(from + wait, source);
    watchers.readBack(from + wait, [replica], [pickInTurn(missed, place)]);
  }
  builder.now = until;
}

function listVictims(
  cluster: ClusterPlan,
  victim: Interruption["victim"],
  replica: Member,
  source: Member,
): FaultSubject[] {
  if (victim === "others") return cluster.listOthers(replica).map(({ subject }) => subject);
  if (victim === "replica") return [replica.subject];
  return [cluster.leadership === "none" ? source.subject : PRIMARY];
}
