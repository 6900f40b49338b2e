/**
 * Explains how an older value reached a replica that already had the newer change, so that a read returned the older value.
 * Example: node-2 stores x = 2, and then a delayed message with x = 1 arrives and overwrites it.
 */
import { is, type StoryRecord } from "../../facts/events.ts";
import { Weight } from "../clues.ts";
import { isLacked, type Holding } from "../missed/holdings.ts";
import { listOrigins } from "../chains/old-read.ts";
import { listMentions, shapeOf } from "./carriers.ts";
import type { Cluster, Part, RecordedMiss } from "./cluster.ts";
import { RecordedHoldings } from "./recorded-holdings.ts";
import { hearingStep, listPeerReceipts, quotingStep, writeStep, wroteAt } from "./spread-steps.ts";
import { listReturnedWrites } from "../files/stored-change.ts";

const MAX_UPKEEP_STEPS = 3;

interface Return extends Part {
  /** The arrival of the older value, if a store has written that over the change. */
  readonly receipt?: StoryRecord;
}

/** @param atRead what the answering store had of the change */
export function tellOlderValue(miss: RecordedMiss, atRead: Holding): Return | undefined {
  const { cluster, holdings, promisedBy, read, answer } = miss;
  const { host } = answer;
  const origin = listOrigins(cluster.run.operations, read).at(-1);
  if (origin === undefined) return undefined;
  const older = new RecordedHoldings(cluster, holdings.carriers, origin);
  const returned = promisedBy === "acknowledged" ? tellReturn(cluster, holdings, older, answer.answer) : undefined;
  if (returned !== undefined || isLacked(atRead)) return returned;
  const newer = holdings.listReceipts(host)[0]?.index ?? Infinity;
  const receipts = listPeerReceipts(cluster, older, host).filter(({ index }) => index < answer.request.index);
  // The result of a read has the older value too, but the node does not write that.
  const copies = older.listCopies(host);
  const isTaken = ({ index }: StoryRecord): boolean =>
    copies.length === 0 || copies.some(({ written }) => written > index);
  // A message with both values, such as a part of a log, says itself which is the later one.
  const late = receipts.findLast(
    (each) => each.index > newer && isTaken(each) && !holdings.carriers.carries(each, holdings.change),
  );
  // With both messages, a reader can compare their versions.
  const receipt = late ?? receipts[0];
  return {
    cause: late && { kind: "older-came", host, from: String(late.data.from), older: older.name, isWritten: false },
    clues: [
      ...(receipt ? [hearingStep(cluster, receipt, late ? Weight.ESSENTIAL : Weight.IMPORTANT, older.name)] : []),
      ...(promisedBy === "acknowledged" ? listReturnedWrites(cluster.run, read, host, answer.answer) : []),
    ],
  };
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
  const write = upkeep.findLast((each) => each.host === host);
  const purge = write && wroteAt(cluster, write, holdings.carriers.findLastText(write));
  return {
    receipt,
    cause: { kind: "older-came", host, from: String(receipt.data.from), older: older.name, isWritten: true, purge },
    clues: [
      hearingStep(cluster, receipt, Weight.ESSENTIAL, older.name),
      writeStep(cluster, older, copy, Weight.ESSENTIAL),
      ...upkeep.slice(-MAX_UPKEEP_STEPS).map((each) => ({
        ...quotingStep(cluster, each, holdings.carriers.findLastText(each)),
        weight: each === write ? Weight.ESSENTIAL : Weight.IMPORTANT,
      })),
    ],
  };
}

/**
 * Returns the first write of each store that names the key in a form which no client's operation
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
    if (!stores.includes(record.host) || !is(record, "file-written")) return false;
    const { body } = run.contentOf(record) ?? {};
    const shapes = listMentions(body, key).map((mention) => shapeOf(mention, key));
    const isUsual = isAsked(record) || record.time < change.invoked || carriers.carries(record, change);
    if (isUsual) for (const shape of shapes) known.add(shape);
    const shape = shapes.find((each) => !known.has(each));
    if (shape === undefined || told.has(`${record.host} ${shape}`)) return false;
    told.add(`${record.host} ${shape}`);
    return true;
  });
}
