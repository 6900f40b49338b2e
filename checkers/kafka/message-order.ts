import { partitionPoint } from "../../host/partition-point.ts";
import type { Operation } from "../history.ts";
import { identityOf } from "../support/identity.ts";
import type { ViolationLog } from "../support/violation-log.ts";
import { about, describeOffset, type KeyLog, type LogOperation, type Message, type Offset } from "./kafka-history.ts";
import { required } from "../support/lookup.ts";

/** A message with its place in the log, and the operation that sent or polled it. */
interface Placed {
  readonly message: Message;
  readonly place: Offset;
  readonly by: Operation;
}

/**
 * Checks that each client sends and polls the messages of a key in the order of their offsets.
 *
 * Kinds of violation, named as in Jepsen; "int-" stands for two messages of one operation:
 *
 * - "nonmonotonic-send" and "int-nonmonotonic-send": a message got a lower offset than an earlier one.
 * - "nonmonotonic-poll" and "int-nonmonotonic-poll": a poll returned a message again, or an older one.
 * - "poll-skip" and "int-poll-skip": a poll left out a message that is known to be in the log.
 *
 * Polls of a client that has subscribed to topics are not judged, because its partitions may have moved to another
 * client and back. An "assign" starts anew, since it may also choose where to begin.
 */
export function judgeOrder(
  log: ViolationLog,
  history: readonly Operation[],
  operations: readonly LogOperation[],
  logs: ReadonlyMap<string, KeyLog>,
): void {
  const messages = new Map(operations.map((one) => [one.operation, one]));
  const orders = new Map(
    [...logs].map(([key, { offsets }]) => [key, [...offsets.keys()].sort((a, b) => (a < b ? -1 : 1))]),
  );
  const subscribed = new Set<number>();
  const lastSent = new Map<string, Placed>();
  const lastPolled = new Map<string, Placed>();
  for (const operation of history) {
    const { process, f, outcome } = operation;
    const found = messages.get(operation);
    if (f === "subscribe" || f === "assign") {
      if (f === "subscribe") subscribed.add(process);
      else if (outcome === "ok") subscribed.delete(process);
      forget(lastPolled, process);
    }
    // After a poll without an answer, the client may continue before or after its messages.
    if (found?.polls === true && outcome === "info") forget(lastPolled, process);
    if (found === undefined || outcome !== "ok") continue;
    for (const message of found.sent) {
      const next = placed(message, operation, logs);
      if (next === undefined) continue;
      const name = `${process} ${message.key}`;
      const previous = lastSent.get(name);
      lastSent.set(name, next);
      if (previous !== undefined && next.place <= previous.place) report(log, "nonmonotonic-send", previous, next);
    }
    if (subscribed.has(process)) continue;
    for (const message of found.polled) {
      const next = placed(message, operation, logs);
      if (next === undefined) continue;
      const name = `${process} ${message.key}`;
      const previous = lastPolled.get(name);
      lastPolled.set(name, next);
      if (previous === undefined) continue;
      if (next.place <= previous.place) report(log, "nonmonotonic-poll", previous, next);
      else {
        const skipped = skippedBetween(previous, next, orders.get(message.key) ?? [], logs.get(message.key));
        if (skipped !== undefined) report(log, "poll-skip", previous, next, skipped);
      }
    }
  }
}

/** Forgets where a client was in each log. */
function forget(last: Map<string, Placed>, process: number): void {
  for (const name of last.keys()) if (name.startsWith(`${process} `)) last.delete(name);
}

/** Returns a message with its offset in the log; undefined unless exactly one offset is known. */
function placed(message: Message, by: Operation, logs: ReadonlyMap<string, KeyLog>): Placed | undefined {
  const [place, other] = logs.get(message.key)?.places.get(identityOf(message.value)) ?? [];
  return place === undefined || other !== undefined ? undefined : { message, place, by };
}

/** Returns a message between two others that the client should have polled. */
function skippedBetween(
  previous: Placed,
  next: Placed,
  order: readonly Offset[],
  log: KeyLog | undefined,
): Message | undefined {
  const offset = order[partitionPoint(order, (each) => each <= previous.place)];
  if (offset === undefined || offset >= next.place) return undefined;
  const [value = null] = log?.offsets.get(offset) ?? [];
  return { key: next.message.key, value, offset };
}

function report(log: ViolationLog, kind: string, previous: Placed, next: Placed, skipped?: Message): void {
  const within = previous.by === next.by;
  log.add(within ? `int-${kind}` : kind, () => ({
    operations: within ? [next.by.index] : [next.by.index, previous.by.index],
    message: {
      id: `anomaly-${kind}`,
      params: {
        ...about(next.by, next.message.key, next.message.value),
        offset: describeOffset(next.place),
        previous: about(previous.by, next.message.key, previous.message.value).value,
        previousOffset: describeOffset(previous.place),
        ...(skipped === undefined
          ? {}
          : {
              skipped: about(next.by, skipped.key, skipped.value).value,
              skippedOffset: describeOffset(required(skipped.offset, "the offset of a skipped message")),
            }),
      },
    },
  }));
}
