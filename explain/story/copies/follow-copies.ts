import type { RecordedOperation } from "../../../runs/operation-log.ts";
import { copyAt, hasCopy, type CopyRecord } from "../../copies/copy-record.ts";
import type { Insides } from "../../picture/insides.ts";
import { endOf } from "../clues.ts";
import { is, isTakeover, type StoryRecord } from "../events.ts";
import { recordsIn, type ToldRun } from "../told-run.ts";

/** A read lacks a write that was acknowledged, or that an earlier read, the witness, had returned. */
export interface MissedWrite {
  readonly read: RecordedOperation;
  readonly write: RecordedOperation;
  readonly witness?: RecordedOperation | undefined;
}

/** The records of an operation that a node has answered. */
export interface Exchange {
  readonly node: string;
  readonly arrival: StoryRecord;
  readonly reply: StoryRecord;
  /** Where the client gets the reply. */
  readonly end: StoryRecord;
}

/** A missed write with the complete record of its copies. */
export interface FollowedCopies extends MissedWrite {
  readonly record: CopyRecord;
  readonly stores: Insides["stores"];
  readonly group: number | undefined;
  /** The acknowledgement, or else the answer to the witness. */
  readonly promise: Exchange;
  readonly answer: Exchange;
  /** All takeovers up to the answer. */
  readonly takeovers: readonly StoryRecord[];
  /** The first takeover of a node that has no copy and gets none before the next, if possible in a current epoch. */
  readonly takeover: StoryRecord | undefined;
}

/** Why the copies of a value are not known. */
export type CopyGap = "program" | "service" | "elsewhere";

/**
 * Records the copies of a missed write. Returns undefined if counting them for each node would not explain the read.
 */
export async function followCopies(run: ToldRun, missed: MissedWrite): Promise<FollowedCopies | CopyGap | undefined> {
  const { read, write } = missed;
  const [key, value] = [write.key, writtenBy(write)];
  if (key === undefined || value === undefined || write.by === "preparation") return undefined;
  if (run.isCompiled) return "program";
  const stored = run.trace.records.filter((each) => is(each, "key-stored"));
  if (stored.some(({ data }) => data.database === undefined && data.value === value)) return "service";
  const witness = write.outcome === "ok" && write.completed <= read.invoked ? undefined : missed.witness;
  const [promise, answer] = [exchangeOf(run, witness ?? write), exchangeOf(run, read)];
  const groups = new Set(stored.filter(({ data }) => data.key === key).map(({ data }) => data.group));
  // A key that has moved is told by the steps of its move.
  if (!promise || !answer || promise.end.index > answer.end.index || groups.size > 1) return undefined;
  const past = recordsIn(run, 0, answer.end.time);
  const writes = run.operations.filter((each) => each.invoked <= read.completed && writtenBy(each) !== undefined);
  // Equal writes cannot be told apart. Neither can a deletion from an undone write, or from a gap in a snapshot.
  const equal = writes.filter((each) => each !== write && writtenBy(each) === value);
  if (equal.some((each) => each.key === key)) return undefined;
  if (value === null && past.some((each) => is(each, "rewound", "checkpoint-created", "compaction-finished")))
    return undefined;
  const [group] = groups as Set<number | undefined>;
  const isUnique = value !== null && equal.length === 0;
  const { changes, insides, hasGap } = await run.recordCopies({ key, value, group, isUnique }, answer.end.event);
  const stores = insides.stores.filter((store) => store.group === group);
  if (hasGap || (stores.length === 0 && insides.stores.length > 0)) return undefined;
  if (!showsValues(run, insides, read.completed) || (!isUnique && !changes.some(hasCopy))) return "elsewhere";
  const hosts = [promise.node, answer.node, ...stores.map(({ host }) => host)];
  const record = { key, value, changes, nodes: run.machines.nodes.filter((node) => hosts.includes(node)) };
  // A node that gets the read before it has opened its files may or may not have a copy.
  if (copyAt(record, answer.node, answer.arrival.event).copy === "unknown") return undefined;
  const takeovers = past.filter(
    (each) => isTakeover(each) && each.data.group === group && each.index < answer.reply.index,
  );
  const since = Math.min(changes.find(hasCopy)?.event ?? Infinity, promise.reply.event);
  const lacking = takeovers.filter(({ host, event }, place) => {
    const until = takeovers[place + 1]?.event ?? Infinity;
    const later = changes.filter((each) => each.host === host && each.event > event && each.event < until);
    const own = copyAt(record, host, event);
    // A node that has a later write of the key in place of this one lacks nothing.
    const isAhead =
      own.current !== read.value &&
      writes.some(
        (each) =>
          each.key === key && each.invoked > write.invoked && own.current !== null && writtenBy(each) === own.current,
      );
    const lacksIt = !isAhead && own.copy !== "unknown" && ![own, ...later].some(hasCopy);
    return event > since && until > promise.reply.event && lacksIt;
  });
  const takeover = lacking.find((each) => !resumesOldEpoch(each, takeovers)) ?? lacking[0];
  return { read, write, witness, record, stores, group, promise, answer, takeovers, takeover };
}

