/**
 * Distinguishes a replica that skipped a change from a replica that only lags.
 * Example: node-2 never receives x = 1, but writes the later y = 2 to its disk, so it has skipped x = 1.
 */
import { shownValue } from "../../contents/stored-pairs.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { writtenBy } from "../../facts/observations.ts";
import { Weight, type Clue } from "../clues.ts";
import type { Part, Cluster } from "./cluster.ts";
import { nameChange, type RecordedHoldings } from "./recorded-holdings.ts";
import { hearingStep, quotingStep } from "./spread-steps.ts";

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
  if (arrival === undefined || change === undefined) return { clues: [] };
  const cause = { kind: "skipped", host, from: String(arrival.data.from), later: nameChange(change) } as const;
  return {
    cause,
    clues: [hearingStep(cluster, arrival, Weight.ESSENTIAL, cause.later), ...listRequest(cluster, arrival)],
  };
}

/** Shows that a store has got the change, and with what it went on in its place. */
function tellPassing(cluster: Cluster, holdings: RecordedHoldings, write: StoryRecord): Part {
  const { host } = write;
  const arrival = arrivalBehind(cluster.run.trace, write) as StoryRecord;
  const receipts = holdings.listReceipts(host).slice(0, 1);
  return {
    cause: { kind: "skipped", host, from: String(arrival.data.from) },
    clues: [
      hearingStep(cluster, arrival),
      ...listRequest(cluster, arrival),
      ...receipts.map((receipt) => hearingStep(cluster, receipt, Weight.IMPORTANT, holdings.name)),
      quotingStep(cluster, write),
    ],
  };
}

/** Returns the step of the request that a message answers, which shows from where a store has asked for changes. */
function listRequest(cluster: Cluster, reply: StoryRecord): Clue[] {
  const request = arrivalBehind(cluster.run.trace, sendingOf(cluster.run, reply));
  return request?.data.from === reply.host ? [hearingStep(cluster, request)] : [];
}
