import { eventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { ContentValue } from "../contents/contents.ts";
import { EventSelection } from "./event-selection.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { findRepeats, type Utterance } from "./repeats.ts";
import { omitTrial } from "./server-rows.ts";
import { isOpeningPacket, type Transmission } from "./transmissions.ts";

/** These events change something each time that they happen. */
const NEVER_REPEATS =
  /^(client-|epoch-|host-|fault-|disk-|became-|key-stored|flush-|compaction-|version-|log-(appended|shortened|truncated)|file-(written|created|renamed|unlinked))/;

/**
 * Selects all events without repeats. A request and its reply count as one event. A repeated message stays if its
 * receiver does something new because of it, or if it is the reaction to something new.
 */
export function selectDistinct(run: IndexedRun, scope?: (record: TraceRecord) => boolean): EventSelection {
  const records = omitTrial(run, scope === undefined ? run.records : run.records.filter(scope));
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
      type: String(eventField(run.at(request.sent).data, "aboutType")),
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
  if (NEVER_REPEATS.test(data.kind)) return { record: index, type: data.kind, speaker: host, said: null, result: null };
  const said: Record<string, ContentValue> = {};
  for (const name in data) said[name] = data[name] ?? null;
  // Each connection has a port of its own.
  if (data.kind.startsWith("connection-")) Object.assign(said, { local: "", peer: String(data["peer"]).split(":")[0] });
  const content = run.contents.of(index);
  const body = content?.body ?? null;
  // A reported state may hold a clock. What a node stores is compared as text, because a stored counter is news each time.
  const result = data.kind === "state-reported" ? body : JSON.stringify(body);
  return { record: index, type: data.kind, speaker: host, said, result: [beginning, result] };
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
