import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/operation-log.ts";
import { clueAt, endOf, eventAt, faultClues, storyMessage, Weight, type Clue } from "../clues.ts";
import { isTakeover, type StoryRecord } from "../events.ts";
import { stillLeads } from "../leaders.ts";
import { ancestorsOf, includes, replicaOf } from "../lineage.ts";
import { observationsOf } from "../observations.ts";
import { findStoppedMessages } from "../stopped-messages.ts";
import { recordsIn } from "../told-run.ts";
import { holdingClue, operationClue, valueOfVersion } from "../value-clues.ts";
import { isOutage, MAX_TRIED, type Protection, type SafeRun } from "./protection.ts";

/** Finds a request to which a node could have given a wrong answer, but did not. */

/** Judging a request looks back through the trace, and a load sends many thousands for the same few keys. */
const MAX_REQUESTS = 500;

/** A client's request, as one node received it. */
interface Request {
  readonly operation: RecordedOperation;
  readonly arrival: StoryRecord;
  /** What the node sent back, if anything. */
  readonly reply: StoryRecord | undefined;
}

/**
 * Finds a read that reached a node which lacked an acknowledged write, and did not get the old value.
 *
 * @param outages only nodes count that one of these has struck, and that fell behind during an outage; by default, all do
 */
export function heldBackRead(run: SafeRun, outages?: readonly StoryRecord[]): Protection | undefined {
  const found = requestsOf(run, "read", outages).flatMap((request) => explainOldRead(run, request) ?? []);
  return found
    .filter(({ isDueToOutage }) => isDueToOutage || outages === undefined)
    .sort((a, b) => b.danger - a.danger || b.behindFor - a.behindFor)[0];
}

/** Finds a write that reached a leader whose messages no longer got to its successor, and that it did not acknowledge. */
export function heldBackWrite(run: SafeRun, outages: readonly StoryRecord[]): Protection | undefined {
  for (const { operation, arrival, reply } of requestsOf(run, "write", outages)) {
    const { host, time } = arrival;
    if (reply?.data.outcome === "ok" || (operation.outcome === "ok" && operation.node === host)) continue;
    const lineage = run.lineageOf({ space: "register", key: operation.key ?? "" });
    const [group] = lineage.holdings.filter((each) => each.host === host).map((each) => each.group);
    const takeover = recordsIn(run, time, Infinity).find((each) => isTakeover(each) && each.data.group === group);
    if (takeover === undefined || takeover.host === host || !stillLeads(run, { host, group }, time)) continue;
    const [lost] = findStoppedMessages(run, arrival, takeover.host, takeover.time);
    if (lost === undefined) continue;
    return {
      titles: ["write-held-back"],
      clues: [
        ...faultClues(run, [host], time, time, Weight.ESSENTIAL).slice(0, 1),
        ...clueAt(arrival, Weight.ESSENTIAL),
        // This step shows that the leader was cut off, whatever the message carried.
        { record: lost, weight: Weight.IMPORTANT, protects: reply === undefined },
        ...clueAt(takeover, Weight.ESSENTIAL),
        ...clueAt(reply, Weight.IMPORTANT).map((clue) => ({ ...clue, protects: true })),
        ...clueAt(endOf(run, operation), Weight.ESSENTIAL),
      ],
      why: storyMessage("held-back-write", {
        host,
        ...lineage.place,
        successor: takeover.host,
        operation: operation.index,
        requestRecord: arrival.index,
      }),
      keys: [lineage.place.key],
    };
  }
  return undefined;
}

