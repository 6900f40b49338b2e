/**
 * Builds the "Why" of a missing change: which nodes had it when it was promised, one cause, and the takeover or answer that lacked it.
 * Example: only node-1 had x = 1 when it acknowledged the write; node-1 lost its copy; node-2 took over without the write.
 */
import { arrivalBehind, chainBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { writtenBy } from "../../facts/observations.ts";
import { isDown } from "../../facts/outages.ts";
import { leadershipAt, type Leadership } from "../../facts/leaderships.ts";
import { contentAt, receivedAt } from "../arrival.ts";
import type { CausalChain } from "../clues.ts";
import type { Fact, FactOf } from "../fact.ts";
import { showPath } from "../files/stored-change.ts";
import { findBearing } from "../steps/stopped-messages.ts";
import type { StoryCause } from "../story.ts";
import type { ToldRun } from "../told-run.ts";
import type { Cause, Had, Heard, Holders } from "./facts.ts";
import { isReplicated, type MissCause } from "./find-cause.ts";
import { HOLDING_STATES, isHeld, isLacked, listHoldings, type Holding, type Miss } from "./holdings.ts";
import { findDeposed, findOutdatedAnswer, leadOf, listSupport, readVote } from "./takeovers.ts";

export interface Conclusion {
  readonly fact: Fact | undefined;
  /** Whether the fact says where things went wrong, and not only what was seen. */
  readonly isCause: boolean;
  readonly cause?: StoryCause;
}

/** What only the source of the holdings knows of the decisive node. */
interface Insight {
  readonly cause?: Cause | undefined;
  readonly heard?: Heard | undefined;
  /** Why it still lacked the change, which counts only if no leader has done wrong. */
  readonly lag?: Cause | undefined;
}

type Explanation = Pick<FactOf<"missed">, "cause" | "outcome">;

export function explainMiss(miss: Miss, found: MissCause, insight: Insight): Conclusion {
  const { run, holdings, promise, promisedBy } = miss;
  const { kind, isShownEarly, holding, turn, leader } = found;
  const { cause, outcome } = leader
    ? explainTakeover(miss, found, leader, insight)
    : explainAnswer(miss, found, insight);
  // The cause says itself what these stores had at the promise. The files of a former leader may keep what it has discarded.
  const isFormer = run.askedNodes !== undefined && cause?.kind === "deposed" && cause.how !== "as-replaced";
  const isTold = ({ host, state }: Holding): boolean =>
    cause?.kind === "copies-lost"
      ? cause.when === "earlier" && state === "lost" && cause.hosts.includes(host)
      : (cause?.kind === "not-kept" && host === holding.host) ||
        (isFormer && host === cause.host && cause.act !== "answered");
  const all = listHoldings(holdings, promise.reply);
  const holders: Holders = {
    kind: "holders",
    host: promise.host,
    change: holdings.name,
    when: isShownEarly ? "shown-early" : promisedBy,
    groups: groupHoldings(run, all.every(isTold) ? all : all.filter((each) => !isTold(each)), promise.reply),
    evidence: [promise.reply.index],
  };
  return {
    fact: { kind: "missed", promise: holders, cause, outcome, evidence: [turn.index] },
    isCause: kind !== "read-unexplained" || cause !== undefined,
    cause: { kind, ...(isShownEarly && { isShownEarly }) },
  };
}

export function toWhy({ fact, isCause, cause }: Conclusion): Omit<CausalChain, "clues"> {
  if (fact === undefined) return { why: undefined };
  return isCause ? { why: fact, cause } : { why: undefined, facts: [fact] };
}

/** Groups the stores by what they had at a record, and by whether they were down. */
export function groupHoldings({ trace }: ToldRun, holdings: readonly Holding[], { index }: StoryRecord): Had[] {
  const outages = trace.records.slice(0, index).filter((each) => isDown(each) || is(each, "host-started"));
  const wasDown = (host: string): boolean =>
    outages
      .filter((each) => each.host === host)
      .slice(-1)
      .some(isDown);
  return HOLDING_STATES.flatMap((state) =>
    [false, true].flatMap((down): Had | [] => {
      const hosts = holdings.flatMap((each) => (each.state === state && wasDown(each.host) === down ? each.host : []));
      return hosts.length === 0 ? [] : { kind: "had", hosts, state, isDown: down };
    }),
  );
}

function explainTakeover(miss: Miss, found: MissCause, leader: Leadership, insight: Insight): Explanation {
  const { holdings, promise } = miss;
  const { host, begin } = leader;
  const isBeforePromise = begin.index < promise.answer.index;
  // A copy that a store got only after the promise is none on which that has relied.
  const relied = found.losers.filter((each) => timeLoss(miss, each) !== "got-later");
  const deposed = isBeforePromise || !isReplicated(holdings, promise.reply) ? findPromiser(miss) : undefined;
  const own = relied.find((each) => each.host === host);
  // Two leaders of one epoch make logs that look alike, which no voter can tell apart. A story of servers notes them.
  const shared = findSharedEpoch(miss, leader);
  const cause =
    findOutdatedAnswer(miss.run, leader) ??
    (shared ? (miss.run.isCompiled ? undefined : shared) : findVotes(miss, leader)) ??
    describeLoss(miss, own, relied) ??
    deposed ??
    insight.cause ??
    findEarlyConfirmation(miss) ??
    describeLoss(miss, relied[0], relied);
  const isTold = isBeforePromise && cause?.kind === "deposed" && cause.successor === host;
  if (isTold && cause.next?.epoch === leader.epoch) return { cause, outcome: [] };
  return { cause, outcome: [{ kind: "led-without", host, leader: leadOf(leader), isBeforePromise }] };
}

function explainAnswer(miss: Miss, { kind, holding }: MissCause, insight: Insight): Explanation {
  const { holdings, promise, answer, isCompared = false } = miss;
  const { host, state, instead } = holding;
  const [loss, promiser] = [describeLoss(miss, holding, [holding]), findPromiser(miss)];
  if (kind === "lost-before-reply") return { cause: loss, outcome: promiser ? [promiser] : [] };
  if (instead !== undefined) return { cause: { kind: "overwritten", host, old: instead }, outcome: [] };
  const shown = describeAnswer(miss, holding);
  if (insight.cause) return { cause: insight.cause, outcome: insight.cause.kind === "skipped" ? [shown] : [] };
  if (loss) return { cause: loss, outcome: holdings.stores.length > 1 && !isCompared ? [shown] : [] };
  if (isCompared) return { cause: undefined, outcome: [shown] };
  // A lag does not explain a change that is still missing at the end of a run.
  const [heard, early] = miss.isLasting ? [] : [insight.heard, isHeld(holding) ? findNewLeader(miss) : undefined];
  const reader = findDeposed(holdings.leaderships, answer, "answered");
  if (reader) return { cause: reader, outcome: heard ? [heard] : [] };
  const unbacked = isReplicated(holdings, promise.reply) ? undefined : (promiser ?? findEarlyConfirmation(miss));
  // A store that has only received a change may have refused it.
  if (unbacked && state !== "synced" && state !== "unsynced" && state !== "applied")
    return { cause: unbacked, outcome: isLacked(holding) ? [shown] : [] };
  if (early) return { cause: early, outcome: [] };
  if (insight.lag) return { cause: insight.lag, outcome: [] };
  // Of a store whose copy is unknown, there is no more to say than the symptom does.
  return { cause: undefined, outcome: [state === "unknown" && !shown.asked ? [] : shown, heard ?? []].flat() };
}

function describeAnswer({ holdings, answer, isCompared = false }: Miss, holding: Holding): FactOf<"shown-without"> {
  const [{ host, state, isOnlyLogged }, asked] = [holding, answer.reply.host];
  const relay = asked !== host && holdings.stores.includes(asked) && !isCompared && { asked };
  return { kind: "shown-without", host, state: isOnlyLogged ? "only-logged" : state, isCompared, ...relay };
}

/** A message that a store had sent before a change was requested cannot confirm that change. */
function findEarlyConfirmation({ run, holdings, promise, promisedBy }: Miss): Cause | undefined {
  const { host, request, answer } = promise;
  const trigger = arrivalBehind(run.trace, answer);
  if (promisedBy !== "acknowledged" || trigger === undefined || isReplicated(holdings, promise.reply)) return undefined;
  const heard = run.trace.records
    .slice(request.index + 1, answer.index)
    .filter((each) => each.host === host && isHeard(each) && each.data.from === trigger.data.from);
  const { host: from, time } = sendingOf(run, trigger);
  const isEarly = heard.includes(trigger) && heard.every((each) => sendingOf(run, each).index < request.index);
  return isEarly && holdings.stores.includes(from)
    ? { kind: "early-confirmation", host, from, age: request.time - time }
    : undefined;
}

function findPromiser({ holdings, promise, promisedBy }: Miss) {
  return promisedBy === "applied" ? undefined : findDeposed(holdings.leaderships, promise, promisedBy);
}

/** Returns undefined unless another node has led the epoch of the promise too, before a leader of a later one. */
function findSharedEpoch({ run, holdings: { leaderships }, promise }: Miss, leader: Leadership): Cause | undefined {
  const own = leadershipAt(leaderships, promise.host, promise.request);
  if (own?.epoch === undefined || own.epoch === leader.epoch) return undefined;
  const { host, epoch } = own;
  const other = leaderships.find(
    (each) => each.epoch === epoch && each.host !== host && each.begin.index < leader.begin.index,
  );
  if (other === undefined) return undefined;
  const vote = findOutdatedAnswer(run, own) ?? findOutdatedAnswer(run, other);
  return { kind: "shared-epoch", host, other: other.host, epoch, ...(vote && { vote }) };
}

/** A successor is new until it has completed a change of its own. */
function findNewLeader({ run, holdings, promise, answer: { host, request, answer } }: Miss): Cause | undefined {
  const begun = leadershipAt(holdings.leaderships, host, answer)?.begin.time ?? -1;
  const hasChanged = run.operations.some(
    ({ readOnly, outcome, invoked, completed }) =>
      !readOnly && outcome === "ok" && invoked > begun && completed < request.time,
  );
  // A node that has only restarted, with no other leader in between, has more likely forgotten the change.
  const isSuccessor =
    host !== promise.host ||
    holdings.leaderships.some(
      (each) => each.host !== host && each.begin.time > holdings.change.invoked && each.begin.time < begun,
    );
  return begun > holdings.change.invoked && isSuccessor && !hasChanged
    ? { kind: "new-leader", host, age: answer.time - begun }
    : undefined;
}

/** A protocol need not protect a change that only a minority had at its promise, so the votes are then not the cause. */
function findVotes({ run, holdings, promise }: Miss, leader: Leadership): Cause | undefined {
  const { host, begin } = leader;
  if (2 * listHoldings(holdings, promise.reply).filter(isHeld).length <= holdings.stores.length) return undefined;
  const votes = listSupport(run, leader).flatMap((vote) => {
    const sent = sendingOf(run, vote);
    const request = arrivalBehind(run.trace, sent);
    const isGranted = readVote(run, vote) ?? vote === arrivalBehind(run.trace, begin);
    const isOfHolder = holdings.stores.includes(sent.host) && isHeld(holdings.at(sent.host, sent));
    return isGranted && isOfHolder && request?.data.from === host ? request : [];
  });
  const senders = [...new Set(votes.map((request) => request.host))];
  return votes[0] && { kind: "voted", host, senders, request: contentAt(run, votes[0]) };
}

function timeLoss({ holdings, promise: { reply } }: Miss, { host, loss }: Holding): FactOf<"copies-lost">["when"] {
  if ((loss?.time ?? 0) <= reply.time) return "earlier";
  return isLacked(holdings.at(host, reply)) ? "got-later" : "later";
}

/** Returns the loss of one store, which names those of `others` that have lost their copies in the same way. */
function describeLoss(miss: Miss, first: Holding | undefined, others: readonly Holding[]): Cause | undefined {
  if (first?.loss === undefined) return undefined;
  const [{ how, stage, record }, when] = [first.loss, timeLoss(miss, first)];
  const isAlike = (each: Holding): boolean =>
    each.loss?.how === how && each.loss.stage === stage && timeLoss(miss, each) === when;
  const hosts = (how === "file-call" ? [first] : others.filter(isAlike)).map(({ host }) => host);
  const path = how === "file-call" ? showPath(miss.run, record.data.to ?? record.data.path) : "";
  return { kind: "copies-lost", hosts, when, how, stage, path };
}

/**
 * Finds the message that brought a node of a model the change which it did not keep. A node that only lags may rightly
 * refuse such a message, so the promise must have relied on it, or the change must be missing for good.
 */
export function findUnkept(miss: Miss, { holding: { host, state }, turn, leader }: MissCause): Cause | undefined {
  const { run, holdings, promise } = miss;
  if (state !== "unstored" && state !== "unapplied") return undefined;
  const sought = { key: holdings.name.key, value: writtenBy(holdings.change) };
  const receipts = recordsIn(run, holdings.change.invoked, turn.time)
    .filter((each) => each.host === host && isHeard(each) && holdings.stores.includes(each.data.from))
    .filter((each) => findBearing(run, each, sought) === "carries");
  const relied = chainBehind(run.trace, promise.answer).find((each) => receipts.includes(each));
  const receipt = relied ?? (leader === undefined && miss.isLasting ? receipts.at(-1) : undefined);
  return receipt && { kind: "not-kept", event: receivedAt(run, receipt), state };
}
