import type { Message } from "../../host/text/message.ts";
import { traceOfAnswer, traceOfCall } from "../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Moment } from "../facts/cause-chain.ts";
import type { CopyRecord } from "../facts/copy-record.ts";
import { checkedMessage, type IdAfter } from "../../messages/english.ts";
import { statesTheSame } from "../../messages/shown-values.ts";
import { messageOf } from "../wording/record-message.ts";
import { recordsIn, type StoryRecord } from "../facts/events.ts";
import { endsOfFaults } from "../facts/outages.ts";
import type { ToldRun } from "./told-run.ts";
import type { CauseKind } from "../../scenarios/remedies.ts";
import type { StoryCause } from "./story.ts";
import type { TraceRecord } from "../../sim/trace.ts";

/**
 * The priority of a clue. If a story has more clues than it has room for, it drops those with the lowest weight. Even
 * essential clues may not all fit, so `FIRST` ranks a clue ahead of them.
 */
export const Weight = { BACKGROUND: 1, HELPFUL: 2, IMPORTANT: 3, ESSENTIAL: 4, FIRST: 5 } as const;

/** A clue is a trace record that may become a step of the story. */
export interface Clue {
  readonly record: StoryRecord;
  readonly weight: number;
  /** Overrides the record's machine, for a step that has no trace record of its own. */
  readonly host?: string;
  /** Overrides the record's time, for a step that has no trace record of its own. */
  readonly time?: number;
  /** The text of the step. By default, the step describes the record's event. */
  readonly message?: Message | undefined;
  /**
   * When the step happened. It is set for steps built from the record of copies, which skip the proofs in evidence/.
   */
  readonly observed?: Pick<StoryRecord, "event" | "time">;
  /** The act of a node whose causes the step lists. A takeover and a client's answer are known by their records. */
  readonly act?: Moment | undefined;
  /** See `StoryStep.log`. */
  readonly log?: readonly string[];
  /** Whether this is the step in which the finding becomes visible. */
  readonly wrong?: boolean;
  /** Whether this is the step in which the design protects the data. */
  readonly protects?: boolean;
}

/** The result of tracing a finding back through the run: the candidate steps and, if known, the cause. */
export interface Trail {
  readonly clues: readonly Clue[];
  /** Whether the story shows all these clues, however many they are, because they prove the finding only together. */
  readonly needsAllClues?: boolean;
  /** The cause; undefined if the run does not show it. */
  readonly why: Message | undefined;
  readonly cause?: StoryCause | undefined;
  /** Whether `why` is read from a source of facts, so that it needs no proof in evidence/. */
  readonly isRead?: boolean;
  /** The symptom, which is printed if no cause is known. By default, it is the checker's message. */
  readonly seen?: Message | undefined;
  readonly keys?: readonly string[];
  /** The record of copies from which `why` and `facts` were derived. */
  readonly copies?: CopyRecord;
  /** Whether the steps are read from the recording of a cluster. Only those with an `act` then list their messages. */
  readonly isRecorded?: boolean;
  readonly facts?: readonly Message[];
  /** The steps of the simulator that decided the finding, if the record of copies shows them. */
  readonly turns?: readonly number[];
  /** The id of the claim that the story concerns, if it differs from the finding's claim. */
  readonly claim?: string | undefined;
}

/** A cause, and the records that it mentions besides the one in which the finding shows. */
export interface Telling {
  readonly cause: StoryCause;
  readonly message: Message;
  readonly context: readonly TraceRecord[];
  /** The claim that it concerns, if it differs from the finding's. */
  readonly claim?: string;
}

export type Parts = Readonly<Record<string, Message>>;

/**
 * Creates a sentence of a story. Unless it comes from the record of copies, it needs a proof in evidence/.
 *
 * @param params a parameter whose name ends in "Record" is the index of a trace record that supports the sentence
 * @param parts the messages that the sentence's template includes
 */
export function storyMessage(id: IdAfter<"story-">, params: Message["params"] = {}, parts: Parts = {}): Message {
  const nested = Object.entries(parts).flatMap(([name, part]) => [
    [name, part.id] as const,
    ...Object.entries(part.params).map(([field, value]) => [`${name}.${field}`, value] as const),
  ]);
  return { id: `story-${id}`, params: { ...params, ...Object.fromEntries(nested) } };
}

