/** Explains why a read from real servers lacks a change, with the steps and causes that their recorded messages and files show. */
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findSuccessor, leadershipAt, type Leadership } from "../../facts/leaderships.ts";
import { eventAt, rankFirst, stepAt, Weight, type Clue } from "../clues.ts";
import { explainMiss } from "../missed/explain-miss.ts";
import type { Heard } from "../missed/facts.ts";
import { findCause, isReplicated, listNewLeaderships, type MissCause } from "../missed/find-cause.ts";
import { isHeld, isLacked, listHoldings } from "../missed/holdings.ts";
import type { Account, RecordedMiss } from "./cluster.ts";
import { tellLag } from "./lagging-store.ts";
import { tellLaterChange } from "./later-changes.ts";
import { tellOlderValue } from "./older-value.ts";
import { listAwaitedSteps, listDropSteps, listSpreadSteps } from "./spread-steps.ts";
import { listStepDowns, takeoverStep } from "./turn-steps.ts";

const MAX_OTHER_TAKEOVERS = 2;

export function followRecording(miss: RecordedMiss): Account {
  const { cluster, holdings, promise, read, answer } = miss;
  const { change } = holdings;
  const cause = findCause(miss);
  const { leader, turn, holding, losers } = cause;
  const older = leader ? undefined : tellOlderValue(miss, holding);
  const own = older?.cause ? older : tellLaterChange(cluster, holdings, holding.host, turn);
  const lag = leader || own.cause ? undefined : tellLag(miss);
  const conclusion = explainMiss(miss, cause, { cause: own.cause, lag: lag?.cause, heard: describeWait(miss, cause) });
  const ofTurn = leader || older?.receipt ? [] : listAwaitedSteps(cluster, answer, []);
  // After a takeover without the change, its last copy may be removed even later than the read.
  const last = leader ? listHoldings(holdings, cluster.run.trace.records.at(-1) ?? turn) : [holding];
  const removals = last.flatMap(({ loss }) => (loss?.how === "file-call" ? loss.record : []));
  const restart = recordsIn(cluster.run, change.invoked, turn.time).findLast(
    (each) => each.host === holding.host && is(each, "host-started") && each.index < turn.index,
  );
  const isKept = restart !== undefined && !isLacked(holdings.at(holding.host, restart));
  const decided = Math.max(promise.reply.time, turn.time);
  return {
    ...conclusion,
    clues: [
      ...listTakeoverSteps(miss, leader),
      ...removals.map((record) => {
        const weight = record.index > turn.index ? Weight.IMPORTANT : Weight.FIRST;
        return stepAt(record, weight, { kind: "removes-copy", event: eventAt(record), change: holdings.name });
      }),
      ...rankFirst([...own.clues, ...ofTurn, ...(lag?.clues ?? []), ...listPromiseSteps(miss, cause, older?.receipt)]),
      ...(older?.clues ?? []),
      ...listDropSteps(cluster, holdings, holding.host, turn),
    ],
    spans: [
      [Math.min(change.invoked, turn.time), decided],
      [read.invoked, answer.reply.time],
    ],
    turns: [
      turn,
      promise.answer,
      ...(restart ? [restart] : []),
      ...losers.flatMap(({ loss }) => loss?.record ?? []),
      ...removals,
    ],
    unexplainedLoss: isKept || losers.some(({ loss }) => loss?.stage === "synced") ? change : undefined,
  };
}

/** Returns the leadership in which the node that has promised the change got it; undefined if it did not lead then. */
function findFirstLeadership({ holdings, promise: { host, request } }: RecordedMiss): Leadership | undefined {
  const [receipt = request] = holdings.listReceipts(host);
  return leadershipAt(holdings.leaderships, host, request) ?? leadershipAt(holdings.leaderships, host, receipt);
}

