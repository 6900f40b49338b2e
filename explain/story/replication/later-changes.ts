/** Tells a replica that has skipped a change from one that only lags. */
import type { Message } from "../../../host/text/message.ts";
import { shownValue } from "../../contents/stored-pairs.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { writtenBy } from "../../facts/observations.ts";
import { Weight, stepAt } from "../clues.ts";
import { NO_PART, type Part, type Cluster } from "./cluster.ts";
import type { RecordedHoldings } from "./recorded-holdings.ts";
import { hearingStep, receiptStep, recordStep, nameChange, quoteMessage } from "./spread-steps.ts";
import { phrase } from "../missed/words.ts";
import { remark } from "../missed/explain-miss.ts";

/**
 * Shows the first write that a store has got and written although it never got an earlier change, and what it had
 * asked for. Without a leader, changes have no common order, so that says nothing.
 */
export function tellLaterChange(cluster: Cluster, holdings: RecordedHoldings, host: string, until: StoryRecord): Part {
  const { run, stores, hasLeader } = cluster;
  const passing = holdings.at(host, until).state === "passed" ? holdings.findPassing(host, until.index) : undefined;
  if (passing !== undefined) return tellPassing(cluster, holdings, passing);
  const { completed } = holdings.change;
  const later = run.operations.filter((each) => each.invoked > completed && typeof writtenBy(each) === "string");
  const changeIn = (record: StoryRecord) => {
    const { writes = [] } = run.contentOf(record) ?? {};
    return later.find((each) =>
      writes.some(({ key, value }) => key === each.key && value === shownValue(String(writtenBy(each)))),
    );
  };
  const isSkipped = hasLeader && later.length > 0 && ["none", "seen"].includes(holdings.at(host, until).state);
  const own = (isSkipped ? recordsIn(run, completed, until.time) : []).filter(
    (each) => each.host === host && each.index < until.index,
  );
  // A replica may rightly refuse a change that does not follow its log, but it then does not write it.
  const written = new Set(own.filter(({ data }) => data.kind === "file-written").map(changeIn));
  const arrival = own.find(
    (each) => isHeard(each) && stores.includes(each.data.from) && changeIn(each) && written.has(changeIn(each)),
  );
  const change = arrival && changeIn(arrival);
  if (arrival === undefined || change === undefined) return NO_PART;
  const params = { host, from: String(arrival.data.from) };
  const parts: Record<string, Message> = { change: nameChange(change), message: quoteMessage(cluster, arrival) };
  const request = arrivalBehind(run.trace, sendingOf(run, arrival));
  return {
    remarks: remark("reason", phrase("skipped", params, parts)),
    clues: [
      stepAt(arrival, Weight.ESSENTIAL, phrase("gets-later", params, parts)),
      ...(request?.data.from === host ? [hearingStep(cluster, request)] : []),
    ],
  };
}

/** Shows where the file of a store ended, what the store had asked for, and with what it went on in place of the change. */
function tellPassing(cluster: Cluster, holdings: RecordedHoldings, write: StoryRecord): Part {
  const { run } = cluster;
  const { host } = write;
  const arrival = arrivalBehind(run.trace, write) as StoryRecord;
  const former = run.trace.records
    .slice(0, arrival.index)
    .findLast((each) => each.host === host && is(each, "file-written") && each.data.inode === write.data.inode);
  // A request that the store has only passed on for a client says nothing about its own data.
  const listExchange = (reply: StoryRecord | undefined): StoryRecord[] => {
    const request = reply && arrivalBehind(run.trace, sendingOf(run, reply));
    if (reply === undefined || request?.data.from !== host || !cluster.stores.includes(request.host)) return [];
    return holdings.carriers.namesKey(request) || holdings.carriers.namesOtherKey(request) ? [] : [request, reply];
  };
  const heard = new Set([
    arrival,
    ...listExchange(arrival),
    ...listExchange(former && arrivalBehind(run.trace, former)),
  ]);
  const receipts = holdings.listReceipts(host).slice(0, 1);
  return {
    remarks: remark("reason", phrase("went-on", { host, from: String(arrival.data.from) })),
    clues: [
      ...[...heard].map((each) => hearingStep(cluster, each)),
      ...receipts.map((receipt) => receiptStep(cluster, holdings, receipt, Weight.IMPORTANT)),
      ...[former ?? [], write].flat().map((each) => recordStep(cluster, each)),
    ],
  };
}
