import { describeValue } from "../support/describe-value.ts";
import { DigraphBuilder } from "../graph/digraph.ts";
import type { Operation } from "../history.ts";
import { identityOf, type Identity } from "../support/identity.ts";
import { refuseOtherType } from "../support/same-but-for-type.ts";
import { anomalousCycles } from "../transactions/cycle-search.ts";
import { REAL_TIME, WR } from "../transactions/dependency-graph.ts";
import { explainCycle, explainOrder } from "../transactions/explain-cycle.ts";
import { linkRealTime } from "../transactions/real-time.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "../support/violation-log.ts";
import {
  about,
  describeOffset,
  keyLogs,
  logOperations,
  type KeyLog,
  type LogOperation,
  type Message,
  type Offset,
  type Sent,
} from "./kafka-history.ts";
import { judgeOrder } from "./message-order.ts";

interface KafkaOptions extends ReportOptions {
  /** Whether the logs are known to be empty when the history begins. Default false. */
  readonly startsEmpty?: boolean;
}

/**
 * Checks a log such as Kafka's, as Jepsen does. Clients "send" messages to keys, each of which stands for a partition,
 * and "poll" them with their offsets; a "txn" does both. Each message may be sent to a key only once. "subscribe" and
 * "assign" say how a client gets its partitions. Consumers must read committed messages only.
 *
 * Kinds of violation, named as in Jepsen:
 *
 * - "inconsistent-offsets": two messages at one offset. "duplicate": one message at two offsets.
 * - "lost-write": nobody polled an acknowledged message, although a later one was polled.
 * - "G1a", "garbage-read", "precommitted-read" and "G1c": a poll returned a message that had failed, that nobody sent,
 *   that its own transaction sent, or that was sent after it.
 * - Those of {@link judgeOrder}.
 *
 * The verdict is "unknown" if only polls without an answer can have returned the missing messages, if a message that
 * nobody sent may be older than the history, or if polls after the acknowledgement of a key's last messages never
 * reached them.
 *
 * @throws HistoryError if an operation has another format
 */
export function checkKafka(history: readonly Operation[], options: KafkaOptions = {}): CountedResult {
  const log = new ViolationLog(options);
  const operations = logOperations(history);
  const logs = keyLogs(operations);
  for (const [key, known] of logs) judgeOffsets(log, operations, key, known);
  let doubt: CountedResult["unknown"];
  for (const operation of operations) {
    const unsent = judgePoll(log, operation, logs, options);
    doubt ??= unsent;
  }
  judgeOrder(log, history, operations, logs);
  findCycles(log, operations, logs);
  const missing = lostMessages(operations, logs);
  const unanswered = operations.some(({ operation, polls }) => polls && operation.outcome === "info");
  if (unanswered && missing.length > 0)
    return log.result({ id: "unknown-log-unanswered", params: { lost: missing.length } });
  for (const { key, value, by, later } of missing) {
    log.add("lost-write", () => ({
      operations: [by.index, later.index],
      message: {
        id: "anomaly-lost-message",
        params: { ...about(by, key, value), reader: later.process, read: later.completed },
      },
    }));
  }
  const unseen = unseenMessages(operations, logs);
  if (unseen > 0) doubt ??= { id: "unknown-log-unseen", params: { unseen } };
  return log.result(doubt);
}

function judgeOffsets(
  log: ViolationLog,
  operations: readonly LogOperation[],
  key: string,
  { offsets, places }: KeyLog,
): void {
  for (const [offset, values] of offsets) {
    if (values.length < 2) continue;
    log.add("inconsistent-offsets", () => ({
      operations: findWitnesses(
        operations,
        values.slice(0, 2).map((value) => ({ key, value, offset })),
      ),
      message: {
        id: "anomaly-inconsistent-offsets",
        params: {
          key,
          offset: describeOffset(offset),
          value: describeValue(values[0]),
          other: describeValue(values[1]),
        },
      },
    }));
  }
  for (const [identity, [first, second]] of places) {
    if (first === undefined || second === undefined) continue;
    const value = offsets.get(first)?.find((one) => identityOf(one) === identity) ?? null;
    log.add("duplicate", () => ({
      operations: findWitnesses(
        operations,
        [first, second].map((offset) => ({ key, value, offset })),
      ),
      message: {
        id: "anomaly-duplicate-message",
        params: { key, value: describeValue(value), offset: describeOffset(first), other: describeOffset(second) },
      },
    }));
  }
}

/** Returns the operations that first showed each message at its offset. The one that completed last comes first. */
function findWitnesses(operations: readonly LogOperation[], messages: readonly Message[]): number[] {
  const byEnd = operations.toSorted((a, b) => a.operation.end - b.operation.end);
  const witnesses = messages.map(({ key, value, offset }) => {
    const isSame = (other: Message): boolean =>
      other.key === key && other.offset === offset && identityOf(other.value) === identityOf(value);
    return byEnd.find(({ sent, polled }) => sent.some(isSame) || polled.some(isSame));
  });
  return byEnd.flatMap((each) => (witnesses.includes(each) ? each.operation.index : [])).reverse();
}

