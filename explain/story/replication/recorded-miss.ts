/** Gives a change that real servers have missed the steps and the remarks that only their messages and files show. */
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findSuccessor, reignAt, type Reign } from "../../facts/reigns.ts";
import { rankFirst, Weight, type Clue } from "../clues.ts";
import { showPath } from "../files/stored-change.ts";
import { explainMiss, remark } from "../missed/explain-miss.ts";
import { findCause, isReplicated, listNewReigns, type MissCause } from "../missed/find-cause.ts";
import { isHeld, isLacked, listHoldings } from "../missed/holdings.ts";
import { nameLeader, phrase } from "../missed/words.ts";
import { listOrigins } from "../trails/old-read.ts";
import { NO_PART, type Account, type Part, type RecordedMiss, type Cluster } from "./cluster.ts";
import { tellRead } from "./answered-read.ts";
import { tellLaterChange } from "./later-changes.ts";
import { RecordedHoldings } from "./recorded-holdings.ts";
import {
  endStep,
  hearingStep,
  listAwaitedSteps,
  listDropSteps,
  listSpreadSteps,
  recordStep,
  quoteMessage,
  listPeerReceipts,
  receiptStep,
  writeStep,
  quoteMention,
} from "./spread-steps.ts";
import { listStepDowns, takeoverStep, listSupport } from "./turn-steps.ts";
import { listMentions, shapeOf } from "./carriers.ts";

const MAX_OTHER_TAKEOVERS = 2;

