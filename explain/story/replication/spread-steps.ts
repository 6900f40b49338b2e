/** Makes the story steps in which a change reaches a replica: its message arrives or is lost, and the replica confirms and writes it. */
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { hasPayload, is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { extentOf } from "../../facts/file-calls.ts";
import { isDown } from "../../facts/outages.ts";
import type { StoredBytes } from "../../facts/track-bytes.ts";
import { eventAt, Weight, stepAt, type Clue } from "../clues.ts";
import { showPath } from "../files/stored-change.ts";
import type { Cluster } from "./cluster.ts";
import { isInBatch, type Decision } from "./decision.ts";
import type { RecordedHoldings } from "./recorded-holdings.ts";
import { contentText } from "../../contents/content-text.ts";
import { contentAt, receivedAt } from "../arrival.ts";
import type { Change } from "../fact.ts";
import type { Wrote } from "../missed/facts.ts";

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
function findConfirmation(cluster: Cluster, holdings: RecordedHoldings, host: string): StoryRecord | undefined {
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

/** @param change the one that the message is known to carry */
export function hearingStep(
  { run }: Cluster,
  arrival: StoryRecord,
  weight: number = Weight.ESSENTIAL,
  change?: Change,
): Clue {
  const received = receivedAt(run, arrival);
  return stepAt(
    arrival,
    weight,
    change ? { ...received, content: { ...received.content, carries: [change] } } : received,
  );
}

export function writeStep({ run }: Cluster, holdings: RecordedHoldings, copy: StoredBytes, weight: number): Clue {
  const write = run.trace.records[copy.written] as StoryRecord;
  const sync = holdings.findSync(copy);
  const place = { host: write.host, path: showPath(run, write.data.path), position: copy.position };
  const synced = sync && { syncedAfter: sync.time - write.time };
  return stepAt(write, weight, { kind: "wrote-copy", ...place, change: holdings.name, ...synced });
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
    receipt && hearingStep(cluster, receipt, Weight.IMPORTANT, holdings.name),
    confirmation && confirmationStep(cluster, holdings, confirmation),
    copy && writeStep(cluster, holdings, copy, Weight.IMPORTANT),
  ];
  return steps.filter((step) => step !== undefined).filter(({ record }) => record.index < until.index);
}

function confirmationStep(cluster: Cluster, holdings: RecordedHoldings, sent: StoryRecord): Clue {
  const { host, data } = sent;
  const { state } = holdings.at(host, sent);
  const isEarly = state === "unsynced" || (state === "unwritten" && wasPending(cluster, holdings, sent));
  const reply = { host, to: String(data.to), content: contentAt(cluster.run, sent), change: holdings.name };
  const weight = isEarly ? Weight.ESSENTIAL : Weight.IMPORTANT;
  return stepAt(sent, weight, { kind: "replied", ...reply, ...(isEarly && { early: state }) });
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
  const lost = { kind: "stopped", bearing: "carries", change: holdings.name } as const;
  return dropped.slice(0, 1).map((record) => stepAt(record, Weight.IMPORTANT, { ...lost, event: eventAt(record) }));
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
    const event = receivedAt(run, arrival);
    const isCertain = sent.index < request.index || !hasWaited;
    const isOfEarlier = isCertain && asked?.data.from === host && sendingOf(run, asked).index < request.index;
    if (!isOfEarlier && told.some(({ record }) => record === sent || record === arrival)) return [];
    return stepAt(arrival, Weight.ESSENTIAL, isOfEarlier ? { kind: "earlier-reply", event } : event);
  });
}

/** The row of a write in the timeline has all its content. */
const MAX_QUOTED = 300;

/**
 * Returns what a store has written, if that belongs to no known change.
 *
 * @param text the part of the write to quote, if not all of it
 */
export function wroteAt(cluster: Cluster, write: StoryRecord, text?: string): Wrote {
  const { run } = cluster;
  const whole = text ?? contentText(run.contentOf(write)?.body ?? { $bytes: Number(write.data.bytes) });
  const fields = whole.length > MAX_QUOTED ? `${whole.slice(0, MAX_QUOTED)}…` : whole;
  const path = showPath(run, write.data.path);
  return { kind: "wrote", host: write.host, path, fields, isSynced: isSynced(cluster, write) };
}

export function quotingStep(cluster: Cluster, write: StoryRecord, text?: string): Clue {
  return stepAt(write, Weight.ESSENTIAL, wroteAt(cluster, write, text));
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
