/** Puts the cause of a missed change into words: who had it when it was promised, who lost it, and who went on without it. */
import type { Message } from "../../../host/text/message.ts";
import { findStepDown, findSuccessor, reignAt } from "../../facts/reigns.ts";
import { joinSentences, storyMessage, type Trail } from "../clues.ts";
import { describeGivingUp } from "../files/stored-change.ts";
import type { StoryCause } from "../story.ts";
import type { MissCause } from "./find-cause.ts";
import { isHeld, isLacked, listHoldings, type Answer, type CopyLoss, type Miss } from "./holdings.ts";
import { describeHoldings, nameLeader, phrase } from "./words.ts";
import { shownValues } from "../../../messages/shown-values.ts";
import type { IdAfter } from "../../../messages/english.ts";

/**
 * The size of a sentence is the number of the values that it states, which is the same in every language, and a constant
 * for the words around them. Sentences of the largest total size have about fifty words. The steps show the rest.
 */
const SIZE = { ofSentence: 4, ofWhy: 32 };

/** The order in which sentences get the room. A "reason" names a cause even if the holdings alone show none. */
const NEEDS = ["frame", "reason", "detail"] as const;

/** A sentence that may become a part of "Why". */
export interface Remark {
  readonly message: Message;
  readonly need: (typeof NEEDS)[number];
}

/** What only the source of the holdings knows: of the promise, and of the takeover or the answer. */
export interface Remarks {
  readonly ofPromise?: readonly Remark[];
  readonly ofTurn?: readonly Remark[];
}

export interface Conclusion {
  readonly sentences: readonly Message[];
  /** Whether they say where things went wrong, and not only what was seen and ruled out. */
  readonly isCause: boolean;
  readonly cause?: StoryCause;
  /** The parameters by which pictures find the change and the decisive node. */
  readonly params?: Message["params"];
}

export function remark(need: Remark["need"], ...messages: readonly (Message | undefined)[]): Remark[] {
  return messages.flatMap((message) => (message === undefined ? [] : { message, need }));
}

/** Returns the sentences that fit into a "Why", in their order. The frame and the first reason are never left out. */
export function selectSentences(remarks: readonly Remark[]): Message[] {
  const decisive = remarks.find(({ need }) => need === "reason");
  const kept = new Set<Remark>();
  let room = SIZE.ofWhy;
  for (const each of remarks.toSorted((a, b) => NEEDS.indexOf(a.need) - NEEDS.indexOf(b.need))) {
    room -= SIZE.ofSentence + shownValues(each.message).length;
    if (room >= 0 || each.need === "frame" || each === decisive) kept.add(each);
  }
  return remarks.filter((each) => kept.has(each)).map(({ message }) => message);
}

export function explainMiss(miss: Miss, cause: MissCause, { ofPromise = [], ofTurn = [] }: Remarks): Conclusion {
  const { holdings, promise, promisedBy, answer } = miss;
  const { kind, isShownEarly, holding, turn, leader } = cause;
  const ofReader = [...(leader || miss.isCompared ? [] : describeRole(miss, answer, "answered")), ...ofTurn];
  const hasReason = ofReader.some(({ need }) => need === "reason");
  const isCause = kind !== "read-unexplained" || hasReason;
  const sentences = selectSentences([
    ...remark("frame", describePromise(miss, cause)),
    ...(promisedBy === "applied" ? [] : describeRole(miss, promise, promisedBy)),
    ...ofPromise,
    ...describeLosses(miss, cause),
    ...describeTurn(miss, cause, hasReason),
    ...ofReader,
  ]);
  const isRuledOut = !isCause && (holding.state === "synced" || holding.state === "unsynced");
  return {
    sentences: isRuledOut ? [...sentences, phrase("ruled-out", { host: holding.host })] : sentences,
    isCause,
    cause: { kind, ...(isShownEarly && { isShownEarly }) },
    params: { ...holdings.name.params, operation: holdings.change.index, host: holding.host, turnRecord: turn.index },
  };
}

/** Makes the sentences the "Why" of a trail, or else one fact, because a terminal that lacks room keeps only the first. */
export function toWhy({ sentences, isCause, cause, params }: Conclusion): Omit<Trail, "clues"> {
  if (sentences.length === 0) return { why: undefined };
  const joined = joinSentences(sentences);
  return isCause
    ? { why: storyMessage("why-held", params, { sentences: joined }), cause, isRead: true }
    : { why: undefined, facts: [joined] };
}

function describePromise({ run, holdings, promise, promisedBy }: Miss, { isShownEarly }: MissCause): Message {
  const holders = describeHoldings(run, listHoldings(holdings, promise.reply), promise.reply);
  if (holders === undefined) return phrase("holders-unknown", {}, { change: holdings.name });
  const params = { host: promise.host, replyRecord: promise.reply.index };
  return phrase(`when-${isShownEarly ? "shown-early" : promisedBy}`, params, { change: holdings.name, holders });
}

