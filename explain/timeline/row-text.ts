import { word } from "../story/words/word.ts";
import type { Message } from "../../host/text/message.ts";
import { isDecision } from "../../host/trace.ts";
import { checkedMessage, english, isMessageId } from "../../messages/english.ts";
import { printable } from "../../messages/printable.ts";
import { render, say, type Language } from "../../messages/render.ts";
import { eventField, isEvent, type EventOf } from "../../runs/events.ts";
import { CLIENTS } from "../../runs/plans/machine-names.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { contentText } from "../contents/content-text.ts";
import type { ContentValue } from "../contents/contents.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import type { Lifetime } from "../facts/lifetimes.ts";
import { plainMessage, plainName, plainQuotation } from "../story/words/plain-names.ts";
import { isFact, listParts, type Fact } from "../story/fact.ts";
import type { Part } from "../story/words/phrase.ts";
import type { StoryStep } from "../story/story.ts";
import { labelFault } from "../describe-fault.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { isService } from "../facts/traffic.ts";
import { isUntyped, nameMessageOf, withoutPadding } from "../wording/message-name.ts";
import { AS_TRACED, describeDecision, isComplete, messageOf, shownParams } from "../wording/record-message.ts";
import type { RowText } from "./sequence.ts";
import { shortenHttp } from "../wording/shorten-http.ts";

/** Matches the templates of events that continue a sentence whose subject is the machine. Others follow a colon. */
const BEGINS_WITH_VERB = /^(?!its )([a-z]+s|cannot|could|would|will|no longer)( |$)/;

/** The events of which a step of the story says all that their own sentence does. */
const RETOLD = /^(node-ready|log-truncated|full-sync-installed|disk-(lost|undid)-\w+)$/;

export function describeRecord(run: IndexedRun, record: TraceRecord, language: Language): RowText {
  const { index, time } = record;
  let sentence = renderPlainly(run, sentenceOf(run, record), language);
  const notes: string[] = [];
  for (const number of run.steps.get(index) ?? []) {
    const step = run.source.story?.steps[number - 1] as StoryStep;
    const { fact } = step;
    const isHere = step.time === time && step.hosts[0] === record.host;
    // A row has the content of its message anyway.
    if (isHere && (fact.kind === "event" || fact.kind === "message-content")) continue;
    const around = isHere ? replaceEvent(fact, { id: AS_TRACED, params: { text: sentence } }) : undefined;
    const told = renderWorded(run, word(around ?? fact, run.source.story), language);
    if (around !== undefined || (isHere && isRetold(run, record, fact))) sentence = told;
    else notes.push(told);
  }
  const [call] = run.contents.of(run.serviceRequestAt(index)?.sent ?? index)?.calledAt ?? [];
  return {
    sentence,
    content: printable(describeContent(run, record, language)),
    reference: describeReference(run, index, language),
    notes,
    place: call === undefined ? "" : printable(`${call.file}:${call.line}`),
    label: labelOf(run, record, language),
  };
}

function describeReference(run: IndexedRun, record: number, language: Language): string {
  const message = run.packetAt(record);
  if (message === undefined) return "";
  const retransmission = run.retransmissions.get(message.sent);
  if (retransmission !== undefined) return say(language, "row-retransmitted-at", { event: retransmission });
  const request = run.requestOf(message);
  // A client has one request at a time, and a service's answer shares the row of its request.
  if (request === undefined || message.sent !== record || run.clients.has(message.to) || isService(message.from))
    return "";
  const isRecorded = run.contents.of(record)?.answers !== undefined;
  return say(language, isRecorded ? "row-answers" : "row-follows", { event: request.sent });
}

function isRetold(run: IndexedRun, record: TraceRecord, fact: Fact): boolean {
  const { data } = record;
  if (isEvent(data, "key-stored")) return listParts(fact).some((part) => "key" in part && part.key === data.key);
  // The step about a copy that a crash takes does not say what the disk has lost.
  return RETOLD.test(data.kind) && !(fact.kind === "lost" && fact.how === "crash") && !endsTruncation(run, record);
}

/** Puts a row's sentence in the place of the bare event in a step such as "{event} (down for 2 s)". */
function replaceEvent(fact: Fact, sentence: Message): Part {
  if (fact.kind === "event") return sentence;
  const event = "event" in fact && isFact(fact.event) ? replaceEvent(fact.event, sentence) : undefined;
  return event && ({ ...fact, event } as Fact);
}

