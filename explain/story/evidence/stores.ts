import type { TraceValue } from "../../../host/trace.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { isSameValue, observationsOf, shownValue, type QualifiedKey } from "../../facts/observations.ts";
import type { Evidence, Pattern } from "./evidence.ts";

/** The facts about one key that proofs share. They come from the records of databases and clients alone. */

const STORE = /^key-(stored|replayed)$/;

/** The events after which a node may have other data than its own stores say. */
export const REPLACED = /^(database-opened|full-sync-installed|host-wiped)$/;

/** Matches the stores of the sentence's key. @param shown their value as sentences show it; by default, any */
export function storeOf(t: Evidence, shown?: string, more: Pattern = {}): Pattern {
  const isShown = (value: TraceValue): boolean =>
    shown === undefined || value === shown || shownValue({ space: "list", key: "" }, String(value)) === shown;
  const { space = /^/ } = t.message.params;
  return { kind: STORE, key: t.text("key"), space, value: isShown, ...more };
}

/** Cites the first store of the change that the sentence is about. */
export function firstStore(t: Evidence): StoryRecord {
  return t.named("storeRecord", storeOf(t, t.text("value")));
}

/** Requires that, by record `until`, a host had stored the change or had its data replaced after the first store. */
export function applied(t: Evidence, host: string, until: number): StoryRecord {
  const { index } = firstStore(t);
  const stores = t.all(storeOf(t, t.text("value"), { host }), index, until);
  return t.cite(stores[0] ?? t.all({ host, kind: REPLACED }, index, until).at(-1));
}

/** Requires that a host had not stored the change by a record, or had lost it again. */
export function lacks(t: Evidence, host: string, until: number, more: Pattern = {}): void {
  const { index } = firstStore(t);
  const last = t.all(storeOf(t, t.text("value"), { host, ...more }), index, until).at(-1);
  if (last === undefined) return;
  const older = new Set<unknown>([NOTHING, ...t.all(storeOf(t), 0, index - 1).map(({ data }) => data.value)]);
  const rewinds = t.all(storeOf(t, undefined, { host, value: (value) => older.has(value) }), last.index + 1, until);
  t.cite(rewinds[0] ?? t.all({ host, kind: REPLACED }, last.index, until)[0]);
}

/** Requires that a replica's last store of the key before a record had a value, unless its data was replaced since. */
export function had(t: Evidence, replica: Pattern & { readonly host: string }, shown: string, before: number): void {
  const last = t.all(storeOf(t, undefined, { ...replica, kind: "key-stored" }), 0, before - 1).at(-1);
  const isReplaced = t.all({ host: replica.host, kind: REPLACED }, last?.index, before).length > 0;
  if (last !== undefined && !isReplaced) t.cite(last, storeOf(t, shown));
  else existed(t, shown, before);
}

/** Requires that the key had a value on some node before a record, or from the start. */
export function existed(t: Evidence, shown: string, before: number): void {
  const isPrepared = t.sources.operations.some(({ by, input }) => by === "preparation" && input === shown);
  if (shown !== NOTHING && !isPrepared) t.find(storeOf(t, shown), 0, before);
}

/** Whether an operation has read the sentence's key, and found a value. */
export function hasRead(t: Evidence, read: RecordedOperation, shown: string, key = t.text("key")): boolean {
  const isShown = (place: QualifiedKey, value: string): boolean =>
    shownValue(place, value) === shown ||
    isSameValue(place, value, shown) ||
    // A set may be returned in another order than it is stored in.
    (place.space === "set" && (shown.match(/[^[\]… ]+/g) ?? []).every((each) => value.split(" ").includes(each)));
  return observationsOf(read).some((seen) => seen.key === key && isShown(seen, seen.value));
}

/** Cites the answer to a read that returned the sentence's `shown`, and in which its `host` took part. */
export function answered(t: Evidence): RecordedOperation {
  const answer = t.named("answerRecord", { kind: "client-answered" });
  const read = t.operationOf(answer);
  t.that(hasRead(t, read, t.text("shown")));
  if (read.node !== t.text("host"))
    t.find({ host: t.text("host"), kind: "message-sent" }, t.indexAt(read.invoked), answer.index);
  return read;
}

/** Returns the change that the sentence is about. */
export function changeOf(t: Evidence): RecordedOperation {
  return t.some(t.sources.operations[t.number("operation")]);
}
