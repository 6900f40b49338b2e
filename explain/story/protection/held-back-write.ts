/** Finds the write that a failover would have lost, if the leader had acknowledged it without waiting for others. */
import type { Message } from "../../../host/text/message.ts";
import { copyAt, hasCopy, type CopyChange } from "../../facts/copy-record.ts";
import { linkName } from "../../facts/insides.ts";
import { clueAt, endOf, listOf, storyMessage, Weight, faultClues, eventAt, type Clue } from "../clues.ts";
import { exchangeOf, nameWrite, type RecordedWrite } from "../copies/record-write.ts";
import { describeChange, promotionClue } from "../missed/sampled-steps.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { replicaOf, ancestorsOf, includes } from "../../facts/lineage.ts";
import {
  findOvertakenWrites,
  requestsOf,
  type Protection,
  type SafeRun,
  type OvertakenWrite,
  type RequestFilter,
  type ReceivedRequest,
} from "./requests.ts";
import { changeClue, countSynced, findGain, outageClues, recordSafeWrite } from "./kept-write.ts";
import { findStoppedMessages } from "../steps/stopped-messages.ts";
import { stillLeads, takeoversIn } from "../../facts/leaders.ts";
import { observationsOf } from "../../facts/observations.ts";
import { isOutage } from "../../facts/outages.ts";
import { holdingClue, operationClue, valueOfVersion } from "../steps/value-clues.ts";

/** Each write whose copies are recorded costs a further run. */
const MAX_RECORDED = 3;

/** @param outages only leaders count that one of these struck before the client stopped waiting */
export async function heldBackWrite(run: SafeRun, outages: readonly StoryRecord[]): Promise<Protection | undefined> {
  if (outages.length === 0) return undefined;
  if (run.isCompiled) return findCutOffLeader(run, outages);
  const isStruck: RequestFilter = ({ host }, { returned }) =>
    outages.some((outage) => outage.host === host && outage.time <= (returned?.time ?? 0));
  let recorded = 0;
  for (const write of findOvertakenWrites(run, isStruck)) {
    const { operation, arrival, takeover } = write;
    if (operation.outcome === "ok" && operation.completed <= takeover.time) continue;
    // An outage must have stood between the leader and its successor.
    if (outageClues(run, [arrival.host, takeover.host], arrival.time, arrival.time).length === 0) continue;
    const found = await explainWait(run, write);
    if (found !== undefined || ++recorded >= MAX_RECORDED) return found;
  }
  return undefined;
}

async function explainWait(
  run: SafeRun,
  { operation, arrival, reply, takeover }: OvertakenWrite,
): Promise<Protection | undefined> {
  const { host } = arrival;
  const { host: successor, group } = replicaOf(takeover);
  const outcome = endOf(run, operation);
  if (outcome === undefined) return undefined;
  const end = outcome.index > takeover.index ? outcome : takeover;
  const recorded = await recordSafeWrite(run, operation, { end, hosts: [host, successor], group });
  if (recorded === undefined) return undefined;
  const { record: copies } = recorded;
  const gains = copies.nodes.flatMap((node) => findGain(copies, node, takeover.event) ?? []);
  const holders = gains.map((gain) => gain.host);
  const own = gains.find((gain) => gain.host === host);
  const answered = Math.min(outcome.event, reply?.event ?? Infinity);
  // A leader that has not synced the write may have been waiting only for its own disk.
  if (own?.copy !== "synced" || own.event >= answered || holders.includes(successor)) return undefined;
  const absent = listAbsent(recorded, own);
  if (!absent.has(successor)) return undefined;
  const earlier = await countEarlierWrite(run, arrival, takeover);
  // A leader that was content with as few copies before did not wait for more. It only failed before it could answer.
  if (earlier !== undefined && earlier.synced <= holders.length) return undefined;

  const write = nameWrite(copies);
  const waits = storyMessage(
    "copies-client-waits",
    { client: outcome.host },
    { event: describeChange(copies, own, "has") },
  );
  // The takeover's own text names the end of the new log, where another entry may have the index of this write.
  const without = storyMessage("without", write, { event: storyMessage("copies-takes-over", { host: successor }) });
  const counts = { holders: holders.join(", "), copies: holders.length, nodes: copies.nodes.length };
  const params = { ...write, ...counts, host, successor, operation: operation.index };
  return {
    titles: ["write-held-back"],
    clues: [
      ...outageClues(run, [...absent.keys()], own.time, own.time),
      ...outageClues(run, [host], own.time, takeover.time),
      ...clueAt(arrival, Weight.ESSENTIAL),
      ...changeClue(run, copies, own).map((clue) => ({ ...clue, message: waits, protects: true })),
      ...gains.filter((gain) => gain !== own).flatMap((gain) => changeClue(run, copies, gain)),
      ...clueAt(reply, Weight.IMPORTANT).filter(({ record }) => record.index < outcome.index),
      ...clueAt(outcome, Weight.ESSENTIAL),
      ...promotionClue(run, takeover),
      { record: takeover, observed: takeover, message: without, weight: Weight.ESSENTIAL },
    ],
    why: storyMessage("copies-unacknowledged", params, { absent: listOf([...absent.values()]) }),
    facts: earlier?.facts ?? [],
    keys: [copies.key],
    copies,
  };
}

/** Describes each node that is down, or cut off from the leader, when the leader syncs its copy. */
function listAbsent({ record, cuts }: RecordedWrite, synced: CopyChange): Map<string, Message> {
  const cut = cuts.findLast(({ rank }) => rank < synced.record)?.value ?? [];
  const absent = new Map<string, Message>();
  for (const host of record.nodes) {
    const { isDown } = copyAt(record, host, synced.event);
    if (!isDown && !cut.includes(linkName(synced.host, host))) continue;
    const state = storyMessage(isDown ? "copies-down" : "copies-cut-off");
    absent.set(host, storyMessage("copies-holder", { host }, { state }));
  }
  return absent;
}