/** Returns a cause together with the sentence of the same name. */
export function because(
  kind: CauseKind & IdAfter<"story-why-">,
  params: Message["params"],
): { readonly why: Message; readonly cause: StoryCause } {
  return { why: storyMessage(`why-${kind}`, params), cause: { kind } };
}

/** Returns a cause on a shared disk, which has the sentence of the same name, and the records that it mentions. */
export function tellFiles(
  kind: CauseKind & IdAfter<"explain-">,
  params: Message["params"],
  context: Telling["context"],
): Telling {
  return { cause: { kind }, message: checkedMessage(`explain-${kind}`, params), context };
}

/** Returns a step whose sentence is read from the recording, at the record that shows it. */
export function stepAt(record: StoryRecord, weight: number, message: Message): Clue {
  return { record, weight, message, observed: record };
}

/** Ranks the essential steps on which a sentence of "Why" relies ahead of all others, which a terminal leaves out first. */
export function rankFirst(clues: readonly Clue[]): Clue[] {
  return clues.map((clue) => (clue.weight === Weight.ESSENTIAL ? { ...clue, weight: Weight.FIRST } : clue));
}

/** Joins messages into one message that lists them. */
export function listOf([first = storyMessage("none"), ...rest]: readonly Message[]): Message {
  return rest.length === 0 ? first : storyMessage("list", {}, { first, rest: listOf(rest) });
}

export function joinSentences(sentences: readonly Message[]): Message {
  return sentences.reduceRight((rest, first) => storyMessage("sentences", {}, { first, rest }));
}

/** Returns a clue for a record, or none if there is no record. */
export function clueAt(record: StoryRecord | undefined, weight: number, message?: Message): Clue[] {
  return record === undefined ? [] : [{ record, weight, message }];
}

/** Returns the message that describes a record's event, prefixed with the names of `hosts`. */
export function eventAt(
  { host: own, data, index: eventRecord }: StoryRecord,
  hosts: readonly string[] = [own],
): Message {
  const host = hosts.join(", ");
  const event = describeEventOn(hosts, data);
  const { group } = data;
  // The text of a shard event already names the group.
  if (group === undefined || data.kind.startsWith("shard-"))
    return storyMessage("event", { host, eventRecord }, { event });
  return storyMessage("event-in-group", { host, eventRecord, group: String(group) }, { event });
}

/** Returns the words for an event that follow the names of its hosts. */
export function describeEventOn(hosts: readonly string[], data: StoryRecord["data"]): Message {
  const isOfSeveral = hosts.length > 1 && data.kind === "host-lost-power";
  return isOfSeveral ? checkedMessage("event-hosts-lost-power", {}) : messageOf(data);
}

/** Whether two records would be told in the same words. */
export function readsTheSame(one: StoryRecord, other: StoryRecord): boolean {
  return statesTheSame(eventAt(one), eventAt(other));
}

/** Finds the record in which the client learned an operation's outcome, or else the record of the invocation. */
export function endOf(run: Pick<ToldRun, "trace">, operation: RecordedOperation): StoryRecord | undefined {
  const { invoked, returned } = operation;
  const records = recordsIn(run, invoked, returned?.time ?? invoked);
  return (
    traceOfAnswer({ ...operation, completed: returned?.time ?? Infinity }, records) ?? traceOfCall(operation, records)
  );
}

/**
 * Returns the faults that were active on any of `hosts` between two times, the latest first. A fault that hit several
 * hosts at once yields one clue.
 */
export function faultClues(run: ToldRun, hosts: readonly string[], from: number, to: number, weight: number): Clue[] {
  const ends = endsOfFaults(recordsIn(run, 0, to));
  const struck = [...ends.keys()];
  const clues = new Map<number, Clue>();
  for (const record of struck) {
    if (!hosts.includes(record.host) || (ends.get(record) ?? Infinity) < from) continue;
    // Of the records with the same time, the last one is kept. A host's own event, such as "loses power", thus replaces
    // the less specific "fault-began" that is traced just before it.
    const { kind, fault } = record.data;
    const alike = struck.filter(({ time, data }) => time === record.time && data.kind === kind && data.fault === fault);
    const message = eventAt(record, [...new Set(alike.map((each) => each.host))]);
    clues.set(record.time, { record, weight, message });
  }
  return [...clues.values()].reverse();
}
