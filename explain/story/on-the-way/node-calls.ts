/** Selects the failed calls between nodes that a story lists: lost messages, calls without a reply, refusals and broken connections. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { definitionOf } from "../../../runs/faults/fault-table.ts";
import { chainBehind } from "../../facts/cause-chain.ts";
import { findBeginning, hasPayload, is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import { isRoutineMessage } from "../../facts/traffic.ts";
import { eventAt, Weight } from "../clues.ts";
import { findBearing, stoppedClue } from "../steps/stopped-messages.ts";
import type { ToldRun } from "../told-run.ts";
import { countRepetitions, groupRecords, type Occurrence, type Way } from "./occurrence.ts";
import { isOn } from "./operations.ts";
import type { Fact } from "../fact.ts";

/** The records that a failed call leaves, the most telling first. */
const KINDS = [
  "message-dropped",
  "call-unanswered",
  "message-sent",
  "connection-refused",
  "connection-unanswered",
  "connection-timed-out",
  "connection-reset",
] as const;

/**
 * Returns an occurrence for each operation on the story's keys and each pair of nodes between which a call failed for
 * it. Any other pair of nodes gets one occurrence for all its failures.
 */
export function listFailedNodeCalls(run: ToldRun, way: Way, operations: readonly RecordedOperation[]): Occurrence[] {
  const own = operations.filter((operation) => isOn(operation, way.keys));
  const failures = recordsIn(run, 0, way.end)
    .slice(findBeginning(run))
    .filter((record) => isFailure(run, record) && mayMatter(record, way));
  const operationOf = new Map(failures.map((record) => [record, findOperation(run, record, way.keys, own)]));
  const pairOf = (record: StoryRecord): string => endsOf(record).sort().join();
  const pairs = new Set(failures.filter((record) => operationOf.get(record) !== undefined).map(pairOf));
  // Apart from an operation, a refusal is an ordinary answer, and a reset may have hit an idle connection.
  const listed = failures.filter(
    (record) =>
      operationOf.get(record) !== undefined ||
      (way.scope === "all" && !pairs.has(pairOf(record)) && !is(record, "message-sent", "connection-reset")),
  );
  const rankOf = (record: StoryRecord): number =>
    KINDS.findIndex((kind) => is(record, kind)) - (namesKey(run, record, way.keys) ? KINDS.length : 0);
  const groups = groupRecords(listed, (record) => `${pairOf(record)} ${operationOf.get(record)?.index}`);
  return groups.map((records) => {
    const record = records.reduce((best, each) => (rankOf(each) < rankOf(best) ? each : best));
    const operation = operationOf.get(record);
    // A node mostly sends the same to all others, so only the first of those messages is quoted.
    const first = listed.find((each) => operationOf.get(each) === operation && rankOf(each) < 0);
    const event = operation && record === first ? quoteMessage(run, record, operation) : eventAt(record);
    const weight = operation === undefined ? Weight.BACKGROUND : record === first ? Weight.IMPORTANT : Weight.HELPFUL;
    return {
      records,
      clues: [{ record, weight, fact: addSequel(run, event, record, records, way.end) }],
      effects: [],
    };
  });
}

/** Returns the operation for which a call was made. A call that names no key counts for the one that was under way. */
function findOperation(
  run: ToldRun,
  record: StoryRecord,
  keys: readonly string[],
  operations: readonly RecordedOperation[],
): RecordedOperation | undefined {
  const begun = operations.filter(({ invoked }) => invoked <= record.time);
  const underWay = begun.findLast(({ returned }) => record.time <= (returned?.time ?? Infinity));
  if (namesKey(run, record, keys))
    return begun.findLast((each) => carries(run, record, each)) ?? underWay ?? begun.at(-1);
  if (underWay === undefined || listKeys(run, record).length > 0) return undefined;
  // A failed connection or a timeout ends a pause, which no chain of events crosses.
  if (!is(record, "message-sent", "message-dropped")) return underWay;
  const call = chainBehind(run.trace, record).find((each) => is(each, "client-invoked"));
  return begun.find(({ process, invoked }) => process === call?.data.process && invoked === call.time);
}

function listKeys(run: ToldRun, record: StoryRecord): string[] {
  return [record.data.aboutKey ?? [], run.contentOf(record)?.keys ?? []].flat();
}

function namesKey(run: ToldRun, record: StoryRecord, keys: readonly string[]): boolean {
  return listKeys(run, record).some((key) => keys.includes(key));
}

function isFailure({ machines }: ToldRun, record: StoryRecord): boolean {
  if (!is(record, ...KINDS) || isRoutineMessage(record)) return false;
  if (is(record, "message-sent") && record.data.outcome !== "refused") return false;
  if (is(record, "message-dropped") && !hasPayload(record)) return false;
  const [one, other] = endsOf(record);
  return one !== other && machines.nodes.includes(one) && machines.nodes.includes(other);
}

function endsOf({ host, data: { from = host, to, peer } }: StoryRecord): [string, string] {
  return [String(from), String(to ?? peer).replace(/:\d+$/, "")];
}

/** Without the fault that has caused it, a failure would make a reader blame one of the faults that are shown. */
function mayMatter(record: StoryRecord, { faults }: Way): boolean {
  const { time } = record;
  const active = faults.injected.filter(({ planned, injection: { hosts, from, to } }) => {
    const { injections, crash } = definitionOf(planned.fault.kind);
    const mayClose = crash === true || injections === "program";
    const isNear = injections === "network" || (mayClose && endsOf(record).some((host) => hosts.includes(host)));
    return isNear && from <= time && time <= to;
  });
  const isOfShown = active.length === 0 || active.some((fault) => faults.shown.includes(fault));
  return isOfShown && !faults.isOfOmittedFault({ record });
}

function carries(run: ToldRun, record: StoryRecord, change: RecordedOperation): boolean {
  const value = writtenBy(change);
  return value !== undefined && findBearing(run, record, { key: change.key ?? "", value }) === "carries";
}

/** Adds what a message said. That of a compiled program is mostly bytes that nobody could read. */
function quoteMessage(run: ToldRun, record: StoryRecord, operation: RecordedOperation): Fact {
  const { body } = run.contentOf(record) ?? {};
  const event = eventAt(record);
  if (body !== undefined && !run.isCompiled)
    return { kind: "message-content", event, content: { kind: "content", carries: [], body } };
  if (!carries(run, record, operation)) return event;
  return stoppedClue(run, [record], { key: operation.key ?? "", value: writtenBy(operation) })[0]?.fact ?? event;
}

/** Adds that a lost message arrived after all, or else how often the failure came again. */
function addSequel(run: ToldRun, event: Fact, record: StoryRecord, group: readonly StoryRecord[], end: number): Fact {
  const later = is(record, "message-dropped") ? recordsIn(run, record.time, end) : [];
  const arrival = later.find((each) => isHeard(each) && isSameMessage(run, each, record));
  if (arrival !== undefined)
    return { kind: "message-resent", event, age: arrival.time - record.time, evidence: [arrival.index] };
  // A connection sends a lost message again and again, which is still one call.
  const others = group.filter((each) => each === record || !isSameMessage(run, each, record));
  return countRepetitions(event, record, others);
}

/** Whether two records are about one message, or about a message and its retransmission. */
function isSameMessage(run: Pick<ToldRun, "contentOf">, one: StoryRecord, other: StoryRecord): boolean {
  const [first, second] = [one, other]
    .map((record) => run.contentOf(record))
    .map((each) => each?.repeats ?? each?.record);
  return first !== undefined && first === second;
}
