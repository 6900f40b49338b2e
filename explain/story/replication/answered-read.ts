/** Tells what the node that has answered a read had of the missed change, and on whose messages it has relied. */
import type { Message } from "../../../host/text/message.ts";
import { hasPayload, is, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { reignAt, type Reign } from "../../facts/reigns.ts";
import { Weight } from "../clues.ts";
import { NO_PART, listUnreachable, type Part, type RecordedMiss, type Cluster } from "./cluster.ts";
import { type RecordedHoldings } from "./recorded-holdings.ts";
import { isHeld, isLacked, type Holding, type Answer } from "../missed/holdings.ts";
import { tellLaterChange } from "./later-changes.ts";
import { listAwaitedSteps, listPeerReceipts, receiptStep, recordStep } from "./spread-steps.ts";
import { describeHoldings, phrase } from "../missed/words.ts";
import { tellReturnedCopy } from "../files/stored-change.ts";
import { remark } from "../missed/explain-miss.ts";

export function tellRead(miss: RecordedMiss, atRead: Holding, older: RecordedHoldings | undefined): Part {
  const { cluster, holdings, read, answer } = miss;
  const { host } = answer;
  const reign = reignAt(cluster.reigns, host, answer.answer);
  const other = isLacked(atRead)
    ? tellLaterChange(cluster, holdings, host, answer.answer)
    : tellOlderValue(miss, older);
  const restart = isHeld(atRead) ? findRestart(miss, host, answer.answer) : undefined;
  // A leader that has completed a change of its own is no longer new.
  const isNewLeader =
    reign !== undefined &&
    reign.begin.time > holdings.change.invoked &&
    !cluster.run.operations.some(
      (each) =>
        !each.readOnly && each.outcome === "ok" && each.invoked > reign.begin.time && each.completed < read.invoked,
    );
  // What is still missing at the end of a run was not missed by being early or by asking nobody.
  const isLasting = read.by === "verifier" && !read.laterValues?.length;
  const lead = isNewLeader && !isLasting ? tellNewLead(miss, reign) : NO_PART;
  const isFollower =
    cluster.hasLeader &&
    cluster.reigns.length > 0 &&
    reignAt(cluster.reigns, host, answer.request) === undefined &&
    reign === undefined;
  const receipt =
    isLacked(atRead) && !isLasting
      ? holdings.listReceipts(host).find(({ index }) => index > answer.answer.index)
      : undefined;
  const returned = isLacked(atRead) ? undefined : tellReturnedCopy(cluster.run, read, host, answer.answer);
  const remarks = [
    ...other.remarks,
    ...lead.remarks,
    ...remark("detail", returned?.sentence),
    ...remark("detail", restart && isHeld(holdings.at(host, restart)) ? phrase("restarted", { host }) : undefined),
    ...remark("detail", ...(isLasting ? [] : describeWait(miss, reign))),
    ...remark("detail", receipt && phrase("lagged", { host, age: receipt.time - answer.answer.time })),
    ...remark("detail", isFollower ? phrase("not-leading", { host }) : undefined),
    ...remark("aside", isLacked(atRead) ? describeCut(cluster, answer) : undefined),
  ];
  return {
    remarks,
    clues: [...other.clues, ...lead.clues, ...(returned?.clues ?? []), ...listAwaitedSteps(cluster, answer, [])],
  };
}

export function findRestart(
  { run, holdings }: RecordedMiss,
  host: string,
  until: StoryRecord,
): StoryRecord | undefined {
  return run.trace.records
    .slice(0, until.index)
    .findLast((each) => each.host === host && is(each, "host-started") && each.time > holdings.change.invoked);
}

export function describeCut(cluster: Cluster, { host, answer }: Answer): Message | undefined {
  const others = listUnreachable(cluster, host, answer);
  return others.length === 0 ? undefined : phrase("cut-off", { host, others: others.join(", ") });
}

/** Tells how early in its reign a leader got a read. Its next message to another store shows its state at that time. */
function tellNewLead({ cluster, answer: { host, request, answer } }: RecordedMiss, { begin }: Reign): Part {
  const next = cluster.run.trace.records
    .slice(Math.max(request.index, begin.index), answer.index)
    .find(
      (each) =>
        each.host === host && is(each, "message-sent") && hasPayload(each) && cluster.stores.includes(each.data.to),
    );
  return {
    remarks: remark(
      "detail",
      request.index < begin.index
        ? phrase("got-read-before", { host })
        : phrase("got-read-after", { host, age: request.time - begin.time }),
    ),
    clues: next === undefined ? [] : [recordStep(cluster, next)],
  };
}

/** Says which other nodes had a part in a read. A leader asks them only whether it still leads, and not for their data. */
function describeWait({ cluster, holdings, answer }: RecordedMiss, reign: Reign | undefined): Message[] {
  const { host, awaited, heardFrom, isAlone, request } = answer;
  if (isAlone) return [phrase("waited-for-nobody", { host })];
  const senders = [...new Set(awaited.map(({ data }) => String(data.from)))];
  if (senders.length === 0) return [];
  // What a node has got or lost since it sent its message had no part in the answer.
  const isAsSent = ({ host: sender, state }: Holding): boolean =>
    awaited.every(
      (each) => each.data.from !== sender || holdings.at(sender, sendingOf(cluster.run, each)).state === state,
    );
  const ofSenders = cluster.stores
    .filter((each) => senders.includes(each))
    .map((each) => holdings.at(each, answer.answer))
    .filter(isAsSent);
  const age = request.time - Math.max(...awaited.map((each) => sendingOf(cluster.run, each).time));
  const holders = reign === undefined ? describeHoldings(cluster.run, ofSenders, request) : undefined;
  return [
    phrase(heardFrom.length === senders.length ? "waited-for" : "answered-after", {
      host,
      senders: senders.join(", "),
    }),
    ...(age > 0 ? [phrase("sent-before-read", { host, age })] : []),
    ...(holders ? [phrase("at-that-time", {}, { holders })] : []),
  ];
}

/** Shows how the node got the value that it has returned, so that a reader can compare the versions in both messages. */
function tellOlderValue({ cluster, holdings, answer }: RecordedMiss, older: RecordedHoldings | undefined): Part {
  if (older === undefined) return NO_PART;
  const newer = holdings.listReceipts(answer.host)[0]?.index ?? Infinity;
  const receipts = listPeerReceipts(cluster, older, answer.host).filter(({ index }) => index < answer.request.index);
  // The result of a read has the older value too, but the node does not write that.
  const copies = older.listCopies(answer.host);
  const isTaken = ({ index }: StoryRecord): boolean =>
    copies.length === 0 || copies.some(({ written }) => written > index);
  // A message with both values, such as a part of a log, says itself which is the later one.
  const late = receipts.findLast(
    (each) => each.index > newer && isTaken(each) && !holdings.carriers.carries(each, holdings.change),
  );
  const receipt = late ?? receipts[0];
  const params = { host: answer.host, from: String(late?.data.from) };
  return {
    remarks: remark("reason", late && phrase("older-came-later", params, { change: older.name })),
    clues: receipt ? [receiptStep(cluster, older, receipt, late ? Weight.ESSENTIAL : Weight.IMPORTANT)] : [],
  };
}