/** Says that a node answered as a replaced leader, or after it had given up the lead in which it got the request. */
function describeRole({ holdings: { reigns } }: Miss, given: Answer, verb: "acknowledged" | "returned" | "answered") {
  const { host, request, answer } = given;
  const [former, reign] = [reignAt(reigns, host, request), reignAt(reigns, host, answer)];
  const [successor, act] = [findSuccessor(reigns, given), phrase(`act-${verb}`)];
  if (reign !== undefined && successor !== undefined) {
    const params = { host, successor: successor.host, age: answer.time - successor.begin.time };
    return remark(
      "reason",
      phrase("as-replaced", params, { act, leader: nameLeader(reign), next: nameLeader(successor) }),
    );
  }
  if (former === undefined || former === reign) return [];
  const leader = nameLeader(former);
  if (reign !== undefined)
    return remark("reason", phrase("in-later-lead", { host }, { act, leader, next: nameLeader(reign) }));
  const stepDown = findStepDown(former);
  return remark(
    "reason",
    stepDown && phrase("after-stepping-down", { host, age: answer.time - stepDown.time }, { act, leader }),
  );
}

/** Tells the losses that the result needs: before a takeover those of any store, and otherwise that of the decisive one. */
function describeLosses({ run, holdings, promise }: Miss, { losers, holding, leader }: MissCause): Remark[] {
  // The first sentence has said what a store had at the promise, so a loss must say what the store has done since.
  const chooseWords = (host: string, { stage }: CopyLoss): IdAfter<"story-cluster-"> => {
    const before = holdings.at(host, promise.reply);
    if (isLacked(before)) return "got-and-lost";
    return before.state === "unwritten" && (stage === "unsynced" || stage === "synced")
      ? "wrote-and-lost"
      : "lost-later";
  };
  const losses = losers.flatMap(({ host, loss }) =>
    loss && (leader || host === holding.host) ? { host, later: chooseWords(host, loss), ...loss } : [],
  );
  const isAlike = (one: (typeof losses)[number], other: typeof one): boolean =>
    one.time === other.time && one.how === other.how && one.stage === other.stage && one.later === other.later;
  return losses
    .filter((loss) => losses.find((other) => isAlike(loss, other)) === loss)
    .sort((one, other) => one.time - other.time)
    .flatMap((loss, place) => {
      const { record, time, how, stage, later } = loss;
      const hosts = losses.filter((other) => isAlike(loss, other)).map(({ host }) => host);
      const isCrash = how === "power" || how === "exit" || how === "restart";
      const isStaged = isCrash && (stage === "synced" || stage === "unsynced" || stage === "unwritten");
      const parts = {
        crash: phrase(`crash-${how}`, how === "file-call" ? describeGivingUp(run, record) : {}),
        stage: phrase(isStaged ? `stage-${stage}` : "stage-unknown"),
      };
      const age = time - promise.reply.time;
      const message = phrase(age > 0 ? later : "lost-earlier", { hosts: hosts.join(", "), age }, parts);
      if (leader === undefined) return remark("frame", message);
      return remark(place === 0 || hosts.includes(holding.host) ? "reason" : "detail", message);
    });
}

/** @param hasReason whether another sentence says why the node has answered as it did */
function describeTurn({ run, holdings, promise, isCompared }: Miss, cause: MissCause, hasReason: boolean): Remark[] {
  const { kind, holding, leader } = cause;
  const { host, state, instead } = holding;
  if (leader !== undefined) {
    const { begin } = leader;
    const isLater = begin.index > promise.answer.index;
    const holders = isLater ? describeHoldings(run, listHoldings(holdings, begin).filter(isHeld), begin) : undefined;
    const id = isLater ? "took-over-without" : "had-taken-over-without";
    return [
      // The sentence about the replaced leader's role has already told a takeover that came before the change.
      ...remark(
        begin.time < holdings.change.invoked ? "detail" : "frame",
        phrase(id, { host }, { leader: nameLeader(leader) }),
      ),
      ...remark("detail", holders && phrase("at-that-time", {}, { holders })),
    ];
  }
  if (instead !== undefined) return remark("frame", phrase("had-older", { host, old: instead }));
  if (state === "unknown" || state === "overtaken" || kind === "lost-before-reply") return [];
  const parts = { state: phrase(kind === "read-unapplied" ? "had-only-logged" : `had-${state}`) };
  if (isCompared === true) return remark("frame", phrase("compared", { host }, parts));
  if (state === "lost") return [];
  // Bytes in a file do not show that a node still uses them, so they must not contradict a known reason.
  if (kind === "read-unexplained") return hasReason ? [] : remark("frame", phrase("answered-despite", { host }, parts));
  const isKnown = hasReason && kind === "read-without" && holdings.at(host, promise.reply).state === state;
  return isKnown ? [] : remark("frame", phrase("answered", { host }, parts));
}