/** Tells what became of a read if its node had an older value than the last acknowledged one. */
function explainOldRead(run: SafeRun, { operation: read, arrival, reply }: Request) {
  const { host, index, time } = arrival;
  const lineage = run.lineageOf({ space: "register", key: read.key ?? "" });
  const change = lineage.changes.findLast(({ outcome, completed }) => outcome === "ok" && completed <= read.invoked);
  const version = change && lineage.versionBy(change);
  if (change?.op !== "write" || version?.record === undefined) return undefined;
  const replica = { host, group: replicaOf(version.record).group };
  const own = lineage.holdings.filter((each) => each.host === host);
  const held = own.findLast(({ record }) => record.index < index);
  const old = held?.version ?? lineage.initial;
  if (old.value === version.value || !ancestorsOf(version).includes(old)) return undefined;
  const leads = stillLeads(run, replica, time);
  // A node that never stores the key is no replica of it, and a replica of a shared disk reads what another has stored.
  const isReplica = own.length > 0 && own.every(({ group }) => group === replica.group);
  if (!isReplica || (lineage.isShared && !leads)) return undefined;
  const [seen] = observationsOf(read);
  const answer = seen && lineage.versionSeen(read, seen);
  if (read.outcome === "ok" && (answer === undefined || !includes(answer, change))) return undefined;
  const end = endOf(run, read);
  const caughtUp = own.find((each) => each.record.index > index && each.version === answer);
  const waited = read.outcome === "ok" && read.node === host ? caughtUp : undefined;
  const hasAnswered = reply?.data.outcome === "ok" || (read.outcome === "ok" && read.node === host);
  if (end === undefined || read.returned === undefined || (hasAnswered && waited === undefined)) return undefined;
  const { key } = lineage.place;
  const params = {
    host,
    ...lineage.place,
    old: valueOfVersion(lineage, old),
    value: valueOfVersion(lineage, version),
    writer: change.node ?? "",
    operation: change.index,
    read: read.index,
    storeRecord: version.record.index,
    requestRecord: index,
  };
  const asked: Clue = {
    record: arrival,
    weight: Weight.ESSENTIAL,
    message: storyMessage("while-old", params, { event: eventAt(arrival) }),
  };
  const [action] = waited ? holdingClue(lineage, waited, Weight.ESSENTIAL) : clueAt(reply, Weight.ESSENTIAL);
  // To receive a read protects nothing. The node must have refused it, or have caught up first.
  if (action === undefined || action.record.index > end.index) return undefined;
  const takeovers = recordsIn(run, 0, time).filter((each) => isTakeover(each) && each.data.group === replica.group);
  const successor = takeovers.at(-1);
  const isReplaced = successor?.host !== host && takeovers.at(-2)?.host === host;
  const since = ancestorsOf(version).find(({ parent }) => parent === old)?.record?.time ?? time;
  const faults = faultClues(run, [host], since, time, Weight.IMPORTANT);
  const outage = faults.find(({ record }) => isOutage(record));
  const result =
    waited !== undefined
      ? storyMessage("held-back-waited", {
          wait: waited.record.time - time,
          got: valueOfVersion(lineage, waited.version),
          waitRecord: waited.record.index,
        })
      : answer === undefined
        ? storyMessage("held-back-failed", { code: read.error ?? "" })
        : storyMessage("held-back-elsewhere", { node: read.node ?? "", got: valueOfVersion(lineage, answer) });
  return {
    // Rank a deposed leader highest, then a node that waited to catch up. A mere refusal says least about a design.
    danger: leads && isReplaced ? 2 : waited !== undefined ? 1 : 0,
    isDueToOutage: outage !== undefined,
    behindFor: time - since,
    titles: isReplaced ? (["deposed-held-back", "read-held-back"] as const) : (["read-held-back"] as const),
    clues: [
      ...(outage === undefined ? faults.slice(0, 1) : [outage]),
      ...clueAt(isReplaced ? successor : undefined, Weight.ESSENTIAL),
      ...operationClue(run, change, Weight.ESSENTIAL),
      asked,
      { ...action, protects: true },
      ...clueAt(end, Weight.ESSENTIAL),
    ],
    why: storyMessage("held-back-read", params, { result }),
    keys: [key],
  };
}

/** Returns the first requests of a kind, each time that one reached a node. */
function requestsOf(run: SafeRun, op: "read" | "write", outages?: readonly StoryRecord[]): Request[] {
  const requests: Request[] = [];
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
      if (outages?.some((outage) => outage.host === host && outage.index < index) === false) continue;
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
