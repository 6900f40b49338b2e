/** Explains why a read missed a write, using samples of each node's log and database that were taken in a simulated design's run. */
import { NOTHING } from "../../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { copyAt, hasCopy, type CopyChange } from "../../facts/copy-record.ts";
import type { StoryRecord } from "../../facts/events.ts";
import type { Exchange } from "../../facts/exchanges.ts";
import { writtenBy } from "../../facts/observations.ts";
import { classifyCrash } from "../../facts/outages.ts";
import { listModelLeaderships } from "../../facts/leaderships.ts";
import { toChange, type CausalChain } from "../clues.ts";
import {
  exchangeOf,
  listSenders,
  hasUnknownCopies,
  recordWrite,
  writesUntil,
  type RecordedWrite,
} from "../copies/record-write.ts";
import type { ToldRun } from "../told-run.ts";
import { explainMiss, findUnkept, toWhy } from "./explain-miss.ts";
import { findCause } from "./find-cause.ts";
import { isLasting, type CopyLoss, type Holding, type Holdings, type Miss } from "./holdings.ts";
import { copyClues, listTurns, type Delivered } from "./sampled-steps.ts";
import { findAnswer } from "./answers.ts";

/** A read lacks a write that was acknowledged, or that an earlier read, the witness, had returned. */
export interface MissedWrite {
  readonly read: RecordedOperation;
  readonly write: RecordedOperation;
  readonly witness?: RecordedOperation | undefined;
}

/** Returns undefined if the samples cannot explain the read, and a causal chain without a cause if some copies are unknown. */
export async function followSamples(run: ToldRun, missed: MissedWrite): Promise<CausalChain | undefined> {
  const { read, write } = missed;
  if (write.key === undefined || writtenBy(write) === undefined || write.by === "preparation") return undefined;
  const witness = write.outcome === "ok" && write.completed <= read.invoked ? undefined : missed.witness;
  const [promised, answered] = [exchangeOf(run, witness ?? write), exchangeOf(run, read)];
  // That a node asked nobody would suggest a lag, which does not explain a change that is still missing at the end.
  const unknown = { clues: [], why: undefined, facts: answered && !isLasting(read) ? listSenders(run, answered) : [] };
  if (hasUnknownCopies(run, write)) return unknown;
  if (!promised || !answered || promised.end.index > answered.end.index) return undefined;
  const recorded = await recordWrite(run, write, { end: answered.end, hosts: [promised.node, answered.node] });
  if (typeof recorded !== "object") return recorded && unknown;
  const { record, group } = recorded;
  const leads = ({ host, event }: StoryRecord): boolean => copyAt(record, host, event).leads;
  const decide = (exchange: Exchange): Delivered => ({
    ...findAnswer(run, exchange, leads, ({ data }) => data.aboutKey === record.key),
    end: exchange.end,
  });
  const [promise, answer] = [decide(promised), decide(answered)];
  // A node that gets the read before it has opened its files may or may not have a copy.
  if (copyAt(record, answer.host, answer.request.event).copy === "unknown") return undefined;
  const demotions = record.changes.filter((each) => !each.leads);
  const holdings: Holdings = {
    change: write,
    name: toChange(record),
    stores: record.nodes,
    leaderships: listModelLeaderships(run.trace.records, group, demotions),
    at: (host, { event }) => findHolding(run, missed, recorded, copyAt(record, host, event)),
  };
  const promisedBy = witness === undefined ? "acknowledged" : "returned";
  const miss: Miss = {
    run,
    holdings,
    promisedBy,
    promise,
    answer,
    shownAt: answer.request,
    isLasting: isLasting(read),
  };
  const cause = findCause(miss);
  const [heard] = listSenders(run, { node: answer.host, arrival: answer.request, reply: answer.answer });
  const followed = { record, group, read, holdings, promise, answer, takeover: cause.leader?.begin };
  return {
    ...toWhy(explainMiss(miss, cause, { cause: findUnkept(miss, cause), heard })),
    clues: copyClues(run, followed),
    copies: record,
    turns: listTurns(followed),
  };
}

function findHolding(run: ToldRun, { read, write }: MissedWrite, recorded: RecordedWrite, own: CopyChange): Holding {
  const { host, copy, current } = own;
  const { changes, value, key } = recorded.record;
  const past = changes.filter((each) => each.host === host && each.event <= own.event);
  if (copy === "unknown") return { host, state: copy };
  if (copy === "synced" || copy === "unsynced") {
    const hasDatabase = recorded.stores.some(
      (each) => each.host === host && each.writes.some(({ length }) => length > 0),
    );
    const hadApplied = past.some((each) => each.current === value);
    const hasRestarted = past.some((each) => each.isDown && each.storedAs !== undefined);
    if (hasDatabase && own.storedAs === undefined && (!hadApplied || hasRestarted))
      return { host, state: copy, isOnlyLogged: true };
    return { host, state: copy, ...(hadApplied && current === read.value && { instead: current ?? NOTHING }) };
  }
  const isLater = (each: RecordedOperation): boolean =>
    each.key === key && each.invoked > write.invoked && current !== null && writtenBy(each) === current;
  if (current !== read.value && writesUntil(run, read.completed).some(isLater)) return { host, state: "overtaken" };
  if (copy === "replaced") return { host, state: copy, instead: current ?? NOTHING };
  const loss = findLoss(run, past);
  return loss === undefined ? { host, state: "unstored" } : { host, state: "lost", loss };
}

/** @param past the changes of the copy on one node */
function findLoss(run: ToldRun, past: readonly CopyChange[]): CopyLoss | undefined {
  const loss = past.findLast((each) => each.lostBy !== undefined);
  if (loss?.lostBy === undefined) return undefined;
  const { lostBy, time, record } = loss;
  const how = lostBy === "crash" ? classifyCrash(run, loss) : lostBy;
  const stage = past.findLast(hasCopy)?.copy === "synced" ? "synced" : "unsynced";
  return { record: run.trace.records[record] as StoryRecord, time, how, stage };
}
