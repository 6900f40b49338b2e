/** Explains a read that lacks a change: who had it when it was promised, who lost it, who led next, and who answered. */
import type { Message } from "../../../host/text/message.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findStepDown, reignAt, type Reign } from "../../facts/reigns.ts";
import { Weight } from "../clues.ts";
import { describeGivingUp, showPath } from "../files/stored-change.ts";
import { listOrigins } from "../trails/old-read.ts";
import type { Account, Part } from "./account.ts";
import { tellReturn, type Return } from "./aftermath.ts";
import { tellRead } from "./answered-read.ts";
import { Holdings, isHeld, isLacked, type Holding } from "./holdings.ts";
import { tellLaterChange } from "./later-changes.ts";
import { describeCut, describeRole, findRestart, findSuccessor, type Miss } from "./miss.ts";
import {
  endStep,
  findConfirmation,
  hearingStep,
  listAwaitedSteps,
  listSpreadSteps,
  recordStep,
} from "./spread-steps.ts";
import { listStepDowns, takeoverStep } from "./turn-steps.ts";
import { listSupport } from "./two-leaders.ts";
import { describeHoldings, nameChange, nameLeader, phrase, quoteMessage } from "./words.ts";

const MAX_OTHER_TAKEOVERS = 2;

export function explainMiss(miss: Miss): Account {
  const { cluster, holdings, promise, read, answer } = miss;
  const { change } = holdings;
  const replacement = reignAt(cluster.reigns, promise.host, promise.request) && findSuccessor(cluster, promise);
  const begun = cluster.reigns.filter(
    (each) => each === replacement || (each.begin.time >= change.invoked && each.begin.index < answer.answer.index),
  );
  const atRead = holdings.at(answer.host, answer.answer);
  const lacking = begun.find((reign) => hasLedWithout(miss, reign));
  const successor = lacking ?? begun.findLast(({ begin }) => begin.index > promise.answer.index);
  const ends = listEnds(miss, lacking);
  const origin = listOrigins(cluster.run.operations, read).at(-1);
  const older = origin && new Holdings(cluster, holdings.carriers, origin);
  const mayHaveReturned = older !== undefined && lacking === undefined && miss.isAcknowledged;
  const returned = mayHaveReturned ? tellReturn(cluster, holdings, older, answer.answer) : undefined;
  const parts = [
    tellPromise(miss, ends, atRead, returned),
    tellLosses(miss, ends),
    ...(lacking ? [tellLastWrite(miss, ends, lacking)] : []),
    tellTakeovers(miss, begun, successor, lacking !== undefined),
    lacking ? tellLaterChange(cluster, holdings, lacking.host, lacking.begin) : { sentences: [], clues: [] },
    tellRemovals(miss, ends, lacking),
    // What the nodes had of the change says nothing once they have replaced it.
    returned ?? tellRead(miss, atRead, lacking, older),
  ];
  const clues = parts.flatMap((part) => part.clues);
  const restarts = [...new Set([(lacking ?? answer).host, (successor ?? answer).host])].flatMap(
    (host) => findRestart(miss, host, host === lacking?.host ? lacking.begin : answer.answer) ?? [],
  );
  const decided = Math.max(promise.reply.time, lacking?.begin.time ?? answer.answer.time);
  const isKept = (restart: StoryRecord): boolean =>
    !["none", "seen", "lost"].includes(holdings.at(restart.host, restart).state);
  const hasLostSynced = ends.some(
    ({ host, state, end }) => state === "lost" && end && holdings.at(host, end).state === "synced",
  );
  return {
    sentences: parts.flatMap((part) => part.sentences),
    isCause:
      returned !== undefined ||
      atRead.state !== "unknown" ||
      lacking !== undefined ||
      findSuccessor(cluster, answer) !== undefined,
    clues,
    spans: [
      [Math.min(change.invoked, replacement?.begin.time ?? Infinity), decided],
      [read.invoked, answer.reply.time],
    ],
    turns: [promise.answer, ...(lacking ? [] : [answer.answer]), ...restarts, ...ends.flatMap(({ end }) => end ?? [])],
    unexplainedLoss: hasLostSynced || restarts.some(isKept) ? change : undefined,
  };
}