/** @param returned the arrival of an older value that has replaced the change */
function listPromiseSteps(
  miss: RecordedMiss,
  { losers, holding }: MissCause,
  returned: StoryRecord | undefined,
): Clue[] {
  const { cluster, holdings, promise, answer } = miss;
  const isWidespread = isReplicated(holdings, promise.reply) && returned === undefined;
  const hasEnded = (findFirstLeadership(miss)?.end?.index ?? Infinity) < promise.answer.index;
  // How a change has reached a majority that kept it is beside the point.
  const isRoutine = isWidespread && losers.length === 0;
  const replies = promise.awaited.map((arrival) => sendingOf(cluster.run, arrival));
  const spread = cluster.stores
    .filter((store) => !isRoutine || (store === answer.host && isHeld(holding)))
    .flatMap((store) => listSpreadSteps(cluster, holdings, store, returned ?? answer.answer))
    .map((step) => (!isWidespread && replies.includes(step.record) ? { ...step, weight: Weight.ESSENTIAL } : step));
  return (isRoutine || isHeld(holding)) && !hasEnded
    ? spread
    : [...listAwaitedSteps(cluster, promise, spread), ...spread];
}

/** Says on which other nodes a read has relied. */
function describeWait({ cluster, promisedBy, answer }: RecordedMiss, { holding }: MissCause): Heard | undefined {
  const { host, awaited, isAlone, request } = answer;
  // If only a read has shown the change, the older value may be the right one.
  if (promisedBy !== "acknowledged" && !isLacked(holding)) return undefined;
  // Many protocols let a follower answer alone, so saying that it did would suggest a check that is not missing.
  const isFollower = cluster.hasLeader && leadershipAt(cluster.leaderships, host, answer.answer) === undefined;
  if (isAlone) return isFollower ? undefined : { kind: "heard", host, senders: [] };
  const senders = [...new Set(awaited.map(({ data }) => String(data.from)))];
  const age = request.time - Math.max(...awaited.map((each) => sendingOf(cluster.run, each).time));
  return senders.length === 0 ? undefined : { kind: "heard", host, senders, age };
}

function listTakeoverSteps(miss: RecordedMiss, leader: Leadership | undefined): Clue[] {
  const { cluster, holdings, promise, answer } = miss;
  const { leaderships, change, name } = holdings;
  // That another node leads on under a new number changes nothing for the one that answers.
  const goesOn = (leadership: Leadership): boolean =>
    leadership.host !== answer.host &&
    leadership.begin.index > promise.answer.index &&
    leaderships.some(({ end }) => end === leadership.begin);
  const begun = listNewLeaderships(miss).filter((leadership) => !goesOn(leadership));
  const successor = leader ?? begun.findLast(({ begin }) => begin.index > promise.answer.index);
  const replacing = [promise, ...(leader ? [] : [answer])]
    .filter(({ host, request }) => leadershipAt(leaderships, host, request) !== undefined)
    .flatMap((decision) => findSuccessor(leaderships, decision) ?? []);
  const others = begun
    .filter(({ begin }) => begin.index < (successor?.begin.index ?? Infinity))
    .slice(-MAX_OTHER_TAKEOVERS);
  const last = leader ? undefined : begun.findLast(({ host }) => host === answer.host);
  const again = begun.filter((each) => each === leadershipAt(leaderships, promise.host, promise.answer));
  const steps = [...new Set([successor ?? [], replacing, again, others, last ?? []].flat())].map((leadership) => {
    // Bytes in a file do not show that a new leader still uses them, so a step says only that it lacks the change.
    const lacks = leadership.begin.time >= change.invoked && isLacked(holdings.at(leadership.host, leadership.begin));
    const isTold = lacks && (leadership === successor || leadership.begin.index > promise.reply.index);
    const ofOther = leadership === successor ? Weight.ESSENTIAL : Weight.IMPORTANT;
    const weight = leadership === leader || replacing.includes(leadership) ? Weight.FIRST : ofOther;
    const step = takeoverStep(cluster, leadership, weight, isTold ? name : undefined);
    return leadership === leader ? { ...step, act: leadership.begin } : step;
  });
  // A leader that has kept a lost change to itself may step down, and discard it, only after the read.
  const former = leaderships.filter((each) => each === findFirstLeadership(miss));
  return [...steps, ...listStepDowns(former, 0, leader ? Infinity : answer.answer.index)];
}
