/** Finds where clients' requests reached nodes, and defines the types shared by the searches for how a design protected its data. */
import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { recordsIn, type StoryRecord } from "../../facts/events.ts";
import { stillLeads, takeoversIn } from "../../facts/leaders.ts";
import type { CausalChain } from "../clues.ts";
import type { Lineage } from "../../facts/lineage.ts";
import type { QualifiedKey } from "../../facts/observations.ts";
import type { ToldRun } from "../told-run.ts";
import type { Fact } from "../fact.ts";
import type { Safeguard } from "./facts.ts";

/** Judging a request looks back through the trace, and a load sends many thousands for the same few keys. */
const MAX_REQUESTS = 500;

/** A client's request, as one node received it. */
export interface ReceivedRequest {
  readonly operation: RecordedOperation;
  readonly arrival: StoryRecord;
  /** What the node sent back, if anything. */
  readonly reply: StoryRecord | undefined;
}

export type RequestFilter = (arrival: StoryRecord, operation: RecordedOperation) => boolean;

/** Returns the first requests of a kind, each time that one reached a node. */
export function requestsOf(run: SafeRun, op: "read" | "write", isWanted: RequestFilter): ReceivedRequest[] {
  const requests: ReceivedRequest[] = [];
  const keys = new Set<string | undefined>();
  for (const operation of run.operations) {
    if (requests.length >= MAX_REQUESTS) break;
    const { invoked, returned, key } = operation;
    if (operation.op !== op || returned === undefined || (keys.size >= MAX_TRIED && !keys.has(key))) continue;
    const during = recordsIn(run, invoked, returned.time);
    const client = traceOfCall(operation, during)?.host;
    const isAbout = (record: StoryRecord): boolean =>
      record.data.aboutType === op && record.data.aboutKey === (key ?? "");
    for (const arrival of during) {
      const { host, index, data } = arrival;
      if (data.kind !== "message-delivered" || data.from !== client || !isAbout(arrival)) continue;
      if (!isWanted(arrival, operation)) continue;
      // The reply may come after the client has given up.
      const reply = firstAfter(run, index, (each) => each.host === host && each.data.to === client && isAbout(each));
      keys.add(key);
      requests.push({ operation, arrival, reply });
    }
  }
  return requests;
}

function firstAfter(run: SafeRun, index: number, fits: (record: StoryRecord) => boolean): StoryRecord | undefined {
  const { records } = run.trace;
  for (let at = index + 1; at < records.length; at++) if (fits(records[at] as StoryRecord)) return records[at];
  return undefined;
}

/** A write that a leader received and did not acknowledge, and the takeover by another node that followed. */
export interface OvertakenWrite extends ReceivedRequest {
  readonly takeover: StoryRecord;
}

/** @param isAffected whether an outage of the leader bears on the request */
export function* findOvertakenWrites(run: SafeRun, isAffected: RequestFilter): Generator<OvertakenWrite> {
  const isUnanswered: RequestFilter = (arrival, write) =>
    (write.outcome !== "ok" || write.node !== arrival.host) && isAffected(arrival, write);
  for (const request of requestsOf(run, "write", isUnanswered)) {
    const { host, time, data } = request.arrival;
    const group = data.aboutGroup;
    if (request.reply?.data.outcome === "ok" || !stillLeads(run, { host, group }, time)) continue;
    const [takeover] = takeoversIn(recordsIn(run, time, Infinity), group);
    if (takeover !== undefined && takeover.host !== host) yield { ...request, takeover };
  }
}

/** A moment at which data was at risk, and what the design did about it. If a step of the design did, its clue has `protects`. */
export interface Protection extends CausalChain {
  readonly why: Safeguard & Fact;
  /** The write that was at risk. The record of its copies supplies the steps that lead to its acknowledgement. */
  readonly acknowledged?: RecordedOperation | undefined;
}

/** A safe run, and the lineages of its keys, which all searches share. */
export interface SafeRun extends ToldRun {
  lineageOf(place: QualifiedKey): Lineage;
}

/** Says whether a search may use a read that a store answered, given a record of that store. */
export type ReadFilter = (read: RecordedOperation, ofStore: StoryRecord) => boolean;

/** Following a key reads the whole trace, and a run under load has thousands. A search tries this many operations. */
export const MAX_TRIED = 60;
