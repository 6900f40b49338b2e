/**
 * Decides which node lost or missed a change, and at which moment, using only what each node held when.
 * Example: if node-2 became leader without an acknowledged write, that takeover is the decisive moment, and not the later read.
 */
import type { CauseKind } from "../../../scenarios/remedies.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { resumesOldEpoch } from "../../facts/leaders.ts";
import { findReplacement, findSuccessor, leadershipAt, type Leadership } from "../../facts/leaderships.ts";
import { isService } from "../../facts/traffic.ts";
import type { StoryCause } from "../story.ts";
import { isHeld, isLacked, listHoldings, type Holding, type Holdings, type Miss } from "./holdings.ts";

export interface MissCause extends StoryCause {
  /** What the decisive node had at `turn`. */
  readonly holding: Holding;
  /** The takeover without the change, or else the answer without it. */
  readonly turn: StoryRecord;
  readonly leader?: Leadership | undefined;
  /** The stores that had lost their copies by then. */
  readonly losers: readonly Holding[];
}

export function findCause(miss: Miss): MissCause {
  const { holdings, promise, promisedBy, answer, shownAt } = miss;
  const promised = listHoldings(holdings, promise.reply);
  const isCommitted =
    isReplicated(holdings, promise.reply) &&
    listNewLeaderships(miss).some(({ begin }) => begin.index > promise.reply.index);
  const isShownEarly = promisedBy === "returned" && holdings.change.completed > promise.reply.time && !isCommitted;
  const conclude = (kind: CauseKind, host: string, turn: StoryRecord, leader?: Leadership): MissCause => {
    const losers = listHoldings(holdings, turn).filter(({ loss }) => loss !== undefined);
    return { kind, isShownEarly, holding: holdings.at(host, turn), turn, leader, losers };
  };
  // If the change was gone for good before its acknowledgement, no later leader or reader could have had it.
  const isGone = promised.every(isLacked) && !listHoldings(holdings, shownAt).some(isHeld);
  if (promisedBy === "acknowledged" && isGone && holdings.at(promise.host, promise.reply).loss !== undefined)
    return conclude("lost-before-reply", promise.host, promise.reply);
  const own = holdings.at(answer.host, shownAt);
  const lacking = listNewLeaderships(miss).filter((leadership) => hasLedWithout(miss, leadership));
  const takeovers = holdings.leaderships.map(({ begin }) => begin);
  const leader = lacking.find(({ begin }) => !resumesOldEpoch(begin, takeovers)) ?? lacking[0];
  // A store whose copy has outlasted that leader has a reason of its own to answer without it.
  if (leader === undefined || own.state === "applied" || own.isOnlyLogged === true)
    return conclude(classifyAnswer(miss, own), answer.host, shownAt);
  const all = listHoldings(holdings, leader.begin);
  const hasLost = all.some(({ loss }) => loss !== undefined);
  const missesUpload = hasLost && all.some((each) => isService(each.host) && isLacked(each));
  const kind = missesUpload ? "led-without-upload" : hasLost ? "led-after-loss" : "led-without";
  return conclude(kind, leader.host, leader.begin, leader);
}

/** Returns the leaderships that began between the change and the answer, and the one that had replaced its promiser's. */
export function listNewLeaderships({ holdings: { leaderships, change }, promise, answer }: Miss): Leadership[] {
  const replacement = leadershipAt(leaderships, promise.host, promise.request) && findSuccessor(leaderships, promise);
  return leaderships.filter(
    (each) => each === replacement || (each.begin.time >= change.invoked && each.begin.index < answer.answer.index),
  );
}

/** Whether a service has the change at a record, or most stores have synced or applied it. */
export function isReplicated(holdings: Holdings, at: StoryRecord): boolean {
  const all = listHoldings(holdings, at);
  const service = all.find(({ host }) => isService(host));
  const safe = all.filter(({ state }) => state === "synced" || state === "applied");
  return service === undefined ? 2 * safe.length > all.length : isHeld(service);
}

/** A leader may get a change after its takeover: one that was still under way, or one that it recovers from the others. */
function hasLedWithout({ holdings, promise: { reply }, answer: { answer } }: Miss, leadership: Leadership): boolean {
  const { host, begin, end = answer } = leadership;
  if (end.index < reply.index || findReplacement(holdings.leaderships, leadership, reply) !== undefined) return false;
  const first = holdings.at(host, begin.index > reply.index ? begin : reply);
  const last = holdings.at(host, end.index < answer.index ? end : answer);
  const hasStored = ["synced", "unsynced", "applied", "pending"].includes(last.state);
  return isLacked(first) && !hasStored && (last.loss?.time ?? 0) <= begin.time;
}

function classifyAnswer({ isCompared }: Miss, own: Holding): CauseKind {
  if (own.instead !== undefined) return "read-replaced";
  if (own.loss !== undefined) return "read-after-loss";
  if (isLacked(own)) return isCompared === true ? "never-arrived" : "read-without";
  return own.isOnlyLogged === true ? "read-unapplied" : "read-unexplained";
}
