/** Works out from the recorded messages and files of real servers when each server received, wrote, synced and lost one change. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { extentOf, isFileCall } from "../../facts/file-calls.ts";
import { findChanged, locateChange } from "../../facts/locate-change.ts";
import { classifyCrash, isDown } from "../../facts/outages.ts";
import { findReplacement, leadershipAt, type Leadership } from "../../facts/leaderships.ts";
import { trackBytes, type StoredBytes } from "../../facts/track-bytes.ts";
import type { Carriers } from "./carriers.ts";
import type { Cluster } from "./cluster.ts";
import type { CopyLoss, Holding, Holdings, HoldingState } from "../missed/holdings.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { accessesOf } from "../../../runs/plans/operation-table.ts";
import type { Change } from "../fact.ts";

export class RecordedHoldings implements Holdings {
  readonly change: RecordedOperation;
  readonly name: Change;
  readonly stores: readonly string[];
  readonly leaderships: readonly Leadership[];
  readonly carriers: Carriers;
  private readonly cluster: Cluster;
  /** The records from the request on. */
  private readonly since: readonly StoryRecord[];
  private readonly copies: readonly StoredBytes[];
  private readonly receipts = new Map<string, readonly StoryRecord[]>();
  /** Whether all copies in files are known, also those in snapshots. */
  private readonly knowsAllCopies: boolean;
  private readonly isVisibleInFiles: boolean;
  private readonly isVisibleInMessages: boolean;

  constructor(cluster: Cluster, carriers: Carriers, change: RecordedOperation) {
    const { run } = cluster;
    const end = run.trace.records.at(-1) as StoryRecord;
    this.cluster = cluster;
    this.carriers = carriers;
    this.change = change;
    this.name = nameChange(change);
    this.stores = cluster.stores;
    this.leaderships = cluster.leaderships;
    this.since = recordsIn(run, change.invoked, end.time);
    this.isVisibleInMessages = carriers.areVisibleIn("message-sent", change);
    this.isVisibleInFiles = run.fileEdits !== undefined && carriers.areVisibleIn("file-written", change);
    const located = locateChange(run, change, end);
    this.knowsAllCopies = located.by === "value" && (located.copies.length > 0 || this.isVisibleInFiles);
    const edits = this.knowsAllCopies ? [] : (run.fileEdits ?? []);
    const isCarrier = (index: number): boolean => carriers.carries(run.trace.records[index] as StoryRecord, change);
    this.copies = this.knowsAllCopies
      ? located.copies
      : trackBytes(edits, (write, former) => (isCarrier(write.record) ? findChanged(write, former) : []));
  }

  /**
   * Returns the arrivals that have given a store the change to keep, including that of its client's request. One in which
   * the store has only seen the change counts if the store has then written it.
   */
  listReceipts(host: string): readonly StoryRecord[] {
    const receipts =
      this.receipts.get(host) ??
      this.listArrivals(host).filter((arrival, at, all) => {
        const next = all[at + 1]?.index ?? Infinity;
        const isWritten = this.listCopies(host).some(({ written }) => arrival.index < written && written < next);
        return isWritten || !this.isOnlySeen(arrival);
      });
    this.receipts.set(host, receipts);
    return receipts;
  }

  /** Returns the part of a message or of a write that has the change, if that can be read. */
  findText(record: StoryRecord): string | undefined {
    return this.carriers.findText(record, this.change);
  }

  listCopies(host: string): StoredBytes[] {
    return this.copies.filter(({ file }) => file.host === host);
  }

  /** Returns the sync that has made the bytes of a copy durable. One that began before the write has not. */
  findSync({ file, written, position, bytes, destroyed = Infinity }: StoredBytes): StoryRecord | undefined {
    const { run } = this.cluster;
    const end = position + bytes.length;
    const covers = (record: StoryRecord): boolean => {
      if (is(record, "range-synced")) return extentOf(record).from <= position && end <= extentOf(record).to;
      if (!is(record, "file-synced") || record.data.size < end) return false;
      if (this.isCutShort(written)) return true;
      // The content of a sync is that of the writes which it covers.
      const mayCover = this.carriers.namesKey(record) || run.contentOf(record)?.gaps !== undefined;
      return this.knowsAllCopies && this.isVisibleInFiles ? this.carriers.carries(record, this.change) : mayCover;
    };
    return this.since.find(
      (each) =>
        each.host === file.host &&
        each.data.inode === file.inode &&
        each.index > written &&
        each.index < destroyed &&
        covers(each),
    );
  }

  /**
   * Returns the first write of other data that a store got after the change, if it never wrote the change. Without a
   * leader, changes have no common order, so that says nothing.
   */
  findPassing(host: string, until: number): StoryRecord | undefined {
    const { run, stores, hasLeader } = this.cluster;
    const receipt = this.listReceipts(host).findLast(({ index }) => index < until);
    if (!hasLeader || receipt === undefined || this.listCopies(host).length > 0) return undefined;
    return run.trace.records.slice(receipt.index, until).find((each) => {
      if (each.host !== host || !is(each, "file-written") || !this.carriers.namesOtherKey(each)) return false;
      // What a leader gets from the others are their clients' requests, and not the log that follows the change.
      if (leadershipAt(this.leaderships, host, each) !== undefined) return false;
      const arrival = arrivalBehind(run.trace, each);
      return arrival !== undefined && arrival.index > receipt.index && stores.includes(String(arrival.data.from));
    });
  }

  /** Returns what a store had just before a record. */
  at(host: string, { index }: Pick<StoryRecord, "index">): Holding {
    const own = this.since.filter((each) => each.host === host && each.index < index);
    const copies = this.listCopies(host).filter(({ written }) => written < index);
    const intact = copies.filter(({ destroyed = Infinity }) => destroyed >= index);
    const whole = intact.filter(({ written }) => !this.isCutShort(written));
    if (whole.some((copy) => (this.findSync(copy)?.index ?? Infinity) < index)) return { host, state: "synced" };
    if (intact.length > 0) return { host, state: whole.length > 0 ? "unsynced" : "received" };
    const received = this.listReceipts(host).findLast((each) => each.index < index)?.index ?? -1;
    const destroyed = Math.max(-1, ...copies.map((copy) => copy.destroyed ?? -1));
    const last = Math.max(received, destroyed);
    const later = own.filter((each) => each.index > last);
    const isComplete =
      this.isVisibleInMessages && !later.some((each) => isHeard(each) && this.carriers.mayHide(each, this.change));
    if (last < 0) return { host, state: isComplete ? this.describeAbsence(own) : "unknown" };
    if (isComplete && this.hasIgnored(host, index)) return { host, state: "ignored" };
    const ending = destroyed > received ? this.cluster.run.trace.records[destroyed] : undefined;
    // A compaction may have kept the change in another form.
    if (ending !== undefined && isFileCall(ending))
      return this.knowsAllCopies ? this.lose(host, ending, "file-call") : { host, state: "received" };
    const crash =
      ending === undefined ? later.find(isDown) : own.findLast((each) => isDown(each) && each.index <= last);
    const writes = later.filter((each) => is(each, "file-written") && each.index < (crash?.index ?? index));
    const isKnown = this.isVisibleInFiles && writes.every((each) => !this.carriers.mayHide(each, this.change));
    const isUnwritten = isKnown || writes.length === 0;
    // A store that had gone on without the change has not lost it in a later crash.
    const hasPassed =
      isUnwritten && this.isVisibleInFiles && this.findPassing(host, crash?.index ?? index) !== undefined;
    if (hasPassed) return { host, state: "passed" };
    if (crash !== undefined && isUnwritten)
      return isComplete ? this.lose(host, crash, classifyCrash(this.cluster.run, crash)) : { host, state: "unknown" };
    if (isUnwritten && this.isVisibleInFiles) return { host, state: "unwritten" };
    // A store that has since stepped down may have replaced all that it had in memory.
    const mayHaveDropped = later.some(
      (each) => is(each, "state-reported") && this.cluster.leaderships.some((leadership) => leadership.end === each),
    );
    return { host, state: mayHaveDropped ? "unknown" : "received" };
  }

  /** A short write may have only a part of the change, which no sync makes complete. */
  private isCutShort(written: number): boolean {
    return this.cluster.run.trace.records[written]?.data.asked !== undefined;
  }

  private lose(host: string, record: StoryRecord, how: CopyLoss["how"]): Holding {
    return { host, state: "lost", loss: { record, time: record.time, how, stage: this.at(host, record).state } };
  }

  /** @param own the records of a store that has had no receipt */
  private describeAbsence(own: readonly StoryRecord[]): HoldingState {
    const { carriers, change } = this;
    if (!own.some((each) => isHeard(each) && carriers.carries(each, change))) return "none";
    const mayHaveWritten = own.some((each) => is(each, "file-written") && carriers.mayHide(each, change));
    return this.isVisibleInFiles && !mayHaveWritten ? "seen" : "unknown";
  }

  private listArrivals(host: string): StoryRecord[] {
    return this.since.filter((each) => each.host === host && isHeard(each) && this.carriers.carries(each, this.change));
  }

  /** A client's request is not for a node to keep if another node leads, or if the client went on to another node. */
  private isOnlySeen(arrival: StoryRecord): boolean {
    const { run, leaderships, stores } = this.cluster;
    if (run.machines.nodes.includes(String(arrival.data.from)))
      return this.carriers.isLookupReply(arrival, this.change);
    const leaders = stores.filter((store) => leadershipAt(leaderships, store, arrival) !== undefined);
    return (
      !leaders.includes(arrival.host) && (leaders.length > 0 || (this.change.node ?? arrival.host) !== arrival.host)
    );
  }

  private hasIgnored(host: string, until: number): boolean {
    const { run, leaderships } = this.cluster;
    const isOfReplaced = (receipt: StoryRecord): boolean => {
      const sent = sendingOf(run, receipt);
      const leadership = leadershipAt(leaderships, sent.host, sent);
      return leadership !== undefined && findReplacement(leaderships, leadership, receipt) !== undefined;
    };
    const receipts = this.listReceipts(host).filter(({ index }) => index < until);
    return this.isVisibleInFiles && this.listCopies(host).length === 0 && receipts.every(isOfReplaced);
  }
}

export function nameChange(change: RecordedOperation): Change {
  const { key = change.key ?? "", does, value } = accessesOf(change).find((each) => each.does !== "reads") ?? {};
  if (does === "sets") return { kind: "change", of: "write", key, value: typeof value === "string" ? value : NOTHING };
  if (does === "inserts" && typeof value === "number") return { kind: "change", of: "element", key, value: `${value}` };
  return { kind: "change", of: does === "adds" ? "increment" : "other", key, value: NOTHING };
}
