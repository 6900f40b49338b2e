/**
 * Explains a change that real servers applied twice, or applied although they had refused it.
 * Example: a follower forwards an increment again after a timeout, and the leader writes both copies to its log.
 */
import { contentText } from "../../contents/content-text.ts";
import type { ContentValue } from "../../contents/contents.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { leadershipAt } from "../../facts/leaderships.ts";
import type { StoredBytes } from "../../facts/track-bytes.ts";
import { rankFirst, Weight, type Clue } from "../clues.ts";
import { showPath } from "../files/stored-change.ts";
import type { Account, Cluster } from "./cluster.ts";
import type { Decision } from "./decision.ts";
import { type RecordedHoldings } from "./recorded-holdings.ts";
import { isHeld, listHoldings } from "../missed/holdings.ts";
import { listMentions } from "./carriers.ts";
import {
  hearingStep,
  listAwaitedSteps,
  listDeliveries,
  listSpreadSteps,
  quotingStep,
  writeStep,
} from "./spread-steps.ts";
import { listRoleSteps, takeoverStep } from "./turn-steps.ts";
import { groupHoldings } from "../missed/explain-miss.ts";
import type { CopyFact } from "../missed/facts.ts";
import { leadOf } from "../missed/takeovers.ts";

const MAX_HEARD = 3;

/** Two arrivals of one change on a store, or two copies of it in one of its files, or both. */
interface Repetition {
  readonly holdings: RecordedHoldings;
  readonly host: string;
  readonly receipts: readonly StoryRecord[];
  readonly copies: readonly StoredBytes[];
}

/**
 * A sum does not say which change it has twice. This takes the one that a store has handled more often than the others:
 * some protocols send or write every change twice.
 *
 * @returns undefined if no change stands out
 */
export function findRepetition(cluster: Cluster, suspects: readonly RecordedHoldings[]): Repetition | undefined {
  const all = cluster.stores.flatMap((host) => {
    const own = suspects.map((holdings) => {
      const copies = holdings.listCopies(host);
      const repeated = copies.find(({ file }, at) => copies.findIndex((other) => other.file === file) < at);
      const inOneFile = copies.filter(({ file }) => file === repeated?.file);
      // A store that has read two arrivals at once writes both only after the second.
      const receipts = (repeated === undefined ? listTaken : listDeliveries)(cluster, holdings, host);
      return { holdings, host, receipts, copies: inOneFile };
    });
    const hasAlwaysTwo = own.length > 1 && own.every(({ copies }) => copies.length > 1);
    return own.map((each) => (hasAlwaysTwo && each.copies.length === 2 ? { ...each, copies: [] } : each));
  });
  const rankOf = ({ host, receipts, copies }: Repetition): number => {
    const [, second] = receipts;
    const isAtLeader = second !== undefined && leadershipAt(cluster.leaderships, host, second) !== undefined;
    return 4 * Number(copies.length > 1) + 2 * Number(isAtLeader) + Number(second !== undefined);
  };
  return all.filter((each) => rankOf(each) > 0).sort((one, other) => rankOf(other) - rankOf(one))[0];
}

/** A store that writes a change has not taken it from an arrival that no write followed, such as one that it refused. */
function listTaken(cluster: Cluster, holdings: RecordedHoldings, host: string): readonly StoryRecord[] {
  const copies = holdings.listCopies(host);
  return listDeliveries(cluster, holdings, host).filter(
    ({ index }, at, all) =>
      copies.length === 0 ||
      copies.some(({ written }) => index < written && written < (all[at + 1]?.index ?? Infinity)),
  );
}