/** Returns the sentence of a record with the run's own names. The reasons of a decision are left to its content. */
export function sentenceOf(run: IndexedRun, record: TraceRecord): Message {
  const { host, data } = record;
  const event = isDecision(data) ? describeDecision(data).message : messageOf(data);
  const { id } = event;
  const group = eventField(data, "group");
  const namesGroup = group === undefined || shownParams(id).some(({ name }) => name === "group");
  // The name of the clients' common machine is a plural, so it cannot be the subject of what one client does.
  const isOfOneClient = host === CLIENTS && /^(client|message)-/.test(data.kind);
  const params: Record<string, string | number> = {
    ...event.params,
    host,
    rowHost: isOfOneClient ? "row-host-of-clients" : namesGroup ? "row-host" : "row-host-in-group",
  };
  const request = run.messages.byRecord[record.index];
  if (request?.invoked === record.index) params["node"] = request.to;
  if (request?.sent === record.index && run.originalOf(request) !== request)
    return checkedMessage("row-retransmitted", params);
  const read = request?.sent === record.index ? run.records[request.answered ?? -1]?.data : undefined;
  if (read !== undefined && hidesMissingKey(data, read))
    return checkedMessage("row-reply-to-read", { ...params, ...messageOf(read).params });
  if (endsTruncation(run, record)) return checkedMessage("row-truncation-finished", params);
  if (storesLongValue(run, record)) return checkedMessage("row-long-value-stored", params);
  const staysCut = ({ kind, host: other, first, last = Infinity }: Lifetime): boolean =>
    kind === "cut" && other === host && first < record.index && record.index < last;
  if (isEvent(data, "fault-ended") && data.fault === "partition" && run.lifetimes.some(staysCut))
    return checkedMessage("row-one-partition-ended", params);
  const write = findSyncedWrite(run, record.index);
  if (typeof write?.value === "string")
    return checkedMessage(/\d\.log$/.test(String(eventField(data, "path"))) ? "row-write-logged" : "row-write-synced", {
      ...params,
      key: write.key,
      value: write.value,
    });
  const own = fitting(
    formsOf(data).map((form) => `row-${form}`),
    params,
  );
  if (own !== undefined) return own;
  if (host === "") return event;
  const continues = isMessageId(id) && BEGINS_WITH_VERB.test(english[id]);
  return checkedMessage(continues ? "row-does" : "row-event", { ...params, rowEvent: id });
}

/** The name of a reply has a value only if there is one, and "read x ok" would hide that the key was missing. */
function hidesMissingKey(reply: TraceRecord["data"], answer: TraceRecord["data"]): boolean {
  return isEvent(answer, "client-answered") && answer.op === "read" && eventField(reply, "detail") === undefined;
}

/** The block `openLog` traces a truncation when a design asks for it, and again when its files have been changed. */
function endsTruncation(run: IndexedRun, record: TraceRecord): boolean {
  return isEvent(record.data, "log-truncated") && run.isBookkeeping(record);
}

/** A service traces only the beginning of a long value. The record's content has the rest. */
function storesLongValue(run: IndexedRun, { index, host, data }: TraceRecord): boolean {
  if (!isService(host) || !isEvent(data, "key-stored")) return false;
  return String(eventField(data, "value")).endsWith("…") && run.contents.of(index)?.body !== undefined;
}

/** Returns the write that a sync has made durable, if there is exactly one. */
function findSyncedWrite(run: IndexedRun, record: number): Pair | undefined {
  const writes = isEvent(run.at(record).data, "file-synced") ? run.contents.of(record)?.writes : undefined;
  return writes?.length === 1 ? writes[0] : undefined;
}

/** Returns the endings of the ids that may have a whole sentence for an event, best first. */
function formsOf(data: TraceRecord["data"]): string[] {
  const { kind } = data;
  if (isEvent(data, "client-refused") && data.op === "custom") return [];
  if (isEvent(data, "client-invoked", "client-answered")) return [`${kind}-${data.op}`, `${kind}-${data.op}-bare`];
  if (isEvent(data, "client-refused"))
    return data.code === "mismatch" ? [] : [`${kind}-${data.op === "read" ? "failed" : data.outcome}`];
  if (isEvent(data, "message-sent") && data.outcome !== undefined)
    return [data.outcome === "reply" && !isUntyped(data) ? "reply" : "reply-with-outcome"];
  if (isEvent(data, "message-sent") && data.packet === "syn") return ["connecting"];
  if (isEvent(data, "host-started")) return [eventField(data, "incarnation") === 1 ? kind : "host-restarted"];
  if (isEvent(data, "fault-began", "fault-ended")) {
    if (data.program !== undefined) return [`${kind}-${data.fault}`];
    if (/^(operator$|clock-)/.test(data.fault)) return [];
    if (kind === "fault-began" && ["upgrade", "rollback", "graceful-stop"].includes(data.fault)) return [];
  }
  if (kind === "open-failed" && eventField(data, "code") === "EISDIR") return [];
  if (isEvent(data, "compaction-finished") && data.outputs === "") return [];
  return [kind];
}

