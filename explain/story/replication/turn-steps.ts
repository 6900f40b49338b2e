/** Makes the story steps in which a server becomes leader or steps down, or a partition or pause ends, and explains two rival leaders. */
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { findStepDown, leadershipAt, type Leadership } from "../../facts/leaderships.ts";
import { eventAt, rankFirst, Weight, stepAt, type Clue } from "../clues.ts";
import type { StoryFaults } from "../reruns/needed-faults.ts";
import type { Cluster, Account } from "./cluster.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findSharedEpoch } from "../../facts/leaders.ts";
import { isDown } from "../../facts/outages.ts";
import { hearingStep, wroteAt } from "./spread-steps.ts";
import type { Change } from "../fact.ts";
import type { AnsweredBoth, CopyFact } from "../missed/facts.ts";
import { findOutdatedAnswer, leadOf, listSupport, takeoverOf } from "../missed/takeovers.ts";

const MAX_TAKEOVERS = 3;

/** @param lacks the story's change, if the new leader does not have it */
export function takeoverStep(
  { leaderships, stores }: Cluster,
  leadership: Leadership,
  weight: number,
  lacks?: Change,
): Clue {
  const { host, begin } = leadership;
  const rivals = stores.filter((other) => other !== host && leadershipAt(leaderships, other, begin) !== undefined);
  return stepAt(begin, weight, { ...takeoverOf(leaderships, leadership, lacks), rivals });
}

/** @param last the index of the last record that counts */
export function listStepDowns(leaderships: readonly Leadership[], from: number, last: number): Clue[] {
  return leaderships.flatMap((leadership) => {
    const record = findStepDown(leadership);
    if (record === undefined || record.time < from || record.index > last) return [];
    return stepAt(record, Weight.IMPORTANT, { kind: "steps-down", host: leadership.host, leader: leadOf(leadership) });
  });
}

/** Returns the last changes of the leader between a time and a record. */
export function listRoleSteps(cluster: Cluster, from: number, until: StoryRecord): Clue[] {
  const { leaderships } = cluster;
  const begun = leaderships
    .filter(({ begin }) => begin.time >= from && begin.index <= until.index)
    .slice(-MAX_TAKEOVERS);
  return [
    ...begun.reverse().map((leadership) => takeoverStep(cluster, leadership, Weight.IMPORTANT)),
    ...listStepDowns(leaderships, from, until.index).slice(-MAX_TAKEOVERS),
  ];
}

/** Returns the ends of the shown partitions and pauses. What a node does right after them often decides a story. */
export function listHealingSteps({ run }: Cluster, { shown }: StoryFaults, until: StoryRecord): Clue[] {
  return shown.flatMap(({ planned: { fault }, injection: { hosts, to } }) => {
    if (!["partition", "pause", "pause-process"].includes(fault.kind) || to > until.time) return [];
    const end = recordsIn(run, to, to).find(
      (each) => is(each, "fault-ended") && each.data.fault === fault.kind && hosts.includes(each.host),
    );
    return end === undefined ? [] : stepAt(end, Weight.IMPORTANT, eventAt(end, hosts));
  });
}

/** Returns undefined if the trace lacks one of the takeovers. */
export function explainTwoLeaders(cluster: Cluster, hosts: readonly unknown[], epoch: unknown): Account | undefined {
  const [first, second] = hosts.map((host) =>
    cluster.leaderships.find((each) => each.host === host && each.epoch === epoch),
  );
  if (first === undefined || second === undefined) return undefined;
  const [ofFirst, ofSecond] = [listSupport(cluster.run, first), listSupport(cluster.run, second)];
  const sendings = (arrivals: readonly StoryRecord[]) => arrivals.map((arrival) => sendingOf(cluster.run, arrival));
  const [twice] = sendings(ofFirst).flatMap((one) =>
    sendings(ofSecond)
      .filter(({ host }) => host === one.host)
      .map((other) => (one.index < other.index ? tellBoth(cluster, one, other) : tellBoth(cluster, other, one))),
  );
  const describeSupport = ({ host }: Leadership, arrivals: readonly StoryRecord[]): CopyFact[] => {
    const senders = [...new Set(arrivals.map(({ data }) => String(data.from)))];
    return senders.length === 0 ? [] : [{ kind: "supported", host, senders }];
  };
  const cause = findOutdatedAnswer(cluster.run, first) ?? findOutdatedAnswer(cluster.run, second) ?? twice?.fact;
  const why = cause ? [cause] : [...describeSupport(first, ofFirst), ...describeSupport(second, ofSecond)];
  const support = [...ofFirst, ...ofSecond];
  const steps = support.map((arrival) => hearingStep(cluster, arrival));
  const since = Math.min(first.begin.time, ...sendings(support).map(({ time }) => time));
  const restarts = cluster.run.trace.records.filter(
    (each) => is(each, "host-started") && each.time > since && each.index < second.begin.index,
  );
  return {
    fact: { kind: "two-leaders", host: first.host, other: second.host, epoch: Number(epoch), support: why },
    isCause: support.length > 0,
    clues: [
      { ...takeoverStep(cluster, second, Weight.FIRST), wrong: true },
      takeoverStep(cluster, first, Weight.FIRST),
      ...rankFirst([...steps, ...(twice?.clues ?? [])]),
    ],
    spans: [[since, second.begin.time]],
    turns: [...restarts.toReversed(), ...sendings(support)],
  };
}

/** Adds to the account of a change the steps of the two leaders of one epoch, if one of their takeovers is among its steps. */
export function addTwoLeaders(cluster: Cluster, account: Account): Account {
  const shared = findSharedEpoch(cluster.run.trace.records);
  const isShared = ({ record }: Clue): boolean => is(record, "epoch-began") && record.data.epoch === shared?.epoch;
  const earlier =
    shared && account.clues.some(isShared) && explainTwoLeaders(cluster, [shared.first, shared.second], shared.epoch);
  if (!earlier) return account;
  const added = earlier.clues.filter(({ record }) => !account.clues.some((each) => each.record === record));
  return {
    ...account,
    clues: [...added.map((clue) => ({ ...clue, wrong: false, weight: Weight.ESSENTIAL })), ...account.clues],
    spans: [...earlier.spans, ...account.spans],
    turns: [...account.turns, ...earlier.turns],
  };
}

/** Tells what a node that has answered both leaders had written in between, and whether it restarted. */
function tellBoth(cluster: Cluster, first: StoryRecord, second: StoryRecord): { fact: AnsweredBoth; clues: Clue[] } {
  const { run } = cluster;
  const { host } = first;
  const own = run.trace.records.slice(0, second.index).filter((each) => each.host === host);
  const crash = own.find((each) => each.index > first.index && isDown(each));
  const asked = arrivalBehind(run.trace, first) ?? first;
  const last = own.findLast(
    (each) => each.index > asked.index && each.index < (crash?.index ?? 0) && is(each, "file-written"),
  );
  const fact = { kind: "answered-both", host, isRestarted: crash !== undefined } as const;
  if (last === undefined) return { fact, clues: [] };
  const write = wroteAt(cluster, last);
  return { fact: { ...fact, write }, clues: [stepAt(last, Weight.ESSENTIAL, write)] };
}
