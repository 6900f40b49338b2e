/** Describes the arrival of a message: its content, whether it was late or a duplicate, and the receiver's state before it. */
import { MILLISECOND } from "../../host/time.ts";
import type { ContentValue } from "../contents/contents.ts";
import { fieldsOf } from "../../host/message-name.ts";
import { arrivalBehind } from "../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../facts/events.ts";
import { sendingOf, type MessageFacts } from "../facts/exchanges.ts";
import { HeldData, type HeldState } from "../facts/held-data.ts";
import { eventAt, toChange } from "./clues.ts";
import type { Content, Received } from "./fact.ts";

/** A message that no fault has delayed is called late if it took this long, as behind a partition. */
const MIN_LATENESS = 100 * MILLISECOND;

/** Returns what the message or the write of a record contains. */
export function contentAt(run: MessageFacts, record: StoryRecord): Content {
  const { body, writes = [] } = run.contentOf(record) ?? {};
  const data = record.data.packet === undefined ? undefined : record.data;
  return { kind: "content", data, carries: writes.map(toChange), body };
}

/** Returns which message a node got, and whether it was late or repeated. */
export function receivedAt(run: MessageFacts, arrival: StoryRecord): Received {
  const { host, time, data } = arrival;
  const [manner, age] = [classifyArrival(run, arrival), time - sendingOf(run, arrival).time];
  return { kind: "received", host, from: String(data.from), content: contentAt(run, arrival), manner, age };
}

/**
 * Adds to {@link receivedAt} what the node had before, and what it has decided then.
 *
 * @param former an earlier arrival at the node whose state was given, and need not be repeated
 * @param cut the truncation that followed. The node may have appended entries while the message waited.
 */
export function receivedWithState(
  run: MessageFacts,
  arrival: StoryRecord,
  former?: StoryRecord,
  cut?: StoryRecord,
): Received {
  const { host, index, time } = arrival;
  const [held, known] = [heldBefore(run, arrival), former && heldBefore(run, former)];
  const changed = <Part extends keyof HeldState>(part: Part): HeldState[Part] | undefined =>
    JSON.stringify(held[part]) === JSON.stringify(known?.[part]) ? undefined : held[part];
  const log = changed("log");
  const length = cut && cut.index > index ? heldBefore(run, cut).log?.length : undefined;
  // The built-in designs record the state on which they act as the reasons of a decision.
  const decision = recordsIn(run, time, time + MIN_LATENESS).find(
    (each) => each.host === host && is(each, "decided") && arrivalBehind(run.trace, each) === arrival,
  );
  return {
    ...receivedAt(run, arrival),
    state: {
      reported: changed("reported"),
      values: changed("values"),
      ...(log && { log: { length: log.length, last: toEntry(log.at(-1)) } }),
    },
    lengthAtCut: length === held.log?.length ? undefined : length,
    decision: decision && eventAt(decision),
  };
}

function toEntry(body: ContentValue | undefined): Content | undefined {
  const { key, value } = fieldsOf(body);
  const isWrite = typeof key === "string" && typeof value === "string";
  return body === undefined ? body : { kind: "content", carries: isWrite ? [toChange({ key, value })] : [], body };
}

/** Says whether a message arrived for the second time, late, or neither. */
export function classifyArrival(run: MessageFacts, arrival: StoryRecord): Received["manner"] {
  const { index, time, data } = arrival;
  const sent = sendingOf(run, arrival);
  const way = run.trace.records.slice(sent.index, index).filter((each) => each.data.number === data.number);
  if (way.some((each) => isHeard(each))) return "repeated";
  return time - sent.time >= MIN_LATENESS || way.some((each) => is(each, "message-delayed")) ? "late" : undefined;
}

function heldBefore(run: MessageFacts, { host, index }: StoryRecord): HeldState {
  const { records } = run.trace;
  return new HeldData(records, { of: (each) => run.contentOf(records[each] as StoryRecord) }).at(host, index - 1);
}
