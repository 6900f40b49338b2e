/** Tells what the node that has answered a read had of the missed change, and on whose messages it has relied. */
import type { Message } from "../../../host/text/message.ts";
import { hasPayload, is, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { reignAt, type Reign } from "../../facts/reigns.ts";
import { Weight } from "../clues.ts";
import { NO_PART, type Part, type RecordedMiss } from "./cluster.ts";
import { type RecordedHoldings } from "./recorded-holdings.ts";
import { isLacked, type Holding } from "../missed/holdings.ts";
import { tellLaterChange } from "./later-changes.ts";
import { listAwaitedSteps, listPeerReceipts, receiptStep, recordStep } from "./spread-steps.ts";
import { phrase } from "../missed/words.ts";
import { listReturnedWrites } from "../files/stored-change.ts";
import { remark } from "../missed/explain-miss.ts";

export function tellRead(miss: RecordedMiss, atRead: Holding, older: RecordedHoldings | undefined): Part[] {
  const { cluster, holdings, promisedBy, read, answer } = miss;
  const { host } = answer;
  const reign = reignAt(cluster.reigns, host, answer.answer);
  const other = isLacked(atRead)
    ? tellLaterChange(cluster, holdings, host, answer.answer)
    : tellOlderValue(miss, older);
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
  // If only a read has shown the change, the older value may be the right one.
  const mayBeRight = promisedBy !== "acknowledged" && !isLacked(atRead);
  const returned = mayBeRight || isLacked(atRead) ? [] : listReturnedWrites(cluster.run, read, host, answer.answer);
  return [
    other,
    isNewLeader && !isLasting ? tellNewLead(miss, reign) : NO_PART,
    { remarks: [], clues: returned },
    {
      remarks: isLasting || mayBeRight ? [] : remark("detail", ...describeWait(miss, reign)),
      clues: listAwaitedSteps(cluster, answer, []),
    },
  ];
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
function describeWait({ cluster, answer }: RecordedMiss, reign: Reign | undefined): Message[] {
  const { host, awaited, heardFrom, isAlone, request } = answer;
  // Many protocols let a follower answer alone, so saying that it did would suggest a check that is not missing.
  if (isAlone) return cluster.hasLeader && reign === undefined ? [] : [phrase("waited-for-nobody", { host })];
  const senders = [...new Set(awaited.map(({ data }) => String(data.from)))];
  if (senders.length === 0) return [];
  const age = request.time - Math.max(...awaited.map((each) => sendingOf(cluster.run, each).time));
  return [
    phrase(heardFrom.length === senders.length ? "waited-for" : "answered-after", {
      host,
      senders: senders.join(", "),
    }),
    ...(age > 0 ? [phrase("sent-before-read", { host, age })] : []),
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