/** A leader may get a change after its takeover: one that was still under way, or one that it recovers from the others. */
function hasLedWithout({ holdings, promise, answer }: Miss, { host, begin, end }: Reign): boolean {
  const { state } = holdings.at(host, { index: Math.min(end?.index ?? Infinity, answer.answer.index) });
  const hasWritten = state === "synced" || state === "unsynced";
  return !hasWritten && isLacked(holdings.at(host, begin.index > promise.reply.index ? begin : promise.reply));
}

/**
 * Returns the stores whose copies had ended when a leader without the change took over, or else at the read. After such
 * a takeover, the last copy may be removed even later than that.
 */
function listEnds({ cluster, holdings, answer }: Miss, lacking: Reign | undefined): Holding[] {
  const moments = lacking === undefined ? [answer.answer] : [lacking.begin, answer.answer];
  return cluster.stores.flatMap((host) => {
    const ended = moments.map((moment) => holdings.at(host, moment)).find(({ end }) => end !== undefined);
    const last = holdings.at(host, { index: Infinity });
    return ended ?? (lacking !== undefined && last.state === "removed" ? last : []);
  });
}

/** Returns the reign in which the node that has promised the change got it; undefined if it did not lead then. */
function findFirstReign({ cluster, holdings, promise: { host, request } }: Miss): Reign | undefined {
  const [receipt = request] = holdings.listReceipts(host);
  return reignAt(cluster.reigns, host, request) ?? reignAt(cluster.reigns, host, receipt);
}

/** Says that a node has returned a change which it had got in a reign that was over. */
function describeLeftover(miss: Miss): Message[] {
  const { host, request } = miss.promise;
  const reign = findFirstReign(miss);
  if (reign?.end === undefined || reign.end.index > request.index) return [];
  return [phrase("kept-after-lead", { host, age: request.time - reign.end.time }, { leader: nameLeader(reign) })];
}

function tellPromise(miss: Miss, ends: readonly Holding[], atRead: Holding, returned: Return | undefined): Part {
  const { cluster, holdings, promise, isAcknowledged, answer } = miss;
  const { host, reply } = promise;
  const all = holdings.allAt(reply);
  const holders = describeHoldings(cluster, all, reply);
  const change = nameChange(holdings.change);
  const isUnsent =
    all.every((each) => each.host === host || each.state === "none") &&
    !holdings.listMessages("message-sent").some(({ index }) => index < reply.index);
  const role = describeRole(cluster, promise, phrase(isAcknowledged ? "act-acknowledged" : "act-returned"));
  const cut = describeCut(cluster, promise);
  const unknown = all.filter(({ state }) => state === "unknown").map((each) => each.host);
  const isWidespread = 2 * all.filter(isHeld).length > all.length;
  const sentences = [
    holders
      ? phrase(isAcknowledged ? "when-acknowledged" : "when-returned", {}, { change, holders })
      : phrase("holders-unknown", {}, { change }),
    ...(!isAcknowledged && holdings.change.completed > reply.time ? [phrase("unacknowledged")] : []),
    ...(holders && unknown.length > 0 ? [phrase("others-unknown", { hosts: unknown.join(", ") })] : []),
    ...(isWidespread && returned === undefined ? [] : cut),
    ...(isUnsent && cut.length === 0 ? [phrase("unsent", { host })] : []),
    ...(role.length > 0 || isAcknowledged ? role : describeLeftover(miss)),
  ];
  // How a change has reached a majority that kept it is beside the point.
  const matters = (store: string): boolean =>
    !isWidespread || returned !== undefined || ends.length > 0 || (store === answer.host && isHeld(atRead));
  const spread = cluster.stores
    .filter(matters)
    .flatMap((store) => listSpreadSteps(cluster, holdings, store, returned?.receipt ?? answer.answer));
  const awaited =
    (isWidespread || isHeld(atRead)) && ends.length === 0 && role.length === 0
      ? []
      : listAwaitedSteps(cluster, promise, spread);
  // A node that no longer leads may answer because of the changes of its successor.
  const bringsOther = (each: StoryRecord): boolean =>
    each.host === host &&
    isHeard(each) &&
    cluster.stores.includes(each.data.from) &&
    holdings.carriers.namesOtherKey(each);
  const hasFollowed = role.length > 0 && reignAt(cluster.reigns, host, promise.answer) === undefined;
  const other = hasFollowed
    ? cluster.run.trace.records.slice(promise.request.index, promise.answer.index).findLast(bringsOther)
    : undefined;
  return { sentences, clues: [...awaited, ...(other ? [hearingStep(cluster, other)] : []), ...spread] };
}

