import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { copyAt, hasCopy, type CopyRecord } from "../../facts/copy-record.ts";
import type { Insides } from "../../facts/insides.ts";
import { endOf } from "../clues.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { exchangeBehind, type Exchange } from "../../facts/exchanges.ts";
import { resumesOldEpoch, takeoversIn } from "../../facts/leaders.ts";
import { writtenBy } from "../../facts/observations.ts";
import type { ToldRun } from "../told-run.ts";
import { hasUnknownCopies, recordWrite, writesUntil } from "./record-write.ts";

/** A read lacks a write that was acknowledged, or that an earlier read, the witness, had returned. */
export interface MissedWrite {
  readonly read: RecordedOperation;
  readonly write: RecordedOperation;
  readonly witness?: RecordedOperation | undefined;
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

/**
 * Records the copies of a missed write. Returns undefined if counting them for each node would not explain the read.
 */
export async function followCopies(run: ToldRun, missed: MissedWrite): Promise<FollowedCopies | "unknown" | undefined> {
  const { read, write } = missed;
  if (write.key === undefined || writtenBy(write) === undefined || write.by === "preparation") return undefined;
  if (hasUnknownCopies(run, write)) return "unknown";
  const witness = write.outcome === "ok" && write.completed <= read.invoked ? undefined : missed.witness;
  const promise = exchangeOf(run, witness ?? write);
  const answer = exchangeOf(run, read);
  if (!promise || !answer || promise.end.index > answer.end.index) return undefined;
  const recorded = await recordWrite(run, write, { end: answer.end, hosts: [promise.node, answer.node] });
  if (typeof recorded !== "object") return recorded;
  const { record, stores, group } = recorded;
  const { key, changes } = record;
  const writes = writesUntil(run, read.completed);
  // A node that gets the read before it has opened its files may or may not have a copy.
  if (copyAt(record, answer.node, answer.arrival.event).copy === "unknown") return undefined;
  const takeovers = takeoversIn(run.trace.records.slice(0, answer.reply.index), group);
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

/** Finds the last request of a successful operation, and the reply to it. */
export function exchangeOf(run: ToldRun, operation: RecordedOperation): Exchange | undefined {
  return operation.outcome === "ok" ? exchangeBehind(run, endOf(run, operation)) : undefined;
}