export function followRecording(miss: RecordedMiss): Account {
  const { cluster, holdings, promise, promisedBy, read, answer } = miss;
  const { change } = holdings;
  const cause = findCause(miss);
  const { leader, turn, holding, losers } = cause;
  const origin = listOrigins(cluster.run.operations, read).at(-1);
  const older = origin && new RecordedHoldings(cluster, holdings.carriers, origin);
  const mayHaveReturned = older !== undefined && leader === undefined && promisedBy === "acknowledged";
  // What the nodes had of the change says nothing once they have replaced it.
  const returned = mayHaveReturned ? tellReturn(cluster, holdings, older, answer.answer) : undefined;
  const ofPromise = tellPromise(miss, cause, returned?.receipt);
  const lastWrite = leader ? tellLastWrite(miss, cause) : NO_PART;
  const ofRead = (): Part[] => (returned ? [returned] : tellRead(miss, holding, older));
  const parts = leader ? [tellLaterChange(cluster, holdings, leader.host, turn), tellSupport(miss, leader)] : ofRead();
  const conclusion = explainMiss(miss, cause, {
    ofPromise: [...ofPromise.remarks, ...lastWrite.remarks],
    ofTurn: parts.flatMap(({ remarks }) => remarks),
  });
  const isTold = (part: Part): boolean =>
    part === ofPromise || part.remarks.some(({ message }) => conclusion.sentences.includes(message));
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
      ...removals.map((record) => ({
        ...endStep(holdings, record),
        weight: record.index > turn.index ? Weight.IMPORTANT : Weight.FIRST,
      })),
      ...[lastWrite, ...parts, ofPromise].flatMap((part) => (isTold(part) ? rankFirst(part.clues) : part.clues)),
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

/** Returns the reign in which the node that has promised the change got it; undefined if it did not lead then. */
function findFirstReign({ holdings, promise: { host, request } }: RecordedMiss): Reign | undefined {
  const [receipt = request] = holdings.listReceipts(host);
  return reignAt(holdings.reigns, host, request) ?? reignAt(holdings.reigns, host, receipt);
}

/** @param returned the arrival of an older value that has replaced the change */
function tellPromise(miss: RecordedMiss, { losers, holding }: MissCause, returned: StoryRecord | undefined): Part {
  const { cluster, holdings, promise, promisedBy, answer } = miss;
  const { host, request, reply } = promise;
  const all = listHoldings(holdings, reply);
  const unknown = all.filter(({ state }) => state === "unknown").map((each) => each.host);
  const isWidespread = isReplicated(holdings, reply) && returned === undefined;
  const reign = findFirstReign(miss);
  const ended = reign?.end !== undefined && reign.end.index < promise.answer.index ? reign.end : undefined;
  const isLeftover = promisedBy === "returned" && reign && ended && ended.index <= request.index;
  const remarks = [
    ...remark(
      "reason",
      isLeftover
        ? phrase("kept-after-lead", { host, age: request.time - ended.time }, { leader: nameLeader(reign) })
        : undefined,
    ),
    ...remark(
      "detail",
      unknown.length > 0 && unknown.length < all.length
        ? phrase("others-unknown", { hosts: unknown.join(", ") })
        : undefined,
    ),
  ];
  // How a change has reached a majority that kept it is beside the point.
  const isRoutine = isWidespread && losers.length === 0;
  const replies = promise.awaited.map((arrival) => sendingOf(cluster.run, arrival));
  const spread = cluster.stores
    .filter((store) => !isRoutine || (store === answer.host && isHeld(holding)))
    .flatMap((store) => listSpreadSteps(cluster, holdings, store, returned ?? answer.answer))
    .map((step) => (!isWidespread && replies.includes(step.record) ? { ...step, weight: Weight.ESSENTIAL } : step));
  const awaited =
    (isRoutine || isHeld(holding)) && ended === undefined ? [] : listAwaitedSteps(cluster, promise, spread);
  // A node that no longer leads may answer because of the changes of its successor.
  const bringsOther = (each: StoryRecord): boolean =>
    each.host === host &&
    isHeard(each) &&
    cluster.stores.includes(each.data.from) &&
    holdings.carriers.namesOtherKey(each);
  const other = ended && cluster.run.trace.records.slice(request.index, promise.answer.index).findLast(bringsOther);
  return { remarks, clues: [...awaited, ...(other ? [hearingStep(cluster, other)] : []), ...spread] };
}

/** What a later leader did write between the arrival of the change and its crash may be why the others have elected it. */
function tellLastWrite({ cluster, holdings }: RecordedMiss, { holding: { host, loss } }: MissCause): Part {
  const { run } = cluster;
  if (loss?.stage !== "unwritten") return NO_PART;
  const { index: crash } = loss.record;
  const receipt = holdings.listReceipts(host).findLast(({ index }) => index < crash)?.index ?? crash;
  const write = run.trace.records
    .slice(receipt, crash)
    .findLast((each) => each.host === host && is(each, "file-written"));
  if (write === undefined) return NO_PART;
  const params = { host, path: showPath(run, write.data.path) };
  return {
    remarks: remark("reason", phrase("wrote-instead", params, { message: quoteMessage(cluster, write) })),
    clues: [recordStep(cluster, write)],
  };
}

/** If a store with the change has supported a leader without it, its message shows what the two have compared. */
function tellSupport({ cluster, holdings }: RecordedMiss, leader: Reign): Part {
  const { run, stores } = cluster;
  const support = listSupport(cluster, leader).filter((arrival) => {
    const sent = sendingOf(run, arrival);
    return stores.includes(sent.host) && isHeld(holdings.at(sent.host, sent));
  });
  const asked = support.slice(0, 1).flatMap((each) => arrivalBehind(run.trace, sendingOf(run, each)) ?? []);
  const senders = [...new Set(support.map(({ data }) => String(data.from)))].join(", ");
  return {
    remarks: senders === "" ? [] : remark("reason", phrase("supported-by-holder", { host: leader.host, senders })),
    clues: [...asked, ...support].map((arrival) => hearingStep(cluster, arrival)),
  };
}

function listTakeoverSteps(miss: RecordedMiss, leader: Reign | undefined): Clue[] {
  const { cluster, holdings, promise, answer } = miss;
  const { reigns, change, name } = holdings;
  const begun = listNewReigns(miss);
  const successor = leader ?? begun.findLast(({ begin }) => begin.index > promise.answer.index);
  const replacing = [promise, ...(leader ? [] : [answer])]
    .filter(({ host, request }) => reignAt(reigns, host, request) !== undefined)
    .flatMap((decision) => findSuccessor(reigns, decision) ?? []);
  const others = begun
    .filter(({ begin }) => begin.index < (successor?.begin.index ?? Infinity))
    .slice(-MAX_OTHER_TAKEOVERS);
  const last = leader ? undefined : begun.findLast(({ host }) => host === answer.host);
  const again = begun.filter((each) => each === reignAt(reigns, promise.host, promise.answer));
  const steps = [...new Set([successor ?? [], replacing, again, others, last ?? []].flat())].map((reign) => {
    // Bytes in a file do not show that a new leader still uses them, so a step says only that it lacks the change.
    const lacks = reign.begin.time >= change.invoked && isLacked(holdings.at(reign.host, reign.begin));
    const isTold = lacks && (reign === successor || reign.begin.index > promise.reply.index);
    const ofOther = reign === successor ? Weight.ESSENTIAL : Weight.IMPORTANT;
    const weight = reign === leader || replacing.includes(reign) ? Weight.FIRST : ofOther;
    const step = takeoverStep(cluster, reign, weight, isTold ? phrase("without", {}, { change: name }) : undefined);
    return reign === leader ? { ...step, act: reign.begin } : step;
  });
  // A leader that has kept a lost change to itself may step down, and discard it, only after the read.
  const former = reigns.filter((each) => each === findFirstReign(miss));
  return [...steps, ...listStepDowns(former, 0, leader ? Infinity : answer.answer.index)];
}

const MAX_UPKEEP_STEPS = 5;

interface Return extends Part {
  /** The arrival of the older value. */
  readonly receipt: StoryRecord;
}

/**
 * Returns undefined unless a store has written the older value after the change, and has then returned it or passed it on.
 *
 * @param until the answer with the older value
 */
function tellReturn(
  cluster: Cluster,
  holdings: RecordedHoldings,
  older: RecordedHoldings,
  until: StoryRecord,
): Return | undefined {
  const { run, stores } = cluster;
  const returns = stores.flatMap((host) => {
    const stored = holdings.listCopies(host)[0]?.written ?? Infinity;
    const receipt = listPeerReceipts(cluster, older, host).find(
      (each) => each.index > stored && !holdings.carriers.carries(each, holdings.change),
    );
    // A store that rewrites its whole log writes both values again, which brings nothing back.
    const copy = older
      .listCopies(host)
      .filter(({ written }) => written > (receipt?.index ?? Infinity) && written < until.index)
      .find(({ written }) => !holdings.carriers.carries(run.trace.records[written] as StoryRecord, holdings.change));
    if (receipt === undefined || copy === undefined) return [];
    // A store that catches up may write its log anew, in the right order.
    const isRestored = holdings.listCopies(host).some(({ written }) => copy.written < written && written < until.index);
    const hasReachedRead =
      host === until.host ||
      listPeerReceipts(cluster, older, until.host).some(
        ({ index, data }) => data.from === host && receipt.index < index && index < until.index,
      );
    return isRestored || !hasReachedRead ? [] : { host, receipt, copy };
  });
  const [first] = returns.toSorted((one, other) => one.receipt.index - other.receipt.index);
  if (first === undefined) return undefined;
  const { host, receipt, copy } = first;
  const upkeep = listUpkeep(cluster, holdings, receipt);
  const write = upkeep.findLast((each) => each.host === host && is(each, "file-written"));
  const from = String(receipt.data.from);
  const key = holdings.change.key ?? "";
  const unasked =
    write && phrase("wrote-unasked", { host, key }, { message: quoteMention(holdings.carriers.findLastText(write)) });
  const cameBack = phrase("older-came-back", { host, from }, { older: older.name, change: holdings.name });
  return {
    receipt,
    remarks: [...remark("detail", unasked), ...remark("reason", cameBack)],
    clues: [
      receiptStep(cluster, older, receipt, Weight.ESSENTIAL),
      writeStep(cluster, older, copy, Weight.ESSENTIAL),
      ...upkeep
        .slice(-MAX_UPKEEP_STEPS)
        .map((record) => recordStep(cluster, record, holdings.carriers.findLastText(record)))
        .map((step) => (step.record === write ? step : { ...step, weight: Weight.IMPORTANT })),
    ],
  };
}

/**
 * Returns the first message and the first write of each store that name the key in a form which no client's operation
 * on it has caused, such as a purge or a repair.
 */
function listUpkeep(
  { run, stores }: Cluster,
  { change, carriers }: RecordedHoldings,
  until: StoryRecord,
): StoryRecord[] {
  const key = change.key ?? "";
  const operations = run.operations.filter((each) => each.key === key);
  const isAsked = ({ time }: StoryRecord): boolean =>
    operations.some(({ invoked, returned }) => invoked <= time && time <= (returned?.time ?? Infinity));
  const [known, told] = [new Set<string>(), new Set<string>()];
  return run.trace.records.slice(0, until.index).filter((record) => {
    if (!stores.includes(record.host) || !is(record, "message-sent", "file-written")) return false;
    const { body } = run.contentOf(record) ?? {};
    const shapes = listMentions(body, key).map((mention) => shapeOf(mention, key));
    const isUsual = isAsked(record) || record.time < change.invoked || carriers.carries(record, change);
    if (isUsual) for (const shape of shapes) known.add(shape);
    const shape = shapes.find((each) => !known.has(each));
    if (shape === undefined || told.has(`${record.host} ${shape}`)) return false;
    // A list of many keys, such as a digest for a peer, does nothing to this one.
    if (is(record, "message-sent") && carriers.namesOtherKey(record)) return false;
    told.add(`${record.host} ${shape}`);
    return true;
  });
}