/** Tells the copies that crashes have taken, and that their stores had confirmed them too early, if they had. */
function tellLosses({ cluster, holdings, promise }: Miss, ends: readonly Holding[]): Part {
  const groups = new Map<string, { hosts: string[]; readonly say: (hosts: string) => Message }>();
  for (const { host, state, end } of ends) {
    if (state !== "lost" || end === undefined) continue;
    const before = holdings.at(host, end).state;
    const confirmation = findConfirmation(cluster, holdings, host);
    const isEarly = before !== "synced" && confirmation !== undefined && confirmation.index < promise.answer.index;
    const crash = is(end, "host-lost-power") ? "power" : is(end, "host-wiped") ? "wipe" : "exit";
    const stage =
      crash !== "wipe" && (before === "synced" || before === "unsynced" || before === "unwritten") ? before : undefined;
    const parts = {
      crash: phrase(`crash-${crash}`),
      stage: phrase(stage === undefined ? "stage-unknown" : `stage-${stage}`),
    };
    const to = isEarly && stage !== undefined ? String(confirmation.data.to) : undefined;
    const name = [crash, stage, to].join();
    const say = (hosts: string): Message =>
      to === undefined ? phrase("lost", { hosts }, parts) : phrase("lost-confirmed", { hosts, to }, parts);
    groups.set(name, { hosts: [...(groups.get(name)?.hosts ?? []), host], say });
  }
  return { sentences: [...groups.values()].map(({ hosts, say }) => say(hosts.join(", "))), clues: [] };
}

/** What a later leader did write between the arrival of the change and its crash may be why the others have elected it. */
function tellLastWrite({ cluster, holdings }: Miss, ends: readonly Holding[], { host }: Reign): Part {
  const { run } = cluster;
  const crash = ends.find((each) => each.host === host && each.state === "lost")?.end;
  const receipt = crash && holdings.listReceipts(host).findLast(({ index }) => index < crash.index);
  const isUnwritten = crash !== undefined && holdings.at(host, crash).state === "unwritten";
  const write = (receipt && isUnwritten ? run.trace.records.slice(receipt.index, crash.index) : []).findLast(
    (each) => each.host === host && is(each, "file-written"),
  );
  if (write === undefined) return { sentences: [], clues: [] };
  const params = { host, path: showPath(run, write.data.path) };
  return {
    sentences: [phrase("wrote-instead", params, { message: quoteMessage(cluster, write) })],
    clues: [recordStep(cluster, write)],
  };
}