function fitting(ids: readonly string[], params: Message["params"]): Message | undefined {
  return ids.map((id) => ({ id, params })).find(isComplete);
}

/** Returns a word or two for the arrow of a record, or for its mark on a lane. */
export function labelOf(run: IndexedRun, { index, data }: TraceRecord, language: Language): string {
  const message = run.messages.byRecord[index];
  if (message === undefined) {
    if (isEvent(data, "fault-began")) return printable(labelFault(data.fault, data.program, language));
    // Each group has its own terms, and one bar covers all groups of a node. Two nodes would seem to lead the same term.
    if (data.kind === "became-leader" && eventField(data, "group") !== undefined)
      return say(language, "lane-label-group-leader");
    const label = fitting([`lane-label-${data.kind}`], messageOf(data).params);
    return label === undefined ? "" : renderPlainly(run, label, language);
  }
  const operation = run.records[message.invoked ?? message.answered ?? -1]?.data;
  const label =
    operation &&
    fitting(
      formsOf(operation).map((form) => `lane-label-${form}`),
      messageOf(operation).params,
    );
  return renderPlainly(run, label ?? shortNameOf(run.at(message.sent).data), language);
}

/** An arrow has little room. A reply is known by its result, and a call of a shared disk points at its file. */
function shortNameOf(data: TraceRecord["data"]): Message {
  const { outcome, detail, aboutFile, aboutType } = data as EventOf<"message-sent">;
  if (detail !== undefined) return checkedMessage("message-name", { name: withoutPadding(detail) });
  if (outcome === "ok") return checkedMessage("lane-label-ok");
  const isOfFile = outcome === undefined && aboutFile !== undefined && aboutType !== undefined;
  return isOfFile ? checkedMessage("message-name", { name: aboutType }) : nameMessageOf(data);
}

function describeContent(run: IndexedRun, record: TraceRecord, language: Language): string {
  const { index, data } = record;
  if (storesLongValue(run, record)) return describeBody(run, index, language);
  if (isDecision(data)) {
    const { reasons } = describeDecision(data);
    return reasons === "" ? "" : `(${plainQuotation(run.source.story ?? {}, reasons)})`;
  }
  const message = run.messages.byRecord[index];
  // The sentences of these events already have the key and the value.
  if (data.kind.startsWith("client-") || isEvent(data, "key-stored", "key-replayed")) return "";
  if (typeof findSyncedWrite(run, index)?.value === "string") return "";
  if (message?.answered !== undefined && eventField(data, "outcome") === "ok") return "";
  // A built-in design has one text for each code, which may not fit the case, and the sentence already has the code.
  const isRefusal = eventField(data, "outcome") === "refused" && run.clients.has(message?.to ?? "");
  if (endsTruncation(run, record) || (isRefusal && run.source.hasUnrelatedLogs === false)) return "";
  const request = run.serviceRequestAt(index);
  const asked = request === undefined ? "" : `${describeBody(run, request.sent, language)} `;
  const said = describeBody(run, index, language);
  return message !== undefined && said !== "" && "outcome" in data ? `${asked}⇒ ${said}` : said;
}

function describeBody(run: IndexedRun, record: number, language: Language): string {
  const { body, gaps = [] } = run.contents.of(record) ?? {};
  const parts = gaps.map((gap) => say(language, `row-content-${gap}`));
  if (body !== undefined) parts.unshift(quoteBody(run, record, body));
  return parts.filter((part) => part !== "").join(" ");
}

/** A server's data keeps its real keys and values, as its requests and its log do. */
function quoteBody(run: IndexedRun, record: number, body: ContentValue): string {
  if (!run.hasAdapter) return contentText(withPlainNames(run, body));
  if (typeof body !== "string" || run.packetAt(record) === undefined) return contentText(body);
  const text = shortenHttp(body, eventField(run.at(record).data, "name"));
  return text === "" ? "" : contentText(text);
}

function withPlainNames(run: IndexedRun, value: ContentValue): ContentValue {
  if (typeof value === "string") return plainName(run.source.story ?? {}, value);
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item: ContentValue) => withPlainNames(run, item));
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [run.plainName("key", name), withPlainNames(run, field)]),
  );
}

function renderPlainly(run: IndexedRun, message: Message, language: Language): string {
  return renderWorded(run, plainMessage(run.source.story ?? {}, message), language);
}

function renderWorded(run: IndexedRun, message: Message, language: Language): string {
  return printable(run.withPlainFiles(render(message, language)));
}
