import { describeValue } from "../support/describe-value.ts";
import { entryOfValue, HistoryError, type HistoryValue, type Operation } from "../history.ts";
import { isHugeInteger } from "../support/huge-integers.ts";
import { identityOf, isList, type Identity } from "../support/identity.ts";
import { msg } from "../../host/text/translatable.ts";

/** A place in a log. Some logs use times in nanoseconds, and only such integers beyond 2^53 are a bigint. */
export type Offset = number | bigint;

/** A message that was sent or polled. */
export interface Message {
  readonly key: string;
  readonly value: HistoryValue;
  /** Its place in the log of its key; undefined if the client did not learn it. */
  readonly offset: Offset | undefined;
}

/** An operation with its messages in order. Those of a poll are known only if it completed as ok. */
export interface LogOperation {
  readonly operation: Operation;
  readonly sent: readonly Message[];
  readonly polled: readonly Message[];
  /** Whether it polled, even if the result is unknown. */
  readonly polls: boolean;
}

/** A message and who sent it. */
export interface Sent extends Message {
  readonly by: Operation;
}

/** What is known of the log of one key. */
export interface KeyLog {
  /** The values found at each offset. In a correct log, there is one. */
  readonly offsets: Map<Offset, HistoryValue[]>;
  /** The offsets of each value. In a correct log, there is one. */
  readonly places: Map<Identity, Offset[]>;
  /** The senders of each value: one that may have succeeded, if there is any. */
  readonly senders: Map<Identity, Sent>;
  /** The lowest known offset of a message that was sent; Infinity if none is known. */
  firstSent: Offset;
}

/** Returns the parameters of every message about an operation on a key. */
export function about({ process, completed, invoked }: Operation, key: string, value: HistoryValue) {
  return { process, time: completed === Infinity ? invoked : completed, key, value: describeValue(value) };
}

/**
 * Reads the operations "send", "poll" and "txn", whose values are lists of ["send", key, value] and ["poll"]. A send
 * that completed as ok may have [offset, value] in place of the value. A poll that completed as ok is ["poll", {key:
 * [[offset, value], ...]}].
 *
 * @throws HistoryError if a value has another format
 */
export function logOperations(operations: readonly Operation[]): LogOperation[] {
  return operations
    .filter(({ f }) => f === "send" || f === "poll" || f === "txn")
    .map((operation) => {
      const { value = null } = operation;
      const entry = entryOfValue(operation);
      if (!isList(value))
        throw new HistoryError(entry, msg`${operation.f} needs a list of [send, key, value] and [poll]`);
      const sent: Message[] = [];
      const polled: Message[] = [];
      let polls = false;
      for (const step of value) {
        const [f, key, content = null] = isList(step) ? step : [];
        if (f === "send" && key !== undefined) sent.push(sentMessage(operation, key, content));
        else if (f === "poll") {
          polls = true;
          if (operation.outcome === "ok") polled.push(...polledMessages(operation, key));
        } else {
          throw new HistoryError(entry, msg`${JSON.stringify(step)} is neither [send, key, value] nor [poll]`);
        }
      }
      return { operation, sent, polled, polls };
    });
}

function sentMessage({ outcome, input }: Operation, key: HistoryValue, content: HistoryValue): Message {
  // A message may itself be a list of two. Compare it with the invocation, to distinguish it from [offset, value].
  const asked = isList(input)
    ? input.some((step) => isList(step) && identityOf(step[2]) === identityOf(content))
    : false;
  const answered = outcome === "ok" && !asked && isList(content) && content.length === 2;
  const [offset, value = null] = answered ? content : [null, content];
  return { key: nameOf(key), value, offset: offsetOf(offset) };
}

function offsetOf(value: HistoryValue | undefined): Offset | undefined {
  return typeof value === "number" ? value : isHugeInteger(value) ? BigInt(value) : undefined;
}

/** Returns an offset as the parameter of a message. */
export function describeOffset(offset: Offset): number | string {
  return typeof offset === "number" ? offset : String(offset);
}

function polledMessages({ end }: Operation, found: HistoryValue | undefined): Message[] {
  if (found === undefined || found === null) return [];
  const wrong = (): HistoryError =>
    new HistoryError(end, msg`${JSON.stringify(found)} is not what a poll returns: {key: [[offset, value], ...]}`);
  if (typeof found !== "object" || isList(found)) throw wrong();
  return Object.entries(found).flatMap(([key, messages]) => {
    if (!isList(messages)) throw wrong();
    return messages.map((message): Message => {
      const [offset, value] = isList(message) ? message : [];
      if (value === undefined || (offset !== null && offsetOf(offset) === undefined)) throw wrong();
      return { key, value, offset: offsetOf(offset) };
    });
  });
}

function nameOf(key: HistoryValue): string {
  return typeof key === "string" ? key : JSON.stringify(key);
}

/** Collects what sends and polls show of each log. */
export function keyLogs(operations: readonly LogOperation[]): Map<string, KeyLog> {
  const logs = new Map<string, KeyLog>();
  const logOf = (key: string): KeyLog => {
    let log = logs.get(key);
    if (log === undefined) {
      logs.set(key, (log = { offsets: new Map(), places: new Map(), senders: new Map(), firstSent: Infinity }));
    }
    return log;
  };
  const place = ({ key, value, offset }: Message): void => {
    if (offset === undefined) return;
    const { offsets, places } = logOf(key);
    const identity = identityOf(value);
    const known = places.get(identity) ?? [];
    if (known.includes(offset)) return;
    places.set(identity, [...known, offset]);
    const there = offsets.get(offset);
    if (there === undefined) offsets.set(offset, [value]);
    else there.push(value);
  };
  for (const { operation, sent, polled } of operations) {
    for (const message of sent) {
      const { senders } = logOf(message.key);
      const identity = identityOf(message.value);
      const other = senders.get(identity);
      if (other === undefined || other.by.outcome === "fail") senders.set(identity, { ...message, by: operation });
      place(message);
    }
    polled.forEach(place);
  }
  for (const log of logs.values()) {
    for (const identity of log.senders.keys()) {
      for (const offset of log.places.get(identity) ?? []) if (offset < log.firstSent) log.firstSent = offset;
    }
  }
  return logs;
}