function tellTakeovers(miss: Miss, begun: readonly Reign[], successor: Reign | undefined, isLost: boolean): Part {
  const { cluster, holdings, promise, answer } = miss;
  const replacing = [promise, ...(isLost ? [] : [answer])]
    .filter(({ host, request }) => reignAt(cluster.reigns, host, request) !== undefined)
    .flatMap((decision) => findSuccessor(cluster, decision) ?? []);
  const isUpToSuccessor = ({ begin }: Reign): boolean => begin.index <= (successor?.begin.index ?? Infinity);
  const others = begun.filter((each) => each !== successor && isUpToSuccessor(each)).slice(-MAX_OTHER_TAKEOVERS);
  const last = isLost ? undefined : begun.findLast(({ host }) => host === answer.host);
  const again = begun.filter((each) => each === reignAt(cluster.reigns, promise.host, promise.answer));
  const shown = [...new Set([successor ?? [], replacing, again, others, last ?? []].flat())];
  const clues = shown.map((reign) => {
    const holding = holdings.at(reign.host, reign.begin);
    const isUnderWay = reign === successor && reign.begin.time >= holdings.change.invoked;
    const isTold = holding.state !== "unknown" && (isUnderWay || reign.begin.index > promise.reply.index);
    // To say that a node has received a change which it has acknowledged itself would suggest replication.
    const isOwn = holdings.change.node === reign.host && holdings.change.completed <= reign.begin.time;
    const has = isTold
      ? phrase(isLacked(holding) ? "without" : isOwn ? "with-own" : "with", {}, { change: nameChange(holdings.change) })
      : undefined;
    const step = takeoverStep(cluster, reign, reign === successor ? Weight.ESSENTIAL : Weight.IMPORTANT, has);
    return reign === successor && isLacked(holding) ? { ...step, act: reign.begin } : step;
  });
  const former = cluster.reigns.filter((each) => each === findFirstReign(miss));
  // A leader that has kept a lost change to itself may step down, and discard it, only after the read.
  const stepDowns = listStepDowns(former, 0, isLost ? Infinity : answer.answer.index);
  // If a store with the change has supported a leader without it, its message shows what the two have compared.
  const support = (isLost && successor ? listSupport(cluster, successor) : []).filter((arrival) => {
    const sent = sendingOf(cluster.run, arrival);
    return cluster.stores.includes(sent.host) && isHeld(holdings.at(sent.host, sent));
  });
  const asked = support
    .slice(0, 1)
    .flatMap((each) => arrivalBehind(cluster.run.trace, sendingOf(cluster.run, each)) ?? []);
  const steps = [...clues, ...[...asked, ...support].map((arrival) => hearingStep(cluster, arrival)), ...stepDowns];
  // The sentence about the acknowledgement has told a takeover that came before the change.
  if (successor === undefined || successor.begin.time < holdings.change.invoked) return { sentences: [], clues: steps };
  const { host, begin } = successor;
  const all = holdings.allAt(begin);
  const { state } = holdings.at(host, begin);
  const leader = nameLeader(successor);
  const isAfterPromise = begin.index > promise.answer.index;
  let takeover = phrase("took-over", { host }, { leader });
  if (isLacked({ host, state }))
    takeover = phrase(isAfterPromise ? "took-over-without" : "had-taken-over-without", { host }, { leader });
  else if (state !== "unknown")
    takeover = phrase("took-over-having", { host }, { leader, state: phrase(`had-${state}`) });
  const holders = describeHoldings(cluster, all.filter(isHeld), begin);
  const then = isAfterPromise && isLacked({ host, state }) && holders ? [phrase("at-that-time", {}, { holders })] : [];
  const senders = [...new Set(support.map(({ data }) => String(data.from)))].join(", ");
  const supported = senders === "" ? [] : [phrase("supported", { host, senders })];
  return { sentences: [takeover, ...then, ...supported], clues: steps };
}

/** Tells how the stores that kept the change through a takeover without it have given it up. */
function tellRemovals(
  { cluster, holdings, promise, answer }: Miss,
  ends: readonly Holding[],
  lacking: Reign | undefined,
): Part {
  const { run, reigns } = cluster;
  // The removal of an overwritten value loses nothing.
  const removed = ends.flatMap(({ host, state, end }) =>
    state === "removed" && end !== undefined && (lacking !== undefined || host === answer.host) ? end : [],
  );
  const sentences = removed.map((end) => {
    const { act, former } = describeGivingUp(run, end);
    return phrase("removed", { host: end.host, act, former });
  });
  // A reign that began after the takeover is not the one that this takeover has replaced.
  const own = reignAt(reigns, promise.host, promise.answer);
  const reign = own !== undefined && own.begin.index < (lacking?.begin.index ?? 0) ? own : undefined;
  const stepDown = reign && findStepDown(reign);
  const hasFollowed = lacking !== undefined && stepDown !== undefined && stepDown.index > lacking.begin.index;
  const followed = hasFollowed
    ? [phrase("stepped-down", { host: promise.host, age: stepDown.time - lacking.begin.time })]
    : [];
  const stays =
    lacking !== undefined && reign !== undefined && reign.end === undefined
      ? [phrase("never-stepped-down", { host: reign.host })]
      : [];
  return { sentences: [...followed, ...stays, ...sentences], clues: removed.map((end) => endStep(holdings, end)) };
}
