/**
 * Finds a stale read that the design prevented: the read reached a node that lacked an acknowledged write, but did not get the old value.
 * Example: node-2 misses x = 2 during a partition, and then refuses a read of x, or catches up before it answers.
 */
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { stillLeads, takeoversIn } from "../../facts/leaders.ts";
import { ancestorsOf, includes, replicaOf } from "../../facts/lineage.ts";
import { observationsOf } from "../../facts/observations.ts";
import { isOutage } from "../../facts/outages.ts";
import { clueAt, endOf, eventAt, faultClues, Weight } from "../clues.ts";
import { holdingClue, operationClue, valueOfVersion } from "../steps/value-clues.ts";
import type { ReadOutcome } from "./facts.ts";
import { requestsOf, type Protection, type ReceivedRequest, type SafeRun } from "./requests.ts";

/**
 * Returns the clearest prevented stale read: a read at a deposed leader ranks first, then a read that waited for its node to catch up.
 *
 * @param outages the trace records of outages, such as crashes and partitions. If given, a read counts only if its node had such an
 *   outage before the read arrived, and fell behind during an outage. By default, the reads at all nodes count
 */
export function heldBackRead(run: SafeRun, outages?: readonly StoryRecord[]): Protection | undefined {
  const isAffected = ({ host, index }: StoryRecord): boolean =>
    outages?.some((outage) => outage.host === host && outage.index < index) ?? true;
  const found = requestsOf(run, "read", isAffected).flatMap((request) => explainOldRead(run, request) ?? []);
  return found
    .filter(({ isDueToOutage }) => isDueToOutage || outages === undefined)
    .sort((a, b) => b.danger - a.danger || b.behindFor - a.behindFor)[0]?.found;
}

/** Returns the last acknowledged write of a read's key, if the node that got the read still had an older value. */
function findMissedWrite(run: SafeRun, { operation: read, arrival }: ReceivedRequest) {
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
  return { lineage, change, version, old, replica, own, leads };
}

type MissedWrite = NonNullable<ReturnType<typeof findMissedWrite>>;

/** Returns the step with which the node kept its old value from the reader; undefined if the run shows no such step. */
function findProtectingStep(run: SafeRun, { operation: read, arrival, reply }: ReceivedRequest, missed: MissedWrite) {
  const { host, index } = arrival;
  const { lineage, change, own } = missed;
  const [seen] = observationsOf(read);
  const answer = seen && lineage.versionSeen(read, seen);
  if (read.outcome === "ok" && (answer === undefined || !includes(answer, change))) return undefined;
  if (answer === undefined && read.error === undefined) return undefined;
  const end = endOf(run, read);
  const caughtUp = own.find((each) => each.record.index > index && each.version === answer);
  const waited = read.outcome === "ok" && read.node === host ? caughtUp : undefined;
  const hasAnswered = reply?.data.outcome === "ok" || (read.outcome === "ok" && read.node === host);
  if (end === undefined || read.returned === undefined || (hasAnswered && waited === undefined)) return undefined;
  const [action] = waited ? holdingClue(lineage, waited, Weight.ESSENTIAL) : clueAt(reply, Weight.ESSENTIAL);
  // To receive a read protects nothing. The node must have refused it, or have caught up first.
  if (action === undefined || action.record.index > end.index) return undefined;
  return { action, answer, waited, end };
}

/** Tells what became of a read if its node had an older value than the last acknowledged one. */
function explainOldRead(run: SafeRun, request: ReceivedRequest) {
  const missed = findMissedWrite(run, request);
  const step = missed && findProtectingStep(run, request, missed);
  if (missed === undefined || step === undefined) return undefined;
  const { operation: read, arrival, reply } = request;
  const { host, index, time } = arrival;
  const { lineage, change, version, old, replica, leads } = missed;
  const { action, answer, waited, end } = step;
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
  // A node that has caught up may answer only once it has all that its leader had committed.
  const confirmed = run.trace.records
    .slice(index, waited ? (reply?.index ?? index) : index)
    .findLast((each) => each.host === host && each.data.group === replica.group && each.data.decision === "read-index");
  const outcome: ReadOutcome = waited
    ? { how: "waited", wait: waited.record.time - time, shown: valueOfVersion(lineage, waited.version) }
    : answer === undefined
      ? { how: "failed", code: read.error ?? "" }
      : { how: "elsewhere", node: read.node ?? "", shown: valueOfVersion(lineage, answer) };
  const [{ key }, value, shown] = [lineage.place, valueOfVersion(lineage, version), valueOfVersion(lineage, old)];
  const found: Protection = {
    clues: [
      ...(isDeposed ? faults : outage === undefined ? faults.slice(0, 1) : [outage]),
      ...clueAt(isReplaced ? successor : undefined, Weight.ESSENTIAL),
      ...operationClue(run, change, Weight.ESSENTIAL),
      ...clueAt(arrival, Weight.ESSENTIAL, { kind: "while-old", event: eventAt(arrival), key, shown }),
      ...[unheard, stepDown, end].flatMap((record) => clueAt(record, Weight.ESSENTIAL)),
      { ...action, protects: true },
      ...clueAt(confirmed, Weight.IMPORTANT),
    ],
    why: { kind: "read-held-back", host, writer: change.node ?? "", key, value, isDeposed: isReplaced, ...outcome },
    keys: [key],
    acknowledged: change,
  };
  // Rank a deposed leader highest, then a node that waited to catch up. A mere refusal says least about a design.
  return {
    found,
    danger: isDeposed ? 2 : waited ? 1 : 0,
    isDueToOutage: outage !== undefined,
    behindFor: time - since,
  };
}
