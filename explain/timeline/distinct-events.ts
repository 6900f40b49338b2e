import { eventField, isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { ContentValue } from "../contents/contents.ts";
import { EventSelection } from "./event-selection.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { isOpeningPacket, type Transmission } from "./transmissions.ts";

/** These events change something each time that they happen. */
const NEVER_REPEATS =
  /^(client-|epoch-|host-|fault-|disk-|became-|key-stored|flush-|compaction-|version-|log-(appended|shortened|truncated)|file-(written|created|renamed|unlinked))/;

/** An event, as far as it is compared with earlier ones. */
interface Utterance {
  readonly record: number;
  /** The machine, or the two ends of a message. */
  readonly speaker: string;
  /** What is said; null if the event never counts as a repeat. */
  readonly said: ContentValue;
  /** What came of it, such as the reply. */
  readonly result: ContentValue;
}

/**
 * Selects all events without repeats. A request and its reply count as one event. A repeated message stays if its
 * receiver does something new because of it, or if it is the reaction to something new.
 */
export function selectDistinct(run: IndexedRun, scope?: (record: TraceRecord) => boolean): EventSelection {
  const records = omitAdapterCheck(run, scope === undefined ? run.records : run.records.filter(scope));
  const utterances = listUtterances(run, records);
  const repeats = findRepeats(utterances.filter(({ said }) => said !== null));
  const selection = new EventSelection(run);
  const newRequests = new Set<Transmission | undefined>();
  const effective = new Set<Transmission | undefined>();
  for (const { record } of utterances) {
    const request = run.packetAt(record);
    const trigger = run.triggerOf(record);
    if (!repeats.has(record)) {
      selection.addExchange(record);
      if (request !== undefined) newRequests.add(request);
      else if (trigger !== undefined && !run.isBookkeeping(run.at(trigger.sent))) {
        selection.addExchange(trigger.sent);
        effective.add(trigger);
      }
    } else if (trigger !== undefined) {
      // The next round of a loop follows every reply, so a new reply alone does not make a request new.
      const followsShown = request === undefined && selection.has(trigger.sent);
      if (newRequests.has(trigger) || effective.has(trigger) || followsShown) selection.addExchange(record);
    }
  }
  selection.addSteps();
  const shownAs = new Map<number, number>();
  for (const [record, before] of repeats) {
    if (selection.has(record)) continue;
    const first = shownAs.get(before) ?? before;
    shownAs.set(record, first);
    selection.repeats.set(first, { count: (selection.repeats.get(first)?.count ?? 0) + 1, until: run.at(record).time });
  }
  return selection;
}

/**
 * Finds the events that say exactly what their speaker has said before, with the same result as then.
 *
 * @returns for the record of each repeat, the record of the event before it
 */
function findRepeats(utterances: readonly Utterance[]): Map<number, number> {
  const latest = new Map<string, { readonly record: number; readonly whole: string }>();
  const repeats = new Map<number, number>();
  for (const { record, speaker, said, result } of utterances) {
    // A loop may ask for several things in turn, which differ in their texts. A number that returns is news.
    const topic = JSON.stringify([speaker, said], (_, value: unknown) => (typeof value === "number" ? 0 : value));
    const whole = JSON.stringify([said, result]);
    const before = latest.get(topic);
    if (before?.whole === whole) repeats.set(record, before.record);
    latest.set(topic, { record, whole });
  }
  return repeats;
}

function listUtterances(run: IndexedRun, records: readonly TraceRecord[]): Utterance[] {
  const utterances: Utterance[] = [];
  const listed = new Set<number>();
  // What a node says after a restart, or a client for its next operation, repeats nothing.
  const beginnings = new Map<string, string>();
  // Nor does an attempt to connect repeat one from before the link last carried a message.
  const lastArrivals = new Map<string, number>();
  for (const record of records) {
    const { index, host, data } = record;
    if (data.kind === "host-started" || data.kind === "client-invoked") beginnings.set(host, String(index));
    if (run.isBookkeeping(record)) continue;
    const packet = run.packetAt(index);
    if (packet === undefined) {
      utterances.push(describeEvent(run, record, beginnings.get(host) ?? ""));
      continue;
    }
    const link = `${packet.from} ${packet.to}`;
    const isOpening = isOpeningPacket(data);
    if (!isOpening && data.kind === "message-delivered") lastArrivals.set(link, index);
    const request = run.requestOf(packet) ?? run.originalOf(packet);
    if (listed.has(request.sent)) continue;
    listed.add(request.sent);
    const reply = run.replyTo(request);
    utterances.push({
      record: request.sent,
      speaker: `${request.from} ${request.to}`,
      said: describeMessage(run, request),
      result: [
        beginnings.get(request.from) ?? "",
        isOpening ? String(lastArrivals.get(link)) : "",
        request.fate,
        reply === undefined ? null : [reply.fate, describeMessage(run, reply)],
      ],
    });
  }
  return utterances;
}

function describeEvent(run: IndexedRun, { index, host, data }: TraceRecord, beginning: string): Utterance {
  if (NEVER_REPEATS.test(data.kind)) return { record: index, speaker: host, said: null, result: null };
  const said: Record<string, ContentValue> = {};
  for (const name in data) said[name] = data[name] ?? null;
  // Each connection has a port of its own.
  if (data.kind.startsWith("connection-")) Object.assign(said, { local: "", peer: String(data["peer"]).split(":")[0] });
  return { record: index, speaker: host, said, result: [beginning, run.contents.of(index)?.body ?? null] };
}

function describeMessage(run: IndexedRun, { sent }: Transmission): ContentValue {
  const { data } = run.at(sent);
  if (isOpeningPacket(data)) return String(eventField(data, "packet"));
  const { body, writes = [] } = run.contents.of(sent) ?? {};
  const name = eventField(data, "name");
  // Nothing shows that a message without a name or a content is like another.
  if (name === undefined && body === undefined) return String(sent);
  const label = [name, eventField(data, "outcome"), eventField(data, "detail"), eventField(data, "aboutGroup")].join(
    " ",
  );
  return [label + JSON.stringify(writes), body ?? Number(eventField(data, "bytes"))];
}

const ADAPTER_CHECK_EVENTS =
  /^(message-|connection-|server-|client-note$|program-(erred|reported-error)$|file-(written|synced)$)/;

/**
 * Leaves out the messages and file writes before the first operation or fault, most of which are the adapter check.
 * If the records end before that, the start is what their reader wants to see.
 */
function omitAdapterCheck(run: IndexedRun, records: readonly TraceRecord[]): readonly TraceRecord[] {
  if (!run.hasAdapter) return records;
  const beginning = run.records.findIndex(({ data }) => isEvent(data, "client-invoked", "fault-began"));
  if (records.every(({ index }) => index < beginning)) return records;
  return records.filter(({ index, data }) => index >= beginning || !ADAPTER_CHECK_EVENTS.test(data.kind));
}