/** Counts the copies of the last write that the leader did acknowledge, which shows what it was waiting for. */
async function countEarlierWrite(run: SafeRun, { host, time }: StoryRecord, takeover: StoryRecord) {
  const { host: successor, group } = replicaOf(takeover);
  const write = run.operations
    .filter(({ op, node, completed }) => op === "write" && node === host && completed <= time)
    .findLast((each) => each.outcome === "ok" && exchangeOf(run, each)?.arrival.data.aboutGroup === group);
  const reply = write && exchangeOf(run, write)?.reply;
  if (write === undefined || reply === undefined) return undefined;
  const recorded = await recordSafeWrite(run, write, { end: takeover, hosts: [host, successor] });
  if (recorded === undefined) return undefined;
  const { holders, share } = countSynced(recorded.record, reply.event);
  const params = { host, successor, holders: holders.join(", "), operation: write.index, replyRecord: reply.index };
  const isKept = hasCopy(copyAt(recorded.record, successor, takeover.event));
  return { synced: holders.length, facts: isKept ? [storyMessage("copies-earlier-write", params, { share })] : [] };
}

/** Finds a write that reached a leader whose messages no longer got to its successor, and that it did not acknowledge. */
function findCutOffLeader(run: SafeRun, outages: readonly StoryRecord[]): Protection | undefined {
  const isStruck = ({ host, index }: StoryRecord): boolean =>
    outages.some((outage) => outage.host === host && outage.index < index);
  for (const { operation, arrival, reply, takeover } of findOvertakenWrites(run, isStruck)) {
    const { host, time } = arrival;
    const [lost] = findStoppedMessages(run, arrival, takeover.host, takeover.time);
    if (lost === undefined) continue;
    const key = operation.key ?? "";
    const params = { host, key, successor: takeover.host, operation: operation.index, requestRecord: arrival.index };
    return {
      titles: ["leader-cut-off"],
      clues: [
        ...faultClues(run, [host], time, time, Weight.ESSENTIAL).slice(0, 1),
        ...clueAt(arrival, Weight.ESSENTIAL),
        // This step shows that the leader was cut off, whatever the message carried.
        { record: lost, weight: Weight.IMPORTANT, protects: reply === undefined },
        ...clueAt(takeover, Weight.ESSENTIAL),
        ...clueAt(reply, Weight.IMPORTANT).map((clue) => ({ ...clue, protects: true })),
        ...clueAt(endOf(run, operation), Weight.ESSENTIAL),
      ],
      why: storyMessage("held-back-write", params),
      keys: [key],
    };
  }
  return undefined;
}

/**
 * Finds a read that reached a node which lacked an acknowledged write, and did not get the old value.
 *
 * @param outages only nodes count that one of these has struck, and that fell behind during an outage; by default, all do
 */
export function heldBackRead(run: SafeRun, outages?: readonly StoryRecord[]): Protection | undefined {
  const isStruck = ({ host, index }: StoryRecord): boolean =>
    outages?.some((outage) => outage.host === host && outage.index < index) ?? true;
  const found = requestsOf(run, "read", isStruck).flatMap((request) => explainOldRead(run, request) ?? []);
  return found
    .filter(({ isDueToOutage }) => isDueToOutage || outages === undefined)
    .sort((a, b) => b.danger - a.danger || b.behindFor - a.behindFor)[0];
}

/** Tells what became of a read if its node had an older value than the last acknowledged one. */
// oxlint-disable-next-line complexity
function explainOldRead(run: SafeRun, { operation: read, arrival, reply }: ReceivedRequest) {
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
  const takeovers = takeoversIn(recordsIn(run, 0, time), replica.group);
  const successor = takeovers.at(-1);
  const isReplaced = successor?.host !== host && takeovers.at(-2)?.host === host;
  const since = ancestorsOf(version).find(({ parent }) => parent === old)?.record?.time ?? time;
  const faults = faultClues(run, [host], since, time, Weight.IMPORTANT);
  const outage = faults.find(({ record }) => isOutage(record));
  // A node that still takes itself for the leader is stopped only by what it tries, and learns, before it answers.
  const isDeposed = leads && isReplaced;
  const meanwhile = isDeposed ? run.trace.records.slice(index, action.record.index) : [];
  const unheard = meanwhile.find((each) => is(each, "message-dropped") && each.data.from === host);
  const stepDown = meanwhile.find((each) => each.host === host && is(each, "role-changed"));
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
    danger: isDeposed ? 2 : waited !== undefined ? 1 : 0,
    isDueToOutage: outage !== undefined,
    behindFor: time - since,
    titles: isReplaced ? (["deposed-held-back", "read-held-back"] as const) : (["read-held-back"] as const),
    clues: [
      ...(isDeposed ? faults : outage === undefined ? faults.slice(0, 1) : [outage]),
      ...clueAt(isReplaced ? successor : undefined, Weight.ESSENTIAL),
      ...operationClue(run, change, Weight.ESSENTIAL),
      asked,
      ...[unheard, stepDown].flatMap((record) => clueAt(record, Weight.ESSENTIAL)),
      { ...action, protects: true },
      ...clueAt(end, Weight.ESSENTIAL),
    ],
    why: storyMessage("held-back-read", params, { result }),
    keys: [key],
    acknowledged: change,
    read,
  };
}