/** @returns the first message that nobody sent, but that may be older than the history */
function judgePoll(
  log: ViolationLog,
  { operation, polled }: LogOperation,
  logs: ReadonlyMap<string, KeyLog>,
  { startsEmpty = false }: KafkaOptions,
): CountedResult["unknown"] {
  let doubt: CountedResult["unknown"];
  for (const { key, value, offset } of polled) {
    const senders = logs.get(key)?.senders ?? new Map<Identity, Sent>();
    const sender = senders.get(identityOf(value));
    if (sender === undefined) {
      refuseOtherType(operation, identityOf(value), senders);
      // A message with a lower offset than all sent messages may be older than the history.
      if (!startsEmpty && (offset ?? -1) < (logs.get(key)?.firstSent ?? Infinity)) {
        doubt ??= { id: "unknown-log-unsent", params: about(operation, key, value) };
        continue;
      }
      log.add("garbage-read", () => ({
        operations: [operation.index],
        message: { id: "anomaly-unsent-message", params: about(operation, key, value) },
      }));
    } else if (sender.by.outcome === "fail" || sender.by === operation) {
      const own = sender.by === operation;
      log.add(own ? "precommitted-read" : "G1a", () => ({
        operations: own ? [operation.index] : [operation.index, sender.by.index],
        message: {
          id: own ? "anomaly-precommitted-read" : "anomaly-failed-message",
          params: { ...about(operation, key, value), sender: sender.by.process },
        },
      }));
    }
  }
  return doubt;
}

interface Lost extends Sent {
  /** A poll that returned a later message. */
  readonly later: Operation;
}

/** Finds acknowledged messages that no poll returned, although a poll returned one with a higher offset. */
function lostMessages(operations: readonly LogOperation[], logs: ReadonlyMap<string, KeyLog>): Lost[] {
  const highest = new Map<string, { readonly offset: Offset; readonly by: Operation }>();
  for (const { operation, polled } of operations) {
    for (const { key, offset } of polled) {
      if (offset !== undefined && offset > (highest.get(key)?.offset ?? -1))
        highest.set(key, { offset, by: operation });
    }
  }
  return neverPolled(operations, logs).flatMap(({ key, identity, sent }): Lost[] => {
    const top = highest.get(key);
    const found = logs.get(key)?.places.get(identity);
    if (top === undefined || found === undefined || found.some((offset) => offset >= top.offset)) return [];
    return [{ ...sent, later: top.by }];
  });
}

/**
 * Counts the acknowledged messages that no poll returned, although one began after the acknowledgement. At the end of a
 * partition no later message shows whether they are lost or the consumers were only behind.
 */
function unseenMessages(operations: readonly LogOperation[], logs: ReadonlyMap<string, KeyLog>): number {
  let lastPoll = -1;
  for (const { operation, polls } of operations) {
    if (polls && operation.outcome === "ok") lastPoll = Math.max(lastPoll, operation.start);
  }
  return neverPolled(operations, logs).filter(({ sent }) => sent.by.end < lastPoll).length;
}

/** Returns the acknowledged messages that no poll returned. */
function neverPolled(
  operations: readonly LogOperation[],
  logs: ReadonlyMap<string, KeyLog>,
): { readonly key: string; readonly identity: Identity; readonly sent: Omit<Lost, "later"> }[] {
  const left = new Map([...logs].map(([key, { senders }]) => [key, new Map(senders)]));
  for (const { polled } of operations) {
    for (const { key, value } of polled) left.get(key)?.delete(identityOf(value));
  }
  return [...left].flatMap(([key, senders]) =>
    [...senders].flatMap(([identity, sent]) => (sent.by.outcome === "ok" ? { key, identity, sent } : [])),
  );
}

/** Finds transactions that polled messages of one another, or messages that were sent only after the poll. */
function findCycles(log: ViolationLog, operations: readonly LogOperation[], logs: ReadonlyMap<string, KeyLog>): void {
  const numbers = new Map(operations.map(({ operation }, number) => [operation, number]));
  const builder = new DigraphBuilder(operations.length);
  const messages: Message[] = [];
  const seen = new Uint8Array(operations.length);
  operations.forEach(({ polled }, reader) => {
    for (const message of polled) {
      const sender = logs.get(message.key)?.senders.get(identityOf(message.value))?.by;
      const writer = sender === undefined || sender.outcome === "fail" ? undefined : numbers.get(sender);
      if (writer === undefined || writer === reader) continue;
      seen[writer] = 1;
      builder.addEdge(writer, reader, WR, messages.push(message) - 1);
    }
  });
  const all = operations.map(({ operation }) => operation);
  const happened = (number: number): boolean =>
    all[number]?.outcome === "ok" || (all[number]?.outcome === "info" && seen[number] === 1);
  linkRealTime(builder, all, happened, REAL_TIME);
  const graph = { graph: builder.build(), transactions: operations.length };
  anomalousCycles(graph, all, new Set(["G1c", "G1c-realtime"]), (cycle) => {
    log.add(cycle.kind, () =>
      explainCycle(cycle, all, (step) => {
        const [from, to] = [all[step.from] as Operation, all[step.to] as Operation];
        const message = messages[step.element];
        if (message === undefined) return explainOrder(step, from, to);
        const ends = { from: from.index, to: to.index };
        const params = { ...ends, key: message.key, value: describeValue(message.value) };
        return { ...ends, relation: "wr", key: message.key, message: { id: "step-wr", params } };
      }),
    );
  });
}