/** Whether a node only leads its own epoch again, as after a restart. */
export function resumesEpoch({ host, index, data }: StoryRecord, takeovers: readonly StoryRecord[]): boolean {
  const { epoch } = data;
  return (
    epoch !== undefined &&
    takeovers.some((each) => each.index < index && each.host === host && each.data.epoch === epoch)
  );
}

/** Whether a node resumes its epoch after a later one has begun. It then replaces no leader. */
export function resumesOldEpoch(takeover: StoryRecord, takeovers: readonly StoryRecord[]): boolean {
  const isOvertaken = takeovers.some(
    ({ index, data }) => index < takeover.index && Number(data.epoch) > Number(takeover.data.epoch),
  );
  return isOvertaken && resumesEpoch(takeover, takeovers);
}

/** Returns the value that an operation gives a register; undefined for other operations. */
export function writtenBy({ op, input }: RecordedOperation): string | null | undefined {
  if (op === "delete") return null;
  const value: unknown = op === "cas" && Array.isArray(input) ? input[1] : op === "write" ? input : undefined;
  return typeof value === "string" ? value : undefined;
}

/** Whether the design keeps its values where they are recorded. Only then does a missing copy mean anything. */
function showsValues({ operations }: ToldRun, { stores }: Insides, until: number): boolean {
  const entries = stores.flatMap((store) => store.entries);
  const logged = entries.flatMap(([, pairs]) => pairs);
  const known = new Set<unknown>(
    [...logged, ...stores.flatMap(({ writes }) => writes.flat())].map(({ value }) => value),
  );
  if (entries.length > 0 && logged.length === 0) return false;
  if (!operations.some((each) => typeof writtenBy(each) === "string" && known.has(writtenBy(each)))) return false;
  for (const { by, input } of operations) if (by === "preparation") known.add(input);
  return operations.every(
    ({ op, outcome, value, completed }) =>
      op !== "read" || outcome !== "ok" || completed > until || value === null || known.has(value),
  );
}

/** Finds the last request of a successful operation, and the reply to it. */
export function exchangeOf(run: ToldRun, operation: RecordedOperation): Exchange | undefined {
  const end = operation.outcome === "ok" ? endOf(run, operation) : undefined;
  if (end === undefined) return undefined;
  const span = recordsIn(run, operation.invoked, end.time).filter(({ data }) => data.packet === "data");
  const deliveries = span.filter((each) => is(each, "message-delivered"));
  const received = deliveries.findLast(({ host, index }) => host === end.host && index < end.index);
  const reply = span.find((each) => is(each, "message-sent") && each.data.number === received?.data.number);
  const arrival = deliveries.findLast(
    ({ host, index, data }) => host === reply?.host && index < reply.index && data.from === end.host,
  );
  return reply && arrival && { node: reply.host, arrival, reply, end };
}