/** @param reader the store that has returned the wrong sum */
export function explainRepetition(
  cluster: Cluster,
  { holdings, host, receipts, copies }: Repetition,
  reader: string,
): Account {
  const { run, leaderships } = cluster;
  const { records } = run.trace;
  const change = holdings.name;
  const [first, second] = receipts;
  const writes = copies.slice(0, 2).map(({ written }) => records[written] as StoryRecord);
  const [begin, end] = (second === undefined ? writes : [first, second]) as [StoryRecord, StoryRecord];
  const [one, other] = writes.map((write) => holdings.findText(write));
  const between = leaderships.filter(({ begin: { index } }) => index > begin.index && index < end.index);
  const restart = records
    .slice(begin.index, end.index)
    .findLast((each) => each.host === host && is(each, "host-started"));
  const [summary] = [reader, host].flatMap((store) => tellSummary(cluster, holdings, store, end) ?? []);
  const isAnew = second === undefined && one !== undefined && other !== undefined && one !== other;
  const [leadership, rewrite] = [between.at(-1), writes[1]];
  const senders = { from: String(begin.data.from), other: String(end.data.from) };
  const twice: CopyFact[] = [];
  if (second) twice.push({ kind: "got-twice", host, change, ...senders, age: end.time - begin.time });
  // A write to another file, such as a snapshot, may have only the effect of the change.
  if (rewrite && (!second || rewrite.data.path === writes[0]?.data.path))
    twice.push({ kind: "wrote-twice", host, change, path: showPath(run, rewrite.data.path), isAnew });
  const interruption: CopyFact | undefined =
    summary?.fact ??
    // A node that leads again after its restart has forgotten the change in the restart.
    (leadership && !(restart && leadership.host === host)
      ? { kind: "took-over-between", host: leadership.host, leader: leadOf(leadership) }
      : restart && { kind: "restarted-between", host });
  // The reader must see that both writes have the same command, and whether it has a number.
  const withContent = (step: Clue): Clue => {
    const fields = holdings.findText(step.record);
    return fields === undefined
      ? step
      : { ...step, fact: { kind: "with-fields", event: step.fact as CopyFact, fields } };
  };
  const clues: Clue[] = [
    ...receipts.slice(0, 2).map((receipt) => hearingStep(cluster, receipt, Weight.ESSENTIAL, change)),
    ...copies.slice(0, 2).map((copy) => withContent(writeStep(cluster, holdings, copy, Weight.ESSENTIAL))),
    ...listHeardBetween(cluster, holdings, begin, second === undefined ? end : sendingOf(run, end)),
    ...(summary?.clues ?? []),
    ...between.slice(-2).map((each) => takeoverStep(cluster, each, Weight.ESSENTIAL)),
  ];
  return {
    fact: { kind: "repeated", twice, between: interruption },
    isCause: true,
    clues: rankFirst(clues),
    spans: [[holdings.change.invoked, (writes[1] ?? end).time]],
    turns: [end, ...(restart === undefined ? [] : [restart])],
  };
}

/**
 * Tells that a store has written the key without the change in it, as in a snapshot, and had no copy of the change when
 * that came again. The write shows whether anything was left by which to recognise the repetition.
 */
function tellSummary(
  cluster: Cluster,
  holdings: RecordedHoldings,
  host: string,
  again: StoryRecord,
): { fact: CopyFact; clues: Clue[] } | undefined {
  const { run } = cluster;
  const { carriers, change } = holdings;
  const copies = holdings.listCopies(host).filter(({ written }) => written < again.index);
  if (copies.length === 0 || copies.some(({ destroyed = Infinity }) => destroyed > again.index)) return undefined;
  const write = recordsIn(run, change.invoked, again.time).findLast(
    (each) => each.host === host && is(each, "file-written") && each.index < again.index && carriers.findState(each),
  );
  if (write === undefined || carriers.carries(write, change)) return undefined;
  const params = { host, key: change.key ?? "", path: showPath(run, write.data.path) };
  return {
    fact: { kind: "kept-summary", ...params },
    clues: [
      ...copies.slice(0, 1).map((copy) => writeStep(cluster, holdings, copy, Weight.IMPORTANT)),
      quotingStep(cluster, write, contentText(findRecord(run.contentOf(write)?.body ?? null, params.key))),
    ],
  };
}

/** A write may have many records, such as a snapshot and the log after it. */
function findRecord(body: ContentValue, key: string): ContentValue {
  const parts: readonly ContentValue[] = Array.isArray(body) ? body : [];
  return parts.findLast((part) => listMentions(part, key).length > 0) ?? body;
}

/**
 * Returns what the node that has repeated a change heard in between: the replies to its first attempt, and the message
 * after which it made the second. They show why it has tried again, and what it knew.
 *
 * @param again the sending or the write of the second attempt
 */
function listHeardBetween(
  cluster: Cluster,
  { carriers, change }: RecordedHoldings,
  first: StoryRecord,
  again: StoryRecord,
): Clue[] {
  const { run, stores } = cluster;
  const trigger = arrivalBehind(run.trace, again);
  const isReply = (arrival: StoryRecord): boolean => {
    const asked = arrivalBehind(run.trace, sendingOf(run, arrival));
    return asked?.data.from === again.host && carriers.carries(asked, change);
  };
  return run.trace.records
    .slice(first.index, again.index)
    .filter((each) => each.host === again.host && isHeard(each) && stores.includes(each.data.from))
    .filter((each) => !carriers.carries(each, change) && (each === trigger || isReply(each)))
    .slice(-MAX_HEARD)
    .map((arrival) => hearingStep(cluster, arrival));
}

/** @param read the answer that has shown the refused change */
export function explainRefusal(
  cluster: Cluster,
  holdings: RecordedHoldings,
  refusal: Decision,
  read: StoryRecord,
): Account {
  const { host, reply } = refusal;
  const all = listHoldings(holdings, reply);
  const groups = groupHoldings(cluster.run, all, reply);
  const spread = cluster.stores.flatMap((store) => listSpreadSteps(cluster, holdings, store, read));
  const { invoked } = holdings.change;
  return {
    fact: { kind: "holders", host, change: holdings.name, when: "refused", groups, evidence: [reply.index] },
    isCause: all.some(isHeld),
    clues: [...listAwaitedSteps(cluster, refusal, spread), ...spread, ...listRoleSteps(cluster, invoked, read)],
    spans: [[invoked, reply.time]],
    turns: [refusal.answer],
  };
}
