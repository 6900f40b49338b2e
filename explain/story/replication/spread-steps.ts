/** The steps in which a change spreads to a store, and in which it ends there. */
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { hasPayload, is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { extentOf } from "../../facts/file-calls.ts";
import { isDown } from "../../facts/outages.ts";
import type { StoredBytes } from "../../facts/track-bytes.ts";
import { eventAt, Weight, stepAt, storyMessage, type Clue } from "../clues.ts";
import { showPath } from "../files/stored-change.ts";
import type { Cluster } from "./cluster.ts";
import { isInBatch, type Decision } from "./decision.ts";
import type { RecordedHoldings } from "./recorded-holdings.ts";
import { phrase } from "../missed/words.ts";
import { isOnlyTransport } from "../../../host/message-name.ts";
import type { Message } from "../../../host/text/message.ts";
import { printable } from "../../../messages/printable.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { accessesOf } from "../../../runs/plans/operation-table.ts";
import { nameMessageOf } from "../../wording/message-name.ts";
import { shortenHttp } from "../../wording/shorten-http.ts";
import { classifyArrival } from "../arrival.ts";
import { quote } from "../words/content.ts";

const MAX_AWAITED = 4;

/** Returns the arrivals of the change from other nodes. */
export function listPeerReceipts({ run }: Cluster, holdings: RecordedHoldings, host: string): StoryRecord[] {
  return holdings.listReceipts(host).filter(({ data }) => run.machines.nodes.includes(String(data.from)));
}

/** Returns all its arrivals, except the request of a client that the store has passed on to get it back from a leader. */
export function listDeliveries(cluster: Cluster, holdings: RecordedHoldings, host: string): readonly StoryRecord[] {
  const receipts = holdings.listReceipts(host);
  const [ofPeer] = listPeerReceipts(cluster, holdings, host);
  const hasKept = holdings.listCopies(host).some(({ written }) => written < (ofPeer?.index ?? 0));
  return ofPeer !== undefined && ofPeer === receipts[1] && !hasKept ? receipts.slice(1) : receipts;
}

/** Returns the message with which a store has answered the first arrival of the change from another node. */
export function findConfirmation(cluster: Cluster, holdings: RecordedHoldings, host: string): StoryRecord | undefined {
  const { trace } = cluster.run;
  const [receipt] = listPeerReceipts(cluster, holdings, host);
  if (receipt === undefined || isInBatch(cluster.run, receipt)) return undefined;
  // What a node sends after the reply to its own question is its next request.
  if (holdings.carriers.isLookupReply(receipt, holdings.change)) return undefined;
  const answers = trace.records
    .slice(receipt.index)
    .filter((each) => each.host === host && is(each, "message-sent") && each.data.to === receipt.data.from)
    .filter(hasPayload);
  // A leader sends a change back to the follower that has forwarded it, which confirms nothing.
  const first = answers.find((each) => arrivalBehind(trace, each) === receipt);
  return first === undefined || holdings.carriers.carries(first, holdings.change) ? undefined : first;
}

export function receiptStep(cluster: Cluster, holdings: RecordedHoldings, receipt: StoryRecord, weight: number): Clue {
  const { host, data } = receipt;
  const parts = {
    change: holdings.name,
    delay: describeDelay(cluster, receipt),
    message: quoteMessage(cluster, receipt, holdings.findText(receipt)),
  };
  const isRepeated = listDeliveries(cluster, holdings, host).indexOf(receipt) > 0;
  return stepAt(receipt, weight, phrase(isRepeated ? "gets-again" : "gets", { host, from: String(data.from) }, parts));
}

export function writeStep({ run }: Cluster, holdings: RecordedHoldings, copy: StoredBytes, weight: number): Clue {
  const write = run.trace.records[copy.written] as StoryRecord;
  const sync = holdings.findSync(copy);
  const params = { host: write.host, path: showPath(run, write.data.path), position: copy.position };
  const parts = { change: holdings.name };
  const message = sync
    ? phrase(
        sync.time === write.time ? "writes-synced" : "writes-and-syncs",
        { ...params, age: sync.time - write.time },
        parts,
      )
    : phrase("writes", params, parts);
  return stepAt(write, weight, message);
}

/** Returns how a store got, confirmed and wrote the change before a record. */
export function listSpreadSteps(
  cluster: Cluster,
  holdings: RecordedHoldings,
  host: string,
  until: StoryRecord,
): Clue[] {
  const [receipt] = listPeerReceipts(cluster, holdings, host);
  const [copy] = holdings.listCopies(host);
  const confirmation = findConfirmation(cluster, holdings, host);
  const steps = [
    receipt && receiptStep(cluster, holdings, receipt, Weight.IMPORTANT),
    confirmation && confirmationStep(cluster, holdings, confirmation),
    copy && writeStep(cluster, holdings, copy, Weight.IMPORTANT),
  ];
  return steps.filter((step) => step !== undefined).filter(({ record }) => record.index < until.index);
}

function confirmationStep(cluster: Cluster, holdings: RecordedHoldings, sent: StoryRecord): Clue {
  const { host, data } = sent;
  const { state } = holdings.at(host, sent);
  const isEarly = state === "unsynced" || (state === "unwritten" && wasPending(cluster, holdings, sent));
  const parts = { change: holdings.name, message: quoteMessage(cluster, sent) };
  const message = phrase(isEarly ? `replies-${state}` : "replies", { host, to: String(data.to) }, parts);
  return stepAt(sent, isEarly ? Weight.ESSENTIAL : Weight.IMPORTANT, message);
}

/** A store that stays up without writing the change, or that gets it again first, may have refused it in its reply. */
function wasPending({ run }: Cluster, holdings: RecordedHoldings, { host, index }: StoryRecord): boolean {
  const again = holdings.listReceipts(host).find((each) => each.index > index)?.index ?? Infinity;
  const crash = run.trace.records.slice(index, again).find((each) => each.host === host && isDown(each));
  return (
    holdings.listCopies(host).some(({ written }) => index < written && written < again) ||
    (crash !== undefined && holdings.findPassing(host, crash.index) === undefined)
  );
}

/** Returns the first message with the change that the network has lost on its way to a store. */
export function listDropSteps(cluster: Cluster, holdings: RecordedHoldings, host: string, until: StoryRecord): Clue[] {
  const dropped = recordsIn(cluster.run, holdings.change.invoked, until.time)
    .filter((each) => is(each, "message-dropped") && each.data.to === host && cluster.stores.includes(each.data.from))
    .filter((each) => each.index < until.index && holdings.carriers.carries(each, holdings.change));
  return dropped.slice(0, 1).map((record) => {
    const parts = {
      change: holdings.name,
      message: quoteMessage(cluster, record, holdings.findText(record)),
    };
    return stepAt(record, Weight.IMPORTANT, phrase("dropped", { from: String(record.data.from), to: host }, parts));
  });
}

/** Returns the step in which a store loses the change, or removes it. */
export function endStep(holdings: RecordedHoldings, end: StoryRecord): Clue {
  return stepAt(end, Weight.ESSENTIAL, phrase("removes", {}, { event: eventAt(end), change: holdings.name }));
}

/**
 * Returns the messages on which a store has decided its answer.
 *
 * @param told steps that may already show the sending of one of them
 */
export function listAwaitedSteps(
  cluster: Cluster,
  { host, awaited, request }: Decision,
  told: readonly Clue[],
): Clue[] {
  const { run } = cluster;
  return awaited.slice(-MAX_AWAITED).flatMap((arrival) => {
    const sent = sendingOf(run, arrival);
    const asked = arrivalBehind(run.trace, sent);
    // Replies that wait for one sync all seem to answer the message that has begun it.
    const hasWaited = run.trace.records
      .slice(asked?.index ?? sent.index, sent.index)
      .some((each) => each.host === sent.host && is(each, "file-synced"));
    const isCertain = sent.index < request.index || !hasWaited;
    const isOfEarlier = isCertain && asked?.data.from === host && sendingOf(run, asked).index < request.index;
    if (!isOfEarlier && told.some(({ record }) => record === sent || record === arrival)) return [];
    return hearingStep(cluster, arrival, isOfEarlier ? "hears-earlier" : "hears");
  });
}

export function hearingStep(cluster: Cluster, arrival: StoryRecord, id: "hears" | "hears-earlier" = "hears"): Clue {
  const parts = { delay: describeDelay(cluster, arrival), message: quoteMessage(cluster, arrival) };
  return stepAt(arrival, Weight.ESSENTIAL, phrase(id, { host: arrival.host, from: String(arrival.data.from) }, parts));
}

/**
 * Returns the step of a write, or of the sending of a message, that belongs to no known change.
 *
 * @param text the part of a write to show, if not all of it
 */
export function recordStep(cluster: Cluster, record: StoryRecord, text?: string): Clue {
  const { host, data } = record;
  const message = is(record, "file-written")
    ? phrase(
        "writes-about",
        { host, path: showPath(cluster.run, data.path) },
        {
          message: text === undefined ? quoteMessage(cluster, record) : quoteMention(text),
          stage: phrase(isSynced(cluster, record) ? "write-synced" : "stage-unknown"),
        },
      )
    : phrase("sends", { host, to: String(data.to) }, { message: quoteMessage(cluster, record) });
  return stepAt(record, Weight.ESSENTIAL, message);
}

/** Whether a sync has covered the end of a write before its node went down. */
function isSynced({ run }: Cluster, write: StoryRecord): boolean {
  const covers = (each: StoryRecord): boolean =>
    is(each, "file-synced") && each.data.inode === write.data.inode && each.data.size >= extentOf(write).to;
  const next = run.trace.records
    .slice(write.index)
    .find((each) => each.host === write.host && (isDown(each) || covers(each)));
  return next !== undefined && !isDown(next);
}

/** The row of a message in the timeline has all its fields. */
const MAX_QUOTED = 200;

export function nameChange(change: RecordedOperation): Message {
  const { key = change.key ?? "", does, value } = accessesOf(change).find((each) => each.does !== "reads") ?? {};
  if (does === "sets")
    return typeof value === "string" ? storyMessage("assignment", { key, value }) : storyMessage("deletion", { key });
  if (does === "inserts" && typeof value === "number") return phrase("element", { key, value });
  return phrase(does === "adds" ? "increment" : "change", { key });
}

/**
 * Returns the name of a message with its fields, as far as they can be read.
 *
 * @param kept the part of a long message that must not be cut off
 */
export function quoteMessage({ run }: Cluster, record: StoryRecord, kept?: string): Message {
  const whole = run.contentOf(record)?.body ?? "";
  const body = typeof whole === "string" ? shortenHttp(whole, record.data.name) : whole;
  const text = body === "" ? "" : quote(body);
  const name = nameMessageOf(record.data);
  if (text === "" || text.startsWith("<")) return name;
  const isCutOff = kept !== undefined && text.length > MAX_QUOTED && !text.slice(0, MAX_QUOTED).includes(kept);
  const fields = isCutOff
    ? `${cutText(text, MAX_QUOTED / 2)} ${cutText(printable(kept), MAX_QUOTED)} …`
    : cutText(text, MAX_QUOTED);
  // A message that is known only by its port and size has no name that would add anything.
  const isNamed =
    record.data.name !== undefined && !isOnlyTransport(record.data.aboutType) && !fields.includes(record.data.name);
  return isNamed ? phrase("named-fields", { fields }, { name }) : phrase("fields", { fields });
}

/** Quotes the part of a message or of a write that names a key. */
export function quoteMention(text = ""): Message {
  return phrase("fields", { fields: cutText(printable(text), 2 * MAX_QUOTED) });
}

function cutText(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}…` : text;
}

/** Says that a message came late or for the second time, if it did. */
export function describeDelay({ run }: Cluster, arrival: StoryRecord): Message {
  return storyMessage(classifyArrival(run, arrival), { age: arrival.time - sendingOf(run, arrival).time });
}
